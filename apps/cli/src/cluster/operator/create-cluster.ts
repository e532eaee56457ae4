import { makeToken } from '@corral/platform/internal';
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { resolveBackup } from '../../backup/dated-backups.js';
import { writeDataDirectory } from '../../backup/restore-data-directory.js';
import type { RevokedTokens } from '../../backup/revoked-tokens.js';
import { explainBackupError } from '../../backup/run-restore.js';
import { CommandFailedError } from '../../command.js';
import { tokensYaml } from '../../production/production-files.js';
import { readTextFile } from '../../read-text-file.js';
import { nextAuthority } from '../authority.js';
import { isServing } from '../change-members.js';
import { CLUSTER_PATH, openRecord, sealRecord } from '../cluster-store.js';
import { type Cluster, type ClusterRecord, hostsOf } from '../cluster.js';
import { parseOwnSettings } from '../host/host-settings.js';
import { nextId } from '../invitations.js';
import { hasOtherToken, hexHashOf, OTHER_TOKEN_WARNING } from '../operator-token.js';
import { askKnownHosts } from './hosts.js';
import type { OperatorDirectory } from './operator-directory.js';

/** Writes the operator's directory and one for each host, and returns the paths of the latter. */
export async function createCluster(
  directory: OperatorDirectory,
  hosts: readonly string[],
  names: readonly string[],
  settingsFile: string | undefined,
): Promise<string[]> {
  requireEmpty(directory);
  const record = { names, authority: await nextAuthority(), invitations: [], lastId: 0, clients: [] };
  const cluster = withFounders(randomBytes(32).toString('base64url'), record, hosts);
  if (settingsFile !== undefined) {
    const text = readTextFile(settingsFile);
    parseOwnSettings(settingsFile, text);
    directory.write('settings.yaml', text);
  }
  const token = makeToken();
  directory.write('operator.token', `${token}\n`);
  directory.write('tokens.yaml', tokensYaml(token));
  directory.write('keys.txt', `1:${randomBytes(32).toString('base64')}\n`);
  await directory.update(cluster);
  return cluster.members.map((member) => directory.writeHost(cluster, member));
}

function requireEmpty(directory: OperatorDirectory): void {
  if (
    directory.read('cluster.json') !== undefined ||
    (existsSync(directory.path) && readdirSync(directory.path).length > 0)
  ) {
    throw new CommandFailedError(`${directory.path} is not empty; choose another directory, so that no key is lost`);
  }
}

export interface Restore {
  readonly backup: string;
  /** These hosts become the only members. */
  readonly hosts: readonly string[];
  readonly afterEpoch: number;
  readonly revoked: RevokedTokens;
}

export interface Restored {
  readonly directories: string[];
  readonly lines: string[];
}

/** Restores the cluster itself, so that the directory leads to the new hosts from now on. */
export async function restoreCluster(directory: OperatorDirectory, restore: Restore): Promise<Restored> {
  const serving = (await askKnownHosts(directory)).find(({ state }) => isServing(state));
  if (serving !== undefined) {
    throw new CommandFailedError(
      `${serving.host} still serves the cluster, which commands with ${directory.path} would no longer reach after a restore; stop the old hosts first, or try the backup with --rehearse DIR`,
    );
  }
  const known = directory.readCluster();
  const { directories, lines } = await writeRestored(directory, known, restore, restoredRecord);
  const isWithdrawn = ({ name }: { readonly name: string }): boolean =>
    !known.record.clients.some((each) => each.name === name);
  const returned = directory
    .readCluster()
    .record.clients.filter(isWithdrawn)
    .map(
      ({ name }) =>
        `The direct client ${name} has its login again. If you have withdrawn it, repeat "corral cluster client ${directory.path} ${name} --delete".`,
    );
  return { directories, lines: [...lines, ...returned] };
}

/**
 * Restores a backup as a cluster of its own, with the operator's directory `trial`. Its identity is a new CA, so TLS keeps the commands, hosts
 * and services of either cluster from reaching the other. It gets no settings, because those may name production's webhooks and backups,
 * and no tokens, because a revoked one could read production's secrets there.
 */
export async function rehearseRestore(
  directory: OperatorDirectory,
  trial: OperatorDirectory,
  restore: Restore,
): Promise<Restored> {
  const known = directory.readCluster();
  const taken = restore.hosts.find((host) => [...hostsOf(known), ...known.record.names].includes(host));
  if (taken !== undefined) throw new CommandFailedError(`${taken} belongs to the cluster; rehearse on a spare host`);
  requireEmpty(trial);
  const [authority, token] = [await nextAuthority(), makeToken()];
  try {
    trial.write('keys.txt', directory.readRequired('keys.txt'));
    trial.write('operator.token', `${token}\n`);
    trial.write('tokens.yaml', tokensYaml(token));
    return await writeRestored(trial, known, { ...restore, isRehearsal: true, revoked: 'all' }, (saved) => ({
      ...saved,
      authority,
      names: [],
      invitations: [],
      clients: [],
      operatorTokens: [hexHashOf(token)],
    }));
  } catch (error) {
    for (const name of existsSync(trial.path) ? readdirSync(trial.path) : [])
      rmSync(trial.pathOf(name), { recursive: true });
    throw error;
  }
}

/** Writes a directory with the backup's data for each host. */
async function writeRestored(
  directory: OperatorDirectory,
  known: Cluster,
  { afterEpoch, backup, hosts, isRehearsal, revoked }: Restore & { readonly isRehearsal?: boolean },
  recordOf: (saved: ClusterRecord, known: ClusterRecord) => ClusterRecord,
): Promise<Restored> {
  const dataOf = (host: string): string => directory.hostDirectory(host).pathOf('data');
  const used = hosts.map(dataOf).find((path) => existsSync(path));
  if (used !== undefined) throw new CommandFailedError(`${used} holds data; move it aside`);
  const outDirectory = mkdtempSync(directory.pathOf('restoring-'));
  const from = resolveBackup(backup);
  // Each host has its own backups, so only the operator's directory sees all restores. Rehearsals must not use up their epochs.
  const recordedWith = isRehearsal === true ? [] : [from, directory.path];
  let cluster = known;
  try {
    const { lines } = await writeDataDirectory(
      { from, outDirectory, until: undefined, afterEpoch, hasNewMembers: true, recordedWith, revoked },
      (tree) => {
        const znode = tree.get(CLUSTER_PATH);
        if (znode === undefined)
          throw new CommandFailedError(`${from} is not from a cluster of "corral cluster init"; use "corral restore"`);
        cluster = withFounders(known.secret, recordOf(openRecord(known, String(znode.data)), known.record), hosts);
        return [{ path: CLUSTER_PATH, data: Buffer.from(sealRecord(cluster)), version: znode.version }];
      },
    );
    for (const host of hosts) cpSync(outDirectory, dataOf(host), { recursive: true });
    const directories = cluster.members.map((member) => directory.writeHost(cluster, member));
    await directory.update(cluster);
    return {
      directories,
      lines: [`${from}: ${lines[0]}`, ...lines.slice(1), ...(hasOtherToken(directory) ? [OTHER_TOKEN_WARNING] : [])],
    };
  } catch (error) {
    throw explainBackupError(error);
  } finally {
    rmSync(outDirectory, { recursive: true });
  }
}

/** A restore does not undo a rotation of the CA or of the operator's token that the operator's directory knows of. */
function restoredRecord(saved: ClusterRecord, known: ClusterRecord): ClusterRecord {
  const { authority } = saved.authority.generation > known.authority.generation ? saved : known;
  const { operatorTokens } = (saved.operatorTokens?.length ?? 0) > (known.operatorTokens?.length ?? 0) ? saved : known;
  return { ...saved, authority, operatorTokens, invitations: [], lastId: Math.max(saved.lastId, known.lastId) };
}

function withFounders(secret: string, record: ClusterRecord, hosts: readonly string[]): Cluster {
  let cluster: Cluster = { secret, record, members: [], isFounded: false };
  for (const host of hosts) {
    const id = nextId(cluster);
    cluster = { ...cluster, record: { ...record, lastId: id }, members: [...cluster.members, { id, host }] };
  }
  return cluster;
}
