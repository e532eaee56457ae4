import type { Client } from '@corral/client';
import { IntegrityError, KeyMissingError, LiveConfigError } from '@corral/live-config';
import {
  decodeContent,
  encodeLargeContent,
  encodeRecordZnode,
  isRace,
  limits,
  type ReleaseNumbers,
  splitRecordZnode,
} from '@corral/live-config/internal';
import { onceForEach } from '@corral/serving';
import type { Logger } from 'pino';
import type { ScopeKeys } from '../../keys/scope-keys.js';
import type { Ensemble } from '../../platform.js';
import { advanceIndexes, indexesFrom, type KeyIndexes, rewindIndexes } from './key-indexes.js';
import {
  type DatedRelease,
  indexOfMoment,
  isAt,
  type Moment,
  releasesOf,
  type ReleaseTimeline,
  zxidOfMoment,
  zxidsOf,
} from './release-timeline.js';

/** This many states cover the stable release and the candidates of the application and of its defaults. */
const RECENT_MAX = 4;
/** Replaying a release costs 1, plus 1 for every `COST_BYTES` of its documents. */
const COST_BYTES = 256 * 1024;
const CHECKPOINT_COST = 32;
/** A longer replay would delay a read too much, and would soon reach releases that are no longer retained. */
const REPLAY_COST_MAX = 160;
/** A platform that follows a scope may skip this many releases, so they are replayed however large they are. */
const BURST_MAX = 16;

/** The keys of a scope at one moment, with their indexes. */
export interface KeysState {
  readonly moment: Moment;
  readonly keys: ScopeKeys;
  readonly indexes: KeyIndexes;
  /** Replaying the releases since the last checkpoint would cost this much. */
  readonly unsavedCost: number;
}

/** A replay begins with `base`, and goes through `moments`, the oldest first. */
interface Replay {
  readonly base: KeysState;
  readonly moments: readonly Moment[];
}

function costOf(moment: Moment): number {
  const documents = releasesOf(moment).flatMap(({ record }) => record.documents);
  return 1 + documents.reduce((sum, { content }) => sum + content.sizeBytes, 0) / COST_BYTES;
}

/**
 * Finds the release in which each key of a scope last changed, by comparing each release with the one before it. That covers every kind of
 * writer, including rollbacks and direct clients.
 *
 * A platform that follows a scope stores a checkpoint now and then, so that another need not replay more than a few releases. If no
 * checkpoint is within reach, no client has been watching, so the history starts anew and every key gets the same index.
 */
export class KeyHistory {
  /** The newest moment comes first. */
  #recent: KeysState[] = [];
  #queue: Promise<unknown> = Promise.resolve();
  readonly #masked = onceForEach((_state: KeysState): { state?: KeysState } => ({}));

  constructor(
    private readonly timeline: ReleaseTimeline,
    private readonly ensemble: Ensemble,
    private readonly log: Logger,
  ) {}

  /** Loads run in turn, so all readers of a release share its state. @throws NotFoundError | KeyMissingError | IntegrityError */
  load(revision: ReleaseNumbers, masksSecrets: boolean): Promise<KeysState> {
    const numbers = this.timeline.numbersOf(revision);
    const deadline = this.ensemble.deadline();
    const loading = this.#queue.then(async () => {
      // Without this check, each load in the queue would wait for an unreachable ensemble in turn.
      const known = this.#known();
      const isKnown = this.#recent.some(({ moment }) =>
        releasesOf(moment).every(({ record }, at) => record.release === numbers[at]),
      );
      if (!isKnown) deadline.throwIfAborted();
      const moment = await this.timeline.momentOf(numbers, known);
      return masksSecrets ? this.#maskedAt(moment) : this.#stateAt(moment);
    });
    this.#queue = loading.catch(() => undefined);
    return loading;
  }

  close(): void {
    this.#recent = [];
  }

  /**
   * Returns the releases that need not be read again. Release 0 counts only in the newest moment, because it may stand for a later removal.
   */
  #known(): DatedRelease[] {
    return this.#recent.flatMap(({ moment }, at) =>
      releasesOf(moment).filter(({ record }) => at === 0 || record.release > 0),
    );
  }

  #recentAt(moment: Moment): KeysState | undefined {
    return this.#recent.find((state) => isAt(state.moment, zxidsOf(moment)));
  }

  /** Viewers get the indexes that readers get, unless this platform cannot decrypt the release. */
  async #maskedAt(moment: Moment): Promise<KeysState> {
    try {
      const clear = await this.#stateAt(moment);
      const cache = this.#masked(clear);
      return (cache.state ??= { ...clear, keys: await this.timeline.keysAt(moment, true) });
    } catch (error) {
      if (!(error instanceof KeyMissingError)) throw error;
      const keys = await this.timeline.keysAt(moment, true);
      return { moment, keys, indexes: indexesFrom(indexOfMoment(moment)), unsavedCost: 0 };
    }
  }

  async #stateAt(moment: Moment): Promise<KeysState> {
    const recent = this.#recentAt(moment);
    if (recent !== undefined) return recent;
    // A release that cannot be read fails here, so that it is not taken for a gap in the history.
    const keys = await this.timeline.keysAt(moment);
    const state =
      (await this.#unlessUnreadable(this.#continue(moment, keys))) ??
      (await this.#unlessUnreadable(this.#restart(moment, keys))) ??
      this.#startAt(moment, keys);
    const states = [state, ...this.#recent.slice(0, RECENT_MAX - 1)];
    this.#recent = states.sort((a, b) => zxidOfMoment(b.moment) - zxidOfMoment(a.moment));
    return state;
  }

  #startAt(moment: Moment, keys: ScopeKeys): KeysState {
    return { moment, keys, indexes: indexesFrom(indexOfMoment(moment)), unsavedCost: CHECKPOINT_COST };
  }

  /** Returns `undefined` if an earlier release cannot be read, because it was collected, is damaged, or needs a key that is gone. */
  async #unlessUnreadable<T>(reading: Promise<T>): Promise<T | undefined> {
    try {
      return await reading;
    } catch (error) {
      if (error instanceof LiveConfigError) return undefined;
      throw error;
    }
  }

  /** Continues from a recent state or from the checkpoint. It returns `undefined` if neither is within reach. */
  async #continue(head: Moment, keys: ScopeKeys): Promise<KeysState | undefined> {
    if (zxidOfMoment(head) === 0) return this.#startAt(head, keys);
    const previous = this.#recent.length > 0 ? await this.timeline.before(head, this.#known()) : undefined;
    const base = previous && this.#recentAt(previous);
    if (base !== undefined) return this.#replay({ base, moments: [head] }, keys);
    const { checkpoint } = await this.#readCheckpoint(head);
    if (checkpoint === undefined) return undefined;
    if (Math.max(...checkpoint.zxids) >= zxidOfMoment(head))
      return { moment: head, keys, indexes: rewindIndexes(checkpoint.indexes, indexOfMoment(head)), unsavedCost: 0 };
    const replay = await this.#findReplay(head, checkpoint);
    return replay && this.#replay(replay, keys);
  }

  async #findReplay(head: Moment, { indexes, zxids }: Checkpoint): Promise<Replay | undefined> {
    const moments: Moment[] = [];
    for (
      let [moment, cost] = [head, 0];
      cost <= REPLAY_COST_MAX || moments.length < BURST_MAX;
      cost += costOf(moment)
    ) {
      const recent = this.#recentAt(moment);
      if (recent !== undefined) return { base: recent, moments };
      if (isAt(moment, zxids))
        return { base: { moment, keys: await this.timeline.keysAt(moment), indexes, unsavedCost: 0 }, moments };
      if (zxidOfMoment(moment) < Math.max(...zxids)) return undefined;
      const previous = await this.timeline.before(moment, this.#known());
      if (previous === undefined) return { base: this.#startAt(moment, await this.timeline.keysAt(moment)), moments };
      moments.unshift(moment);
      moment = previous;
    }
    return undefined;
  }

  /** Starts the history anew, at a moment that stays part of it however the running rollouts end. */
  async #restart(head: Moment, keys: ScopeKeys): Promise<KeysState | undefined> {
    const [stored, settledBefore] = await Promise.all([this.#readCheckpoint(head), this.timeline.settledBefore()]);
    // Another platform may have started anew a moment ago.
    const continued = stored.checkpoint && (await this.#unlessUnreadable(this.#continue(head, keys)));
    if (continued !== undefined) return continued;
    const moments: Moment[] = [];
    let moment = head;
    while (zxidOfMoment(moment) >= settledBefore && moments.length < CHECKPOINT_COST) {
      const previous = await this.timeline.before(moment, this.#known());
      if (previous === undefined) break;
      moments.unshift(moment);
      moment = previous;
    }
    const base = {
      ...this.#startAt(moment, moment === head ? keys : await this.timeline.keysAt(moment)),
      unsavedCost: 0,
    };
    const isFirst = await this.#write(base, stored).catch((err: unknown) => this.#logFailure(err) ?? true);
    return (isFirst ? undefined : await this.#continue(head, keys)) ?? this.#replay({ base, moments }, keys);
  }

  /** `keys` are those of the last moment. */
  async #replay({ base, moments }: Replay, keys: ScopeKeys): Promise<KeysState> {
    let state = base;
    for (const moment of moments) {
      const isLast = moment === moments.at(-1);
      const after = isLast ? keys : await this.timeline.keysAt(moment);
      const change = { before: state.keys, after };
      const indexes = advanceIndexes(state.indexes, change, indexOfMoment(moment), this.timeline.baseLength);
      // The state before the last is saved, because the last may be a candidate that is taken back.
      const saves = isLast && state.unsavedCost >= CHECKPOINT_COST;
      if (saves) this.#save(state).catch((err: unknown) => this.#logFailure(err));
      state = { moment, keys: after, indexes, unsavedCost: (saves ? 0 : state.unsavedCost) + costOf(moment) };
    }
    return state;
  }

  async #save(state: KeysState): Promise<void> {
    const stored = await this.#readCheckpoint(state.moment);
    const { indexes, zxids = [] } = stored.checkpoint ?? {};
    // Another platform has started anew, so the next load must follow it.
    if (indexes !== undefined && indexes.start > state.indexes.start) return this.close();
    const zxid = zxidOfMoment(state.moment);
    if (zxid > Math.max(0, ...zxids) && zxid < (await this.timeline.settledBefore())) await this.#write(state, stored);
  }

  #readCheckpoint(moment: Moment): Promise<StoredCheckpoint> {
    return readCheckpoint(this.ensemble.client, this.timeline.checkpointPathOf(moment), this.ensemble.deadline());
  }

  #write({ indexes, moment }: KeysState, { version }: StoredCheckpoint): Promise<boolean> {
    const { ensemble, timeline } = this;
    const checkpoint = { zxids: zxidsOf(moment), indexes };
    return writeCheckpoint(
      ensemble.client,
      timeline.checkpointPathOf(moment),
      { checkpoint, version },
      ensemble.deadline(),
    );
  }

  /** Keys can be read without a checkpoint, so a failure to write one fails no request. */
  #logFailure(err: unknown): undefined {
    this.log.warn({ err }, 'failed to store the indexes of keys; they may move without a change');
  }
}

/** The indexes of a scope's keys, as of the releases that the transactions `zxids` made. */
interface Checkpoint {
  readonly zxids: readonly number[];
  readonly indexes: KeyIndexes;
}

/** The checkpoint is absent if its znode is missing or damaged, and the version only if it is missing. */
interface StoredCheckpoint {
  readonly checkpoint: Checkpoint | undefined;
  readonly version: number | undefined;
}

interface CheckpointJson {
  readonly zxids: readonly number[];
  readonly start: string;
  readonly changed: readonly (readonly [name: string, create: string, modify: string])[];
  readonly deleted: readonly (readonly [name: string, index: string])[];
}

async function readCheckpoint(client: Client, path: string, signal: AbortSignal): Promise<StoredCheckpoint> {
  const znode = await client.getOrUndefined(path, { signal });
  try {
    return { checkpoint: znode && decode(znode.data, path), version: znode?.stat.version };
  } catch (error) {
    if (error instanceof IntegrityError) return { checkpoint: undefined, version: znode?.stat.version };
    throw error;
  }
}

/** Replaces the checkpoint that was read with `version`. It returns false if another platform has written one since. */
async function writeCheckpoint(
  client: Client,
  path: string,
  { checkpoint, version }: StoredCheckpoint & { readonly checkpoint: Checkpoint },
  signal: AbortSignal,
): Promise<boolean> {
  const data = await encode(checkpoint);
  if (data.length > limits.znodeBytesMax) throw new RangeError(`the indexes of ${path} do not fit into one znode`);
  try {
    await (version === undefined ? client.create(path, data, { signal }) : client.set(path, data, { version, signal }));
    return true;
  } catch (error) {
    if (isRace(error)) return false;
    throw error;
  }
}

async function encode({ indexes: { changed, deleted, start }, zxids }: Checkpoint): Promise<Buffer> {
  const json: CheckpointJson = {
    zxids,
    start: String(start),
    changed: [...changed].map(([name, { create, modify }]) => [name, String(create), String(modify)]),
    deleted: [...deleted].map(([name, index]) => [name, String(index)]),
  };
  return encodeRecordZnode(await encodeLargeContent(JSON.stringify(json)));
}

function decode(data: Buffer, path: string): Checkpoint {
  const { bytes, record } = splitRecordZnode(data, path);
  const { changed, deleted, start, zxids } = JSON.parse(decodeContent(record, bytes, path)) as CheckpointJson;
  const indexes = {
    start: BigInt(start),
    changed: new Map(
      changed.map(([name, create, modify]) => [name, { create: BigInt(create), modify: BigInt(modify) }]),
    ),
    deleted: new Map(deleted.map(([name, index]) => [name, BigInt(index)])),
  };
  return { zxids, indexes };
}
