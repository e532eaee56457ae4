import { MultiError, type MultiOperation, ops } from '@corral/client';
import { ErrorCode, parentPath } from '@corral/model';
import type { HostClock } from '@corral/timing';
import { changesBetween, type Draft } from '../../plan/draft.js';
import { withSupply } from '../../plan/supplies.js';
import type { EncodedContent } from '../../records/content.js';
import { type CurrentRelease, inlineContents } from '../../records/current-release.js';
import { releasePath, removedPath, rolloutsPath } from '../../records/paths.js';
import {
  EMPTY_RECORD,
  encodeRecord,
  encodeRecordZnode,
  type ReleaseRecord,
  type ReleaseRef,
} from '../../records/record.js';
import { lastReleaseIn } from '../../records/release-counter.js';
import { abortRollout, type RolloutState } from '../../records/rollout-state.js';
import {
  ConflictError,
  IntegrityError,
  InvalidInputError,
  RolloutActiveError,
  TooLargeError,
} from '../../values/errors.js';
import { limits } from '../../values/limits.js';
import { describeScope, documentId, type Scope } from '../../values/names.js';
import {
  type ConfigClient,
  ensureScope,
  ensureZnode,
  hasCode,
  isConnectionLost,
  unlessDenied,
  withSignal,
} from '../../znodes/client-port.js';
import { prepareContents } from '../../znodes/content-writer.js';
import { currentReleaseWrites } from '../../znodes/current-release-recovery.js';
import type { CurrentZnode, ScopeReader } from '../../znodes/scope-reader.js';
import { ScopeIndex } from '../maintenance/scope-index.js';
import { readSupplies } from '../reading/read-supplies.js';
import { operationOf, type Precondition, withinJointSize } from './precondition.js';
import { rememberSecrets } from './remember-secrets.js';
import type { Commit, Verdict } from './commit.js';
import { UnchangedScopes } from './unchanged-scopes.js';
import { isUnwatched, watchAfter } from './watch-after.js';

/**
 * How often a release is retried after another client has released other documents first. The limit is high, because a busy rival wins over
 * half of the races.
 */
const ATTEMPTS_MAX = 32;

export interface Committed {
  /** The new release, or the one that has the values already. */
  readonly record: ReleaseRecord;
  /** The draft, if it has changed nothing, so that no release was made. */
  readonly unchanged?: Draft;
}

/** What the attempts of one release share. */
interface Attempts {
  readonly id: string;
  readonly createdAtMs: number;
  /** The release numbers with which a multi has been sent. */
  readonly tried: Set<number>;
  /** The release that was current when this one began. It never comes from a lagging member, because that would cause a false conflict. */
  firstBase?: ReleaseRecord;
}

/** A release that has passed its checks. */
export interface CheckedRelease extends Verdict {
  readonly base: ReleaseRecord;
  readonly draft: Draft;
  readonly record: ReleaseRecord;
  readonly from: CurrentZnode;
  /** The release shares its multi with others, so it leaves them the room that its contents would take. */
  readonly isJoint?: true;
}

/**
 * Writes releases. The order of the writes makes a release atomic. Large contents come first, while nothing refers to them. Then one multi
 * writes the small contents, the record and the current release. A publisher that dies in between leaves the old release in force, and some
 * unused contents for the collector.
 */
export class ReleaseWriter {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: HostClock;
  readonly #rollouts: ScopeIndex;
  readonly #removed: ScopeIndex;
  readonly #unchanged: UnchangedScopes;

  constructor(client: ConfigClient, reader: ScopeReader, clock: HostClock) {
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
    this.#rollouts = new ScopeIndex(client, rolloutsPath(reader.root));
    this.#removed = new ScopeIndex(client, removedPath(reader.root));
    this.#unchanged = new UnchangedScopes(client, reader);
  }

  #begin(): Attempts {
    return { id: this.#client.lifetime.host.newId(), createdAtMs: this.#clock.wallClockMs(), tried: new Set() };
  }

  /** Returns what `commit` would write now. It does not wait for a rollout, so that the faults of a release can be reported meanwhile. */
  async plan(commit: Commit): Promise<CheckedRelease> {
    if (commit.isSynced !== true) await this.#reader.sync(commit.scope, commit.signal);
    return this.#plan(commit, await this.#reader.current(commit.scope, commit.signal), 0, this.#begin());
  }

  /** @throws ConflictError | RolloutActiveError | FencedError, and what `make` and `judge` throw; then nothing was released. */
  async commit(commit: Commit): Promise<Committed> {
    const attempts = this.#begin();
    const { scope, signal } = commit;
    for (let attempt = 0; ; attempt += 1) {
      // The connected member may lag behind, and would then show an outdated current release.
      if (attempt > 0 || commit.isSynced !== true) await this.#reader.sync(scope, signal);
      const from = await this.#reader.current(scope, signal);
      const { current } = from;
      // This must follow the read of the current release. Otherwise an earlier attempt that succeeds in between would be mistaken for
      // another publisher's release.
      const made = await this.#findMade(scope, attempts, signal);
      if (made !== undefined) return { record: made };
      if (attempt === ATTEMPTS_MAX) {
        throw new ConflictError(current.stable?.release ?? 0, [], `; gave up after ${ATTEMPTS_MAX} attempts`);
      }
      // Only the first attempt has this check, because the first releases of many other applications would fail it again and again.
      const defaults = attempt === 0 && current.stable !== undefined ? await this.#unchangedDefaults(commit) : [];
      const duringRollout = await this.#unchanged.findDuringRollout(commit, from);
      const release = duringRollout ? undefined : await this.#check(commit, from, attempt, attempts);
      const unchanged = duringRollout ?? (await this.#unchanged.find(commit, release!));
      if (unchanged !== undefined) {
        if (await this.#write(commit, await this.#unchanged.operations(commit, from, unchanged).catch(unlessRace)))
          return { record: unchanged.base, unchanged: unchanged.draft };
        continue;
      }
      if (commit.mustBeUnchanged === true || release === undefined)
        throw new ConflictError(current.stable?.release ?? 0);
      const preconditions = [...defaults, ...release.preconditions];
      attempts.tried.add(release.record.release);
      if (await this.#write(commit, await this.#operations(commit, { ...release, preconditions })))
        return { record: release.record };
    }
  }

  /** Whether a planned release would change nothing, so that `commit` would make none. */
  async isUnchanged(commit: Commit, release: CheckedRelease): Promise<boolean> {
    const duringRollout = await this.#unchanged.findDuringRollout(commit, release.from);
    return (duringRollout ?? (await this.#unchanged.find(commit, release))) !== undefined;
  }

  /** Returns a check that fails if the defaults have a release while an application's is built, because that may make a key secret. */
  async #unchangedDefaults({ scope: { application, namespace }, signal }: Commit): Promise<Precondition[]> {
    if (application === undefined) return [];
    const paths = this.#reader.paths({ namespace });
    // No transaction can check that a znode is absent, but the first release of a scope changes the znode of its namespace.
    const reads = [paths.namespace, paths.current].map((path) => this.#client.getOrUndefined(path, withSignal(signal)));
    const [home, current] = (await Promise.all(reads).catch(unlessDenied)) ?? [];
    if (current !== undefined) return [{ path: paths.current, version: current.stat.version }];
    return home === undefined ? [] : [{ path: paths.namespace, version: home.stat.version }];
  }

  /** Makes the releases of several scopes in one multi, which also checks what `readOthers` returns. @throws as `commit` */
  async commitTogether(
    commits: readonly Commit[],
    readOthers: () => Promise<readonly Precondition[]>,
  ): Promise<ReleaseRecord[]> {
    const first = commits[0]!;
    const { signal } = first;
    const parts = commits.map((commit) => ({ commit, attempts: this.#begin() }));
    for (let attempt = 0; ; attempt += 1) {
      await this.#reader.sync(first.scope, signal);
      const currents = await Promise.all(commits.map(({ scope }) => this.#reader.current(scope, signal)));
      const made = await Promise.all(parts.map((part) => this.#findMade(part.commit.scope, part.attempts, signal)));
      if (made.every((record) => record !== undefined)) return made;
      if (attempt === ATTEMPTS_MAX) throw new ConflictError(0, [], `; gave up after ${ATTEMPTS_MAX} attempts`);
      const releases = await Promise.all(
        parts.map(({ attempts, commit }, index) => this.#check(commit, currents[index]!, attempt, attempts)),
      );
      const shared = this.#sharedPreconditions(commits, releases, await readOthers());
      const lists = await Promise.all(
        releases.map((release, index) => {
          parts[index]!.attempts.tried.add(release.record.release);
          // The checks come first, because a later operation of the same multi may change a version.
          const preconditions = index === 0 ? shared : [];
          return this.#operations(commits[index]!, { ...release, preconditions, isJoint: true });
        }),
      );
      const operations = lists.every((list) => list !== undefined) ? withinJointSize(lists.flat()) : undefined;
      if (await this.#write(first, operations)) return releases.map(({ record }) => record);
    }
  }

  /**
   * Merges the preconditions so that each znode is checked once. It leaves out the znodes that the multi writes with their version anyway.
   * @throws InvalidInputError
   */
  #sharedPreconditions(
    commits: readonly Commit[],
    releases: readonly CheckedRelease[],
    others: readonly Precondition[],
  ): Precondition[] {
    const written = new Set(commits.map(({ scope }) => this.#reader.paths(scope).current));
    commits.forEach(({ scope }, index) => {
      // The application was validated with the old defaults, so nothing has checked the two new releases together.
      if (scope.application !== undefined && releases[index]!.preconditions.some(({ path }) => written.has(path)))
        throw new InvalidInputError(
          describeScope(scope),
          "has a schema, so change it apart from its namespace's defaults",
        );
    });
    const byPath = new Map<string, Precondition>();
    for (const each of [...releases.flatMap(({ preconditions }) => preconditions), ...others]) {
      // A znode may have been read at two versions, and only the check of the older one makes the multi fail.
      const isOlder =
        (each.version ?? -1) < (byPath.has(each.path) ? (byPath.get(each.path)!.version ?? -1) : Infinity);
      if (isOlder && !written.has(each.path)) byPath.set(each.path, each);
    }
    return [...byPath.values()];
  }

  #check(commit: Commit, from: CurrentZnode, attempt: number, attempts: Attempts): Promise<CheckedRelease> {
    checkNoRollout(commit, from.current);
    return this.#plan(commit, from, attempt, attempts);
  }

  async #plan(commit: Commit, from: CurrentZnode, attempt: number, attempts: Attempts): Promise<CheckedRelease> {
    const { current } = from;
    const { scope, signal } = commit;
    const base = await this.#baseOf(commit, current);
    checkBase(commit, attempts.firstBase, base);
    attempts.firstBase ??= base;
    const draft = await commit.make(base);
    const release = await this.#nextRelease(scope, current, attempt, signal);
    let record = recordOf(commit, draft, { base, current }, release, attempts);
    const ofNote: Precondition[] = [];
    if (draft.supply !== undefined) {
      // The supplies are read only now, because other files may have been released while a proposal waited.
      const supplies = await readSupplies(this.#reader, scope, base.release, signal);
      record = { ...record, file: draft.supply.file, supplied: withSupply(supplies, draft.supply) };
      ofNote.push({ path: this.#reader.paths(scope).supplies, version: supplies.noteVersion });
    }
    const verdict = await commit.judge(record, draft);
    if (verdict.usesReferences ?? (commit.repeats ?? base).usesReferences) record = { ...record, usesReferences: true };
    return {
      ...verdict,
      preconditions: [...verdict.preconditions, ...ofNote],
      base,
      draft,
      record: verdict.rollout ? { ...record, isGradual: true } : record,
      from,
    };
  }

  /**
   * Finds the release that an earlier attempt has made after all, because its answer was lost or a broken connection delivered it late.
   * Another release may already have followed it.
   */
  async #findMade(
    scope: Scope,
    { id, tried }: Attempts,
    signal: AbortSignal | undefined,
  ): Promise<ReleaseRecord | undefined> {
    for (const release of tried) {
      const record = await this.#reader.intactRecord(scope, release, signal);
      if (record?.id === id) return record;
    }
    return undefined;
  }

  /**
   * Returns the record of the current release. A rollback does not build on that record, so it also works if the record is lost. @throws
   * IntegrityError
   */
  async #baseOf(
    { scope, repeats, signal }: Commit,
    { stable, inline, removal }: CurrentRelease,
  ): Promise<ReleaseRecord> {
    if (removal !== undefined && repeats !== undefined) {
      // A rollback that restores a removed configuration also restores the schemas that it had.
      const last = await this.#reader.intactRecord(scope, removal.release, signal);
      return { ...EMPTY_RECORD, schemas: (last ?? repeats).schemas };
    }
    try {
      return await this.#reader.record(scope, stable, inline, signal);
    } catch (error) {
      if (!(error instanceof IntegrityError) || repeats === undefined || stable === undefined) throw error;
      return { ...EMPTY_RECORD, release: stable.release, schemas: repeats.schemas };
    }
  }

  /**
   * Returns the next release number. A retry also looks at the stored records, because the number may be taken if the current release was
   * set back by hand.
   */
  async #nextRelease(
    scope: Scope,
    current: CurrentRelease,
    attempt: number,
    signal: AbortSignal | undefined,
  ): Promise<number> {
    const lastRelease = current.lastRelease > 0 ? current.lastRelease : await this.#lastReleaseOfRoot(signal);
    if (attempt === 0) return lastRelease + 1;
    const [newest = 0] = await this.#reader.retainedReleases(scope, signal);
    return Math.max(lastRelease, newest) + 1;
  }

  /**
   * Reads the release counter of the root. A restore may have lost this scope with all its releases, whose numbers are below that counter.
   */
  async #lastReleaseOfRoot(signal: AbortSignal | undefined): Promise<number> {
    const root = await this.#client.getOrUndefined(this.#reader.root, withSignal(signal)).catch(unlessDenied);
    return lastReleaseIn(root?.data ?? null) ?? 0;
  }

  /** Sends the multi of a release. It returns false if another release was first, or if the answer was lost. */
  async #write(commit: Commit, operations: MultiOperation[] | undefined): Promise<boolean> {
    if (operations === undefined) return false;
    if (operations.length === 0) return true;
    try {
      await this.#client.multi(operations, { ...withSignal(commit.signal), fence: commit.fence });
      return true;
    } catch (error) {
      // After a lost connection the next attempt finds out whether the release was made.
      if (isRace(error) || isConnectionLost(error)) return false;
      // A denial or an exceeded quota is the same error whether a content was written in the multi or before it.
      throw error instanceof MultiError && DENIALS.includes(error.code) ? error.cause : error;
    }
  }

  /**
   * Writes what must precede the multi, and returns the operations of the multi. It returns `undefined` if the collector or another
   * publisher has changed a content.
   */
  async #operations(
    commit: Commit,
    { draft, from, isJoint, isOnTrial, preconditions, record, rollout }: CheckedRelease,
  ): Promise<MultiOperation[] | undefined> {
    const { scope, signal } = commit;
    const paths = this.#reader.paths(scope);
    const encoded = encodeRecord(record);
    if (encoded.ref.parts > 1)
      throw new TooLargeError('record of the release', encoded.bytes.length, limits.znodeBytesMax);
    const watch = watchAfter(from.current, record, rollout !== undefined, commit.judging);
    const next = { ...nextCurrentRelease(rollout, from.current, record, draft, encoded), watch };
    const writes = currentReleaseWrites(paths, isJoint ? { ...next, inline: {} } : next, from.version);
    const sizeBytes = checkedSize(writes, encoded);
    await ensureScope(this.#client, paths, signal);
    await rememberSecrets(draft, scope, this.#reader, signal);
    for (const { path, version } of preconditions) {
      if (version === undefined) await ensureZnode(this.#client, parentPath(path), signal);
    }
    const roomBytes = isJoint ? 0 : limits.znodeBytesMax - sizeBytes;
    const contents = await prepareContents(this.#client, paths, draft.contents, { roomBytes, signal }).catch(
      unlessRace,
    );
    if (contents === undefined) return undefined;
    const wasMarked = (from.current.rollout ?? from.current.watch) !== undefined;
    const isMarked = isOnTrial === true || (rollout ?? watch) !== undefined;
    return [
      // These operations fail if the collector has meanwhile removed a content or a release that this one builds on.
      ...contents,
      ...(draft.sources ?? []).map((release) => ops.check(releasePath(paths, release), 0)),
      ...preconditions.map(operationOf),
      // This write makes a concurrent release of the defaults fail and validate again, because it did not know of this application.
      // In the same way, the first release of the defaults fails that of an application which has not seen them.
      ...(from.current.lastRelease === 0 ? [ops.set(paths.namespace, Buffer.alloc(0), -1)] : []),
      ops.create(releasePath(paths, record.release), encodeRecordZnode(encoded)),
      ...writes,
      ...(commit.alsoWrite?.(record.release) ?? []),
      ...(isMarked ? await this.#rollouts.adding(scope, signal) : []),
      ...(!isMarked && wasMarked ? await this.#rollouts.removing(scope, signal) : []),
      ...(from.current.removal === undefined ? [] : await this.#removed.removing(scope, signal)),
    ];
  }
}

/**
 * Checks that the current release and the record fit into one request. Its inline contents are bounded, so the error blames the stages of
 * the rollout.
 */
function checkedSize(writes: readonly MultiOperation[], { bytes }: EncodedContent): number {
  const sizesBytes = writes.map((write) => ('data' in write ? (write.data?.length ?? 0) : 0));
  const sizeBytes = sizesBytes.reduce((sum, size) => sum + size, bytes.length);
  if (sizeBytes > limits.znodeBytesMax)
    throw new TooLargeError('size of rollout in bytes', sizeBytes, limits.znodeBytesMax);
  return sizeBytes;
}

const DENIALS: readonly ErrorCode[] = [ErrorCode.noAuth, ErrorCode.quotaExceeded];
const RACES = [ErrorCode.badVersion, ErrorCode.nodeExists, ErrorCode.noNode, ErrorCode.notEmpty];

/** Whether a multi was refused because a znode had changed since it was read. */
export function isRace(error: unknown): boolean {
  return RACES.some((code) => hasCode(error, code));
}

export function unlessRace(error: unknown): undefined {
  if (isRace(error)) return undefined;
  throw error;
}

/** @throws RolloutActiveError */
function checkNoRollout({ origin }: Commit, { rollout, stable }: CurrentRelease): void {
  if (rollout !== undefined && origin?.emergency !== true)
    throw new RolloutActiveError(stable?.release ?? 0, rollout.state.release);
}

function checkBase({ expectedRelease, touches }: Commit, first: ReleaseRecord | undefined, base: ReleaseRecord): void {
  if (expectedRelease !== undefined && expectedRelease !== base.release) throw new ConflictError(base.release);
  if (first === undefined || first.release === base.release) return;
  const changed = changesBetween(first.documents, base.documents).map(documentId);
  const contested = touches.filter((id) => changed.includes(id));
  if (contested.length > 0) throw new ConflictError(base.release, contested);
}

function recordOf(
  { author, comment, isTest, origin }: Commit,
  { alsoReverts, documents, narrowsFlags, schemas, revertOf, rollbackOf }: Draft,
  { base, current }: { readonly base: ReleaseRecord; readonly current: CurrentRelease },
  release: number,
  { id, createdAtMs }: Attempts,
): ReleaseRecord {
  const changes = changesBetween(base.documents, documents);
  const record = { release, parent: base.release, id, author, comment, createdAtMs, ...origin, changes };
  const removed = current.removal && { removedRelease: current.removal.release };
  const last = lastRolloutAfter(current, { ...record, ...(rollbackOf === undefined ? {} : { rollbackOf }) });
  const unfinished = last?.release === current.lastRelease &&
    last.outcome !== 'completed' && { unfinishedBefore: last };
  return {
    ...record,
    ...removed,
    ...unfinished,
    file: null,
    ...(revertOf === undefined ? {} : { revertOf }),
    ...(alsoReverts === undefined ? {} : { alsoReverts }),
    ...(rollbackOf === undefined ? {} : { rollbackOf }),
    ...(narrowsFlags && { narrowsFlags }),
    ...(isTest === true && { isTest, isGradual: true }),
    documents,
    schemas,
  };
}

/**
 * Returns the outcome of the last rollout after this release. Only an emergency is released during a rollout, and it aborts that rollout in
 * the same write.
 */
function lastRolloutAfter(
  { lastRollout, rollout }: CurrentRelease,
  { comment, createdAtMs, rollbackOf }: Pick<ReleaseRecord, 'comment' | 'createdAtMs' | 'rollbackOf'>,
): CurrentRelease['lastRollout'] {
  const reason = `emergency ${rollbackOf === undefined ? 'release' : 'rollback'}: ${comment}`;
  return rollout ? abortRollout(rollout.state, reason, createdAtMs).outcome : lastRollout;
}

function nextCurrentRelease(
  rollout: RolloutState | undefined,
  current: CurrentRelease,
  record: ReleaseRecord,
  draft: Draft,
  encoded: EncodedContent,
): CurrentRelease {
  const ref: ReleaseRef = { release: record.release, record: encoded.ref };
  const inline = inlineContents([encoded, ...draft.contents]);
  const { stable } = current;
  if (record.isTest === true) return { ...current, lastRelease: record.release };
  const shared = { lastRelease: record.release, lastRollout: lastRolloutAfter(current, record), inline };
  if (rollout === undefined) return { ...shared, stable: ref, rollout: undefined };
  const times = { startedAtMs: record.createdAtMs, stageStartedAtMs: record.createdAtMs };
  const state = { ...rollout, ...times, ...(isUnwatched(record, rollout) && { isUnwatched: true }) };
  return { ...shared, stable, rollout: { candidate: ref, state } };
}
