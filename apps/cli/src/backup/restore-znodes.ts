import { type Client, type MultiOperation, NoNodeError, ops } from '@corral/client';
import { isCurrentRelease } from '@corral/live-config/internal';
import { childPath, OPEN_ACL, parentPath } from '@corral/model';
import { isLeasedPath } from '@corral/recipes/internal';
import { isLeasedInstance } from '@corral/registry/internal';
import type { BackupTree, BackupZnode } from '@corral/storage';
import { randomUUID } from 'node:crypto';
import { CommandFailedError } from '../command.js';
import { type Decision, DECISIONS } from '../recovery/decisions.js';
import { type ComparedZnode, compareZnode, type PlacedZnode } from './compare-znode.js';

/** Asked at the same time. */
const BATCH_ZNODES = 100;
const BATCH_BYTES = 256 * 1024;
/** Named in the error; the rest is counted. */
const CONFLICTS_SHOWN = 5;
const SYSTEM_PATH = '/zookeeper';

/** What to restore into a running ensemble. */
export interface ZnodeRestore {
  readonly client: Client;
  readonly tree: BackupTree;
  /** The part of the backup. */
  readonly from: string;
  /** Its place in the ensemble. */
  readonly to: string;
  readonly overwrite: boolean;
}

const CURRENT_RELEASE = /^\/corral\/config\/([^/]+\/[^/]+)\/current$/;

/** What a restore changes, or has changed. */
export interface RestoreCounts {
  created: number;
  changed: number;
  same: number;
  /** Ephemeral znodes, whose sessions are gone. */
  ephemeral: number;
  /** Leases, and other znodes that stand for the processes of that time. */
  runtime: number;
}

export interface RestorePlan {
  readonly counts: RestoreCounts;
  /** Those whose znodes it creates or replaces. */
  readonly undone: readonly Decision[];
  /** The applications whose current release changes, as in `shop/pricing`. */
  readonly applications: readonly string[];
}

/** Compares the backup with the ensemble. @throws CommandFailedError if znodes would be overwritten and that is not allowed */
export async function planRestore(restore: ZnodeRestore): Promise<RestorePlan> {
  const counts: RestoreCounts = { created: 0, changed: 0, same: 0, ephemeral: 0, runtime: 0 };
  const conflicts: string[] = [];
  const undone = new Set<Decision>();
  const applications: string[] = [];
  for (const batch of batchesOf(restore, counts)) {
    for (const { difference, znode } of await differencesOf(restore.client, batch)) {
      if (difference === 'missing') counts.created += 1;
      else if (difference === 'none') counts.same += 1;
      else counts.changed += 1;
      const decision = difference === 'none' ? undefined : DECISIONS.find(({ paths }) => paths.test(znode.target));
      if (decision !== undefined) undone.add(decision);
      const [, application] = (difference !== 'none' && CURRENT_RELEASE.exec(znode.target)) || [];
      if (application !== undefined) applications.push(application);
      if (difference === 'other' && conflicts.length < CONFLICTS_SHOWN) conflicts.push(znode.target);
    }
  }
  if (counts.changed === 0 || restore.overwrite) return { applications, counts, undone: [...undone] };
  const more = counts.changed - conflicts.length;
  throw new CommandFailedError(
    `${String(counts.changed)} znodes exist with other data or another ACL: ${conflicts.join(', ')}${more > 0 ? ` and ${String(more)} more` : ''}. ` +
      'Nothing was changed; --overwrite replaces them',
  );
}

/** Writes what differs, parents first. A restore that was interrupted can be run again. */
export async function restoreZnodes(restore: ZnodeRestore): Promise<void> {
  const { client, to } = restore;
  if (to.lastIndexOf('/') > 0)
    await client.ensurePath(to.slice(0, to.lastIndexOf('/')), { mode: 'persistent', parents: 'persistent' });
  const counters = new SequenceCounters(restore.tree);
  for (const batch of batchesOf(restore)) {
    for (const znode of batch) counters.note(znode);
    const differences = await differencesOf(client, batch);
    const creates: MultiOperation[] = [];
    for (const { difference, znode } of differences) if (difference === 'missing') creates.push(createOf(znode));
    if (creates.length > 0) await client.multi(creates);
    for (const { difference, znode } of differences) {
      if (difference !== 'other') continue;
      await client.set(znode.target, znode.data);
      await client.setAcl(znode.target, znode.acl);
    }
  }
  await counters.advance(client);
}

function differencesOf(client: Client, batch: readonly PlacedZnode[]): Promise<ComparedZnode[]> {
  return Promise.all(batch.map((znode) => compareZnode(client, znode)));
}

function createOf({ acl, data, ownership, target }: PlacedZnode): MultiOperation {
  if (ownership.kind === 'ttl') return ops.create(target, data, { acl, mode: 'ttl', ttlMs: ownership.ttlMs });
  return ops.create(target, data, { acl, mode: ownership.kind === 'container' ? 'container' : 'persistent' });
}

/** The znodes to restore, parents first. Current releases come last, after the records and contents that they refer to. */
function* placedZnodes({ from, to, tree }: ZnodeRestore, counts?: RestoreCounts): Iterable<PlacedZnode> {
  const last: PlacedZnode[] = [];
  for (const znode of tree.znodes(from)) {
    if (isSystemZnode(znode.path)) continue;
    const isEphemeral = znode.ownership.kind === 'ephemeral';
    const treatment = isEphemeral ? 'skip' : treatmentOf(znode, tree);
    if (treatment === 'skip') {
      if (counts !== undefined) counts[isEphemeral ? 'ephemeral' : 'runtime'] += 1;
      continue;
    }
    const placed = { ...znode, target: targetOf(znode.path, from, to), isKeptIfPresent: treatment === 'if-missing' };
    if (znode.createCount === 0 && znode.path.endsWith('/current') && isCurrentRelease(znode.path, znode.data))
      last.push(placed);
    else yield placed;
  }
  yield* last;
}

function* batchesOf(restore: ZnodeRestore, counts?: RestoreCounts): Iterable<PlacedZnode[]> {
  let batch: PlacedZnode[] = [];
  let sizeBytes = 0;
  for (const znode of placedZnodes(restore, counts)) {
    const znodeBytes = znode.path.length + (znode.data?.length ?? 0);
    if (batch.length === BATCH_ZNODES || (batch.length > 0 && sizeBytes + znodeBytes > BATCH_BYTES)) {
      yield batch;
      batch = [];
      sizeBytes = 0;
    }
    batch.push(znode);
    sizeBytes += znodeBytes;
  }
  if (batch.length > 0) yield batch;
}

function targetOf(path: string, from: string, to: string): string {
  const below = from === '/' ? path.slice(1) : path.slice(from.length + 1);
  if (below === '') return to;
  return to === '/' ? `/${below}` : `${to}/${below}`;
}

/** Every ensemble has its own. */
const isSystemZnode = (path: string): boolean => path === SYSTEM_PATH || path.startsWith(`${SYSTEM_PATH}/`);

/**
 * What an online restore does with a znode. `skip`: it stands for a process that ran at the time of the backup, like an ephemeral.
 * `if-missing`: running processes maintain it, so the ensemble's version is the true one.
 */
type Treatment = 'restore' | 'skip' | 'if-missing';

/** Lease records, probe results, the timeline and stop reservations. The patterns allow a chroot in front. */
const RUNTIME_PATHS = /\/corral\/(?:(?:journal|leases|registry\/(?:leases|records|departures|availability))\/|stops$)/;

/** Recognizes the runtime state of Corral's modules. Most roots are configurable, so it goes by names, data and neighbours. */
export function treatmentOf({ data, path }: BackupZnode, tree: Pick<BackupTree, 'has'>): Treatment {
  if (RUNTIME_PATHS.test(path) || isLeasedPath(path) || isLeasedInstance(path, data)) return 'skip';
  // Old records would revive revoked tokens and a replaced CA, and forget which keys are secrets.
  if (/\/corral\/(?:tokens|cluster|backup)$|\/_secrets\/[^/]+$/.test(path)) return 'if-missing';
  const [, group, part, child] = /^(.+)\/(orders|roster|assignment)(\/[^/]+)?$/.exec(path) ?? [];
  if (group !== undefined && tree.has(`${group}/definition`) && tree.has(`${group}/orders`)) {
    // Old orders would give a running worker shards that another one owns by now.
    return part === 'orders' && child !== undefined ? 'skip' : 'if-missing';
  }
  // An old failover record would name the wrong process as the one to fence.
  const isFailoverRecord =
    path.endsWith('/record') && (/\/failover\/[^/]+\/record$/.test(path) || tree.has(`${parentPath(path)}/candidates`));
  return isFailoverRecord ? 'if-missing' : 'restore';
}

const STEPS_PER_MULTI_MAX = 1000;
const MULTI_BYTES_MAX = 256 * 1024;
/** What a create and a delete take beside their paths. */
const STEP_BYTES = 100;
/** From here on the operator is told why the restore takes long. */
const STEPS_ANNOUNCED_MIN = 100_000;

/**
 * The counters that name sequential znodes. A restored parent counts only its restored children, so its next sequential name would
 * collide with one of them or sort before them.
 */
class SequenceCounters {
  /** By the parent's path in the ensemble. */
  readonly #wanted = new Map<string, number>();
  readonly #tree: BackupTree;

  constructor(tree: BackupTree) {
    this.#tree = tree;
  }

  /** Notes the parent of a restored znode whose name may come from the counter. */
  note({ path, target }: PlacedZnode): void {
    const sequence = /\d{10}$/.exec(target)?.[0];
    if (sequence === undefined || path === '/' || this.#wanted.has(parentPath(target))) return;
    const { createCount } = this.#tree.get(parentPath(path))!;
    if (Number(sequence) < createCount) this.#wanted.set(parentPath(target), createCount);
  }

  /** Raises every counter to its value in the backup. */
  async advance(client: Client): Promise<void> {
    for (const [parent, wanted] of this.#wanted) {
      try {
        await advanceCounter(client, parent, wanted);
      } catch (error) {
        // A container whose children were consumed meanwhile has nothing left to collide with.
        if (!(error instanceof Error && error.cause instanceof NoNodeError)) throw error;
      }
    }
  }
}

/** The protocol cannot set the counter, but every create raises it. Each child is deleted in the same multi, so no client sees it. */
async function advanceCounter(client: Client, parent: string, wanted: number): Promise<void> {
  const stat = await client.exists(parent);
  if (stat === undefined) return;
  let left = wanted - ((stat.cversion + stat.numChildren) >>> 1);
  if (left >= STEPS_ANNOUNCED_MIN) {
    console.error(`corral: advancing the sequence counter of ${parent} by ${left}; this takes a while`);
  }
  const path = childPath(parent, `restore-${randomUUID().slice(0, 8)}`);
  const step: MultiOperation[] = [ops.create(path, null, { acl: OPEN_ACL }), ops.delete(path)];
  const fitting = Math.floor(MULTI_BYTES_MAX / (2 * Buffer.byteLength(path) + STEP_BYTES));
  while (left > 0) {
    const steps = Math.min(left, STEPS_PER_MULTI_MAX, Math.max(fitting, 1));
    await client.multi(Array.from({ length: steps }, () => step).flat());
    left -= steps;
  }
}
