import { makeToken } from '@corral/platform/internal';
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { explainBackupError } from '../../backup/run-restore.js';
import { writeDataDirectory } from '../../backup/restore-data-directory.js';
import { resolveBackup } from '../../backup/dated-backups.js';
import { CommandFailedError } from '../../command.js';
import { readTextFile } from '../../config-import/read-text-file.js';
import { tokensYaml } from '../../production/production-files.js';
import { nextAuthority } from '../authority.js';
import { CLUSTER_PATH, openRecord, sealRecord } from '../cluster-store.js';
import type { Cluster, ClusterRecord } from '../cluster.js';
import { parseOwnSettings } from '../host/host-settings.js';
import { nextId } from '../invitations.js';
import type { OperatorDirectory } from './operator-directory.js';

/** Writes the operator's directory and one for each host, and returns the paths of the latter. */
export async function createCluster(
  directory: OperatorDirectory,
  hosts: readonly string[],
  names: readonly string[],
  settingsFile: string | undefined,
): Promise<string[]> {
  if (
    directory.read('cluster.json') !== undefined ||
    (existsSync(directory.path) && readdirSync(directory.path).length > 0)
  ) {
    throw new CommandFailedError(`${directory.path} is not empty; choose another directory, so that no key is lost`);
  }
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

/** Writes a directory with the backup's data for each of these hosts, which become the only members. */
export async function restoreCluster(
  directory: OperatorDirectory,
  backup: string,
  hosts: readonly string[],
  afterEpoch: number,
): Promise<{ readonly directories: string[]; readonly lines: string[] }> {
  const known = directory.readCluster();
  const dataOf = (host: string): string => directory.hostDirectory(host).pathOf('data');
  const used = hosts.map(dataOf).find((path) => existsSync(path));
  if (used !== undefined) throw new CommandFailedError(`${used} holds data; move it aside`);
  const outDirectory = mkdtempSync(directory.pathOf('restoring-'));
  const from = resolveBackup(backup);
  let cluster = known;
  try {
    const { lines } = await writeDataDirectory(
      { from, outDirectory, until: undefined, afterEpoch, hasNewMembers: true },
      (tree) => {
        const znode = tree.get(CLUSTER_PATH);
        if (znode === undefined)
          throw new CommandFailedError(`${from} is not from a cluster of "corral cluster init"; use "corral restore"`);
        cluster = withFounders(
          known.secret,
          restoredRecord(openRecord(known, String(znode.data)), known.record),
          hosts,
        );
        return [{ path: CLUSTER_PATH, data: Buffer.from(sealRecord(cluster)), version: znode.version }];
      },
    );
    for (const host of hosts) cpSync(outDirectory, dataOf(host), { recursive: true });
    const directories = cluster.members.map((member) => directory.writeHost(cluster, member));
    await directory.update(cluster);
    return { directories, lines: [`${from}: ${lines[0]}`, ...lines.slice(1)] };
  } catch (error) {
    throw explainBackupError(error);
  } finally {
    rmSync(outDirectory, { recursive: true });
  }
}

/** A restore does not undo a rotation of the CA that the operator's directory knows of. */
function restoredRecord(saved: ClusterRecord, known: ClusterRecord): ClusterRecord {
  const { authority } = saved.authority.generation > known.authority.generation ? saved : known;
  return { ...saved, authority, invitations: [], lastId: Math.max(saved.lastId, known.lastId) };
}

function withFounders(secret: string, record: ClusterRecord, hosts: readonly string[]): Cluster {
  let cluster: Cluster = { secret, record, members: [], isFounded: false };
  for (const host of hosts) {
    const id = nextId(cluster);
    cluster = { ...cluster, record: { ...record, lastId: id }, members: [...cluster.members, { id, host }] };
  }
  return cluster;
}
