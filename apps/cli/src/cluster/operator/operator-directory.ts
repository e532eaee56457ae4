import { CallTimeoutError, Client } from '@corral/client';
import { encodeRecord, formatHost } from '@corral/primitives';
import { existsSync } from 'node:fs';
import { CommandFailedError } from '../../command.js';
import { whyNoAnswer } from '../../ensemble/clients.js';
import { inWords } from '../../ensemble/errors-in-words.js';
import { ClusterDirectory } from '../cluster-directory.js';
import { loadCluster } from '../cluster-store.js';
import { type Cluster, type ClusterHost, hostsOf, identityOf, PORTS } from '../cluster.js';
import { directVariables, environmentFile } from '../environment.js';
import { followOperatorToken } from '../operator-token.js';

/** Every host gets a copy of these. They are not stored in the cluster, because they must work without it and stay out of its backups. */
const REQUIRED_FILES = ['tokens.yaml', 'keys.txt'];

/** The directory from which an operator manages a cluster. */
export class OperatorDirectory extends ClusterDirectory {
  override readCluster(): Cluster {
    if (this.read('host.json') === undefined) return super.readCluster();
    const remedy = `name the operator's directory, or make one by copying cluster.json, ${REQUIRED_FILES.join(' and ')} from here`;
    throw new CommandFailedError(`${this.path} belongs to a host; ${remedy}`);
  }

  /** Saves the state, and renews the operator's certificate and variables. */
  async update(cluster: Cluster): Promise<void> {
    const { authority, names } = cluster.record;
    const hosts = hostsOf(cluster);
    const known = this.read('cluster.json') === undefined ? [] : (this.readCluster().record.operatorTokens ?? []);
    if (this.read('tokens.yaml') !== undefined) followOperatorToken(this, cluster.record.operatorTokens, known);
    // A host may be installed again from its directory here, and start without a quorum.
    for (const host of hosts) followOperatorToken(this.hostDirectory(host), cluster.record.operatorTokens);
    this.writeCluster(cluster);
    await this.certify(authority, 'operator');
    const variables = {
      CORRAL_URL: [...hosts, ...names].map((host) => `https://${formatHost({ host, port: PORTS.http })}`).join(),
      CORRAL_TOKEN_FILE: this.pathOf('operator.token'),
      ...directVariables(this.path, hosts, identityOf(cluster, 'operator')),
    };
    this.write('env', environmentFile(variables));
  }

  /** Runs with a client of the cluster and its present state, which it also saves. */
  async connected<T>(run: (client: Client, cluster: Cluster) => Promise<T>): Promise<T> {
    const known = this.readCluster();
    await this.update(known);
    const options = this.clientOptions(known, hostsOf(known));
    let client: Client | undefined;
    try {
      client = await Client.connect(options);
      const { cluster } = await loadCluster(client, known);
      await this.update(cluster);
      this.#retireFounders(cluster);
      return await run(client, cluster);
    } catch (error) {
      if (!(error instanceof CallTimeoutError)) throw inWords(error);
      const remedy =
        'If the hosts or the CA were changed from another directory, copy cluster.json from a host into this one.';
      throw new CommandFailedError(`${whyNoAnswer(options, error).split('\n', 1)[0]}\n${remedy}`, { cause: error });
    } finally {
      await client?.close();
    }
  }

  /** Two hosts that were installed again from their first directories would found an empty cluster, so those become directories for joining. */
  #retireFounders(cluster: Cluster): void {
    for (const member of cluster.members) {
      const target = this.hostDirectory(member.host);
      const isUnused = ['data', 'generated'].every((name) => !existsSync(target.pathOf(name)));
      if (isUnused && target.read('cluster.json') !== undefined && !target.readCluster().isFounded)
        target.writeCluster(asSeenBy(cluster, member.id));
    }
  }

  readRequired(name: string): string {
    const text = this.read(name);
    if (text === undefined) throw new CommandFailedError(`${this.pathOf(name)} does not exist; copy it from a host`);
    return text;
  }

  hostDirectory(host: string): ClusterDirectory {
    // A colon in a path would make scp take it for a remote one.
    return new ClusterDirectory(this.pathOf(`hosts/${host.replaceAll(':', '_')}`));
  }

  /** Writes the directory that is copied to a host, and returns its path. */
  writeHost(cluster: Cluster, { host, id }: ClusterHost): string {
    const target = this.hostDirectory(host);
    if (cluster.isFounded && existsSync(target.pathOf('data')) && !existsSync(target.pathOf('generated'))) {
      throw new CommandFailedError(
        `${target.path} still has the data of a restore, which is outdated once the host has run; delete that directory`,
      );
    }
    for (const name of REQUIRED_FILES) target.write(name, this.readRequired(name));
    const settings = this.read('settings.yaml');
    if (settings !== undefined) target.write('settings.yaml', settings);
    target.writeCluster(asSeenBy(cluster, id));
    followOperatorToken(target, cluster.record.operatorTokens);
    target.write('host.json', encodeRecord({ id, host }));
    return target.path;
  }
}

/** A host does not count itself until it has heard from the others, so two empty hosts cannot found a new cluster. */
function asSeenBy(cluster: Cluster, id: number): Cluster {
  const others = cluster.members.filter((member) => member.id !== id);
  return cluster.isFounded && others.length > 0 ? { ...cluster, members: others } : cluster;
}
