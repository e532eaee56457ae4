import { EVENT_PATHS, Journal, localAuthor } from '@corral/api/internal';
import type { Client, Zxid } from '@corral/client';
import { formatZxid } from '@corral/primitives';
import {
  BackupDamagedError,
  BackupIncompleteError,
  BackupTree,
  ImportFailedError,
  type PointInTime,
} from '@corral/storage';
import { resolve } from 'node:path';
import { CommandFailedError, UsageError } from '../command.js';
import type { ConnectionOptions } from '../ensemble/connection-options.js';
import { withClient } from '../ensemble/with-client.js';
import { generatedKeysOf } from '../keys/generated-key.js';
import { type OutputOptions, show } from '../output/output-option.js';
import { undoneLines } from '../recovery/decisions.js';
import { epochOfAfter } from '../recovery/new-history.js';
import { resolveBackup } from './dated-backups.js';
import { generatedKeysInUse, type KeyOptions, requireKeys } from './needed-keys.js';
import { restoreDataDirectory } from './restore-data-directory.js';
import { planRestore, type RestoreCounts, restoreZnodes } from './restore-znodes.js';

/** The options of `corral restore`. */
export interface RestoreOptions extends ConnectionOptions, KeyOptions, OutputOptions {
  readonly revoked?: readonly string[] | undefined;
  readonly until?: string | undefined;
  readonly after?: string | undefined;
  readonly dataDir?: string | undefined;
  readonly newMembers?: true | undefined;
  readonly path?: string | undefined;
  readonly to?: string | undefined;
  readonly overwrite?: true | undefined;
  readonly dryRun?: true | undefined;
}

/** The journal keeps only its last entries, so a large restore must not fill it. */
const RECORDED_MAX = 10;

const REPEATS =
  'Restored counters and id blocks issue their later values again, and restored queue messages are delivered again.';

/** Restores a backup into a running ensemble, or into a new data directory. */
export async function runRestore(path: string, options: RestoreOptions): Promise<void> {
  const backup = resolveBackup(path);
  const until = parseMoment(options.until);
  try {
    if (options.dataDir === undefined) await toEnsemble(backup, options, until);
    else await toDataDirectory(backup, options, until);
  } catch (error) {
    throw explainBackupError(error);
  }
}

/** Turns the errors of a damaged or incomplete backup into those of a command. */
export function explainBackupError(error: unknown): unknown {
  const isPlain = [BackupDamagedError, BackupIncompleteError, ImportFailedError, RangeError].some(
    (kind) => error instanceof kind,
  );
  return isPlain ? new CommandFailedError((error as Error).message, { cause: error }) : error;
}

async function toDataDirectory(
  from: string,
  {
    after,
    dataDir = '',
    dryRun,
    keyFile,
    newMembers,
    output,
    overwrite,
    path,
    revoked,
    to,
    withoutKey,
  }: RestoreOptions,
  until: PointInTime | undefined,
): Promise<void> {
  const [wrong] = Object.entries({ path, to, overwrite, 'dry-run': dryRun }).find(([, value]) => value) ?? [];
  if (wrong !== undefined) throw new UsageError(`--${wrong} is for running ensembles, and not for --data-dir`);
  await restoreDataDirectory({
    from,
    outDirectory: resolve(dataDir),
    output,
    until,
    afterEpoch: epochOfAfter(after),
    hasNewMembers: newMembers === true,
    keyFile,
    revoked,
    withoutKey,
  });
}

async function toEnsemble(backup: string, options: RestoreOptions, until: PointInTime | undefined): Promise<void> {
  const { dryRun: isPlan = false, overwrite = false, path: from = '/' } = options;
  const { to = from } = options;
  if (options.after !== undefined)
    throw new UsageError('--after requires --data-dir: a running ensemble keeps its zxids');
  if (options.newMembers === true) throw new UsageError('--new-members requires --data-dir');
  if (options.revoked !== undefined)
    throw new UsageError('--revoked requires --data-dir: a running ensemble keeps its tokens');
  const tree = await BackupTree.open(backup, until);
  try {
    if (!tree.has(from)) throw new CommandFailedError(`the backup has no znode ${from} as of ${formatZxid(tree.zxid)}`);
    await withClient(options, async (client) => {
      const needed =
        from === '/' || /\/corral(?:$|\/config|\/identity)/.test(from) ? generatedKeysOf(tree.znodes('/')) : [];
      const inUse = needed.length === 0 ? [] : await generatedKeysInUse(client);
      const foreign = needed.filter((id) => !inUse.includes(id));
      await requireKeys(foreign, options);
      const inputs = { client, tree, from, to, overwrite };
      const { applications, counts, undone } = await planRestore(inputs);
      if (!isPlan) await restoreZnodes(inputs);
      if (!isPlan && counts.created + counts.changed > 0)
        await recordRestore(client, to, applications, formatZxid(tree.zxid));
      const result = { path: to, zxid: formatZxid(tree.zxid), dryRun: isPlan, ...counts, applications };
      await show(options, { ...result, undone: undone.map(({ text }) => text) }, () => [
        `${isPlan ? 'would restore' : 'restored'} ${to} as of ${formatZxid(tree.zxid)}: ${textOfCounts(counts)}`,
        ...(applications.length > 0 ? [`applications that get another release: ${applications.join(', ')}`] : []),
        ...(counts.created + counts.changed > 0 ? [REPEATS] : []),
        ...foreign.map((id) => `The restored secrets need the key ${id} in the key file of every platform.`),
        ...undoneLines(undone),
      ]);
    });
  } finally {
    await tree.close();
  }
}

/** Puts the restore on the timeline. An ensemble without a timeline has no platform, and gets no znodes of Corral's. */
async function recordRestore(
  client: Client,
  path: string,
  applications: readonly string[],
  zxid: string,
): Promise<void> {
  if ((await client.exists(EVENT_PATHS.log)) === undefined) return;
  const journal = new Journal(client, (error) =>
    console.error(`corral: the timeline lacks the restore: ${String(error)}`),
  );
  const text = `restored ${path} from a backup as of ${zxid}`;
  for (const name of applications.slice(0, RECORDED_MAX))
    journal.record({ kind: 'application', name, text }, localAuthor());
  journal.record({ kind: 'znode', name: path, text }, localAuthor());
  await journal.flush();
}

function textOfCounts({ changed, created, ephemeral, runtime, same }: RestoreCounts): string {
  const parts = [`${String(created)} created`, `${String(changed)} replaced`, `${String(same)} unchanged`];
  if (ephemeral > 0) parts.push(`${String(ephemeral)} ephemeral left out`);
  if (runtime > 0) parts.push(`${String(runtime)} leases and other runtime state left out`);
  return parts.join(', ');
}

function parseMoment(text: string | undefined): PointInTime | undefined {
  if (text === undefined) return undefined;
  if (/^0x[0-9a-f]{1,14}$/i.test(text)) return { zxid: Number(text) as Zxid };
  const timeMs = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : NaN;
  if (!Number.isNaN(timeMs)) return { timeMs };
  throw new UsageError(
    `--until takes a time such as 2026-12-31T12:00:00Z or a zxid such as 0x100000003, not ${JSON.stringify(text)}`,
  );
}
