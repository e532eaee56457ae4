import type { Client } from '@corral/client';
import { Failover, type GroupStatus } from '@corral/failover';
import { ConfigStore, type Scope } from '@corral/live-config';
import { describeScope, ScopeReader } from '@corral/live-config/internal';
import type { PlatformConfig } from '@corral/platform';
import { listJobs } from '@corral/recipes/internal';
import { readNarrowedTokens } from '../probes/narrowed-tokens.js';
import type { Usage } from './steps.js';

type Roots = Pick<PlatformConfig, 'configRoot' | 'registryRoot'>;

/** Only reads, so it works on a cluster of the previous release. A denied read fails it, because a step would otherwise seem not to apply. */
export async function readUsage(client: Client, { configRoot, registryRoot }: Roots): Promise<Usage> {
  const reader = new ScopeReader(client, configRoot);
  const scopesWithFiles: string[] = [];
  for (const scope of await new ConfigStore(client, { root: configRoot }).listScopes())
    if (await hasFiles(reader, scope)) scopesWithFiles.push(describeScope(scope));
  const databaseGroups: string[] = [];
  const failover = new Failover(client);
  for (const group of await failover.groups()) if (isDatabase(await failover.status(group))) databaseGroups.push(group);
  return {
    scopesWithFiles,
    databaseGroups: databaseGroups.sort(),
    jobs: (await listJobs(client, Date.now(), {})).map(({ name }) => name),
    narrowedTokens: (await readNarrowedTokens(client, registryRoot)).map(({ name }) => name),
    isStandalone: !/^server\./mu.test(String((await client.getConfig()).data)),
  };
}

/** The retention keeps the newest release that came from a file, however many edits have followed it. */
async function hasFiles(reader: ScopeReader, scope: Scope): Promise<boolean> {
  for (const release of await reader.retainedReleases(scope)) {
    const record = await reader.intactRecord(scope, release);
    if ((record?.supplied ?? record?.source) !== undefined) return true;
  }
  return false;
}

/** A group has a record of its replication only once it has had a primary, so its running candidates count too. */
const isDatabase = ({ candidates, replication }: GroupStatus): boolean =>
  replication !== undefined || candidates.some((candidate) => candidate.replication !== undefined);
