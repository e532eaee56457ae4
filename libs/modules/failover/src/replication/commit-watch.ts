import type { Condition, Inspection, Waiting } from '../database/lifecycle.js';
import { furthest } from '../database/position.js';
import type { PrimaryTrouble } from '../decision/decide-stop.js';
import { countSurvivingStandbys } from '../decision/rehearsal.js';
import type { ReplicaContext } from './replica-context.js';

/**
 * After these multiples of the inspection timeout, a stalled primary is replaced. Standbys that are dead or stalled themselves also block commits, and
 * that shows in their reports only after one timeout, so the primary waits longer before it concludes that the fault is its own.
 */
const REPLACE_AFTER = { storage: 1, standbys: 1.5 };
/** The status shows a stall after this part of the inspection timeout. */
const REPORT_AFTER = 0.5;

const CAUSES = {
  storage: "the primary's disk does not finish a write",
  standbys: 'too few standbys receive what the primary writes',
};

/** Judges a primary by whether its commits complete. A server with a hung disk still answers queries from memory. */
export class CommitWatch {
  readonly #context: ReplicaContext;
  /** Everything that an operator should hear of, including missing standbys that only some clients wait for, as with Redis's `WAIT`. */
  readonly #stalls = new Stalls();
  /** Only what keeps the database from answering writes. Replacing a primary that still answers them would lose those writes. */
  readonly #blocks = new Stalls();
  /** Since when the group has shown enough standbys to commit without this primary. */
  #standbysSeenAtMs: number | undefined;
  /** When each standby was last seen to hang. */
  readonly #slowAtMs = new Map<string, number>();

  constructor(context: ReplicaContext) {
    this.#context = context;
  }

  /** Records one inspection of the primary. `condition` is the primary's latest condition. */
  note({ waiting }: Inspection, condition: Condition | undefined): void {
    const { lifecycle, nowMs, recorded } = this.#context;
    // Commits that are held for a rival do not wait because of any fault of this primary or its standbys.
    const isHeld = recorded?.rival !== undefined;
    const standbys = isHeld ? undefined : (waiting?.standbys ?? this.#offsetWhileTooFew(condition));
    const doCommitsWait =
      waiting === undefined ? lifecycle.commitsRequireStandbys === true : waiting.standbys !== undefined;
    this.#stalls.note({ ...waiting, standbys }, nowMs);
    this.#blocks.note({ ...waiting, standbys: doCommitsWait ? standbys : undefined }, nowMs);
    this.#standbysSeenAtMs = this.#seesStandbys ? (this.#standbysSeenAtMs ?? nowMs) : undefined;
  }

  /** Call this method after each change of the group. */
  noteStandbys(): void {
    const { inspectTimeoutMs, nowMs, view } = this.#context;
    for (const { id, replication } of view.state.candidates)
      if (replication?.isSlow === true) this.#slowAtMs.set(id, nowMs);
    // Shared storage does not return to all servers at the same moment, so a standby counts as slow for a while longer.
    for (const [id, atMs] of this.#slowAtMs) if (nowMs - atMs > inspectTimeoutMs) this.#slowAtMs.delete(id);
  }

  mustStop(trouble: PrimaryTrouble): boolean {
    this.noteStandbys();
    return this.#context.decideStop(trouble, [...this.#slowAtMs.keys()]).kind === 'stop';
  }

  get #seesStandbys(): boolean {
    const { isStale, state } = this.#context.view;
    if (isStale || state.record === 'damaged') return false;
    return countSurvivingStandbys(state, state.record) >= (state.record.replication?.synchronousCount ?? 0);
  }

  /** While the database counts too few standbys, no write is replicated synchronously. The standbys' own reports then show whether they are catching up. */
  #offsetWhileTooFew(condition: Condition | undefined): bigint | undefined {
    const { recorded, view } = this.#context;
    if ((condition?.acknowledgingCount ?? Infinity) >= (recorded?.synchronousCount ?? 0)) return undefined;
    const positions = view.state.candidates.map(({ replication }) =>
      replication?.role === 'standby' && replication.acknowledges ? replication.position : undefined,
    );
    return BigInt(furthest(positions)?.offset ?? 0);
  }

  /** How long commits have waited for standbys without any progress. */
  get withoutStandbysMs(): number {
    return this.#stalls.durationMs('standbys');
  }

  /** Why commits are blocked, if they have been for long enough to tell an operator. */
  get stall(): string | undefined {
    const answersAlone = this.#context.lifecycle.lossMsMax !== undefined;
    return this.#stalledFor(answersAlone ? this.#blocks : this.#stalls, {
      storage: REPORT_AFTER,
      standbys: REPORT_AFTER,
    });
  }

  /** Why the primary cannot commit, once that has lasted long enough to consider a successor. */
  get blockage(): string | undefined {
    const { inspectTimeoutMs, nowMs, replication } = this.#context;
    const continuesAlone = replication.continueAloneAfterMs !== undefined;
    // After an outage of their own, standbys may reach the ensemble before their databases have connected again.
    const mayReconnect = nowMs - (this.#standbysSeenAtMs ?? nowMs) < inspectTimeoutMs;
    const waitsForStandbys = continuesAlone || mayReconnect;
    return this.#stalledFor(this.#blocks, waitsForStandbys ? { ...REPLACE_AFTER, standbys: Infinity } : REPLACE_AFTER);
  }

  #stalledFor(stalls: Stalls, timeouts: typeof REPLACE_AFTER): string | undefined {
    const resource = (['storage', 'standbys'] as const).find(
      (each) => stalls.durationMs(each) >= timeouts[each] * this.#context.inspectTimeoutMs,
    );
    return resource && CAUSES[resource];
  }
}

/** `upstream` is set while a standby waits for data that its primary has. */
type Waits = Waiting & { readonly upstream?: bigint };

const RESOURCES: readonly (keyof Waits)[] = ['storage', 'standbys', 'replay', 'upstream'];

/** Measures how long a database has waited for each resource without any progress. A slow resource advances its offset, and so never stalls. */
export class Stalls {
  readonly #waits = new Map<keyof Waits, { readonly offset: bigint; readonly sinceMs: number }>();
  #inspectedAtMs = 0;

  /** Records the result of one inspection. */
  note(waiting: Waits | undefined, nowMs: number): void {
    this.#inspectedAtMs = nowMs;
    for (const resource of RESOURCES) {
      const offset = waiting?.[resource];
      const known = this.#waits.get(resource);
      if (offset === undefined) this.#waits.delete(resource);
      else if (known === undefined || offset > known.offset) this.#waits.set(resource, { offset, sinceMs: nowMs });
    }
  }

  /** The duration of the stall as of the last inspection, or 0 if there is none. */
  durationMs(resource: keyof Waits): number {
    return this.#inspectedAtMs - (this.#waits.get(resource)?.sinceMs ?? this.#inspectedAtMs);
  }
}

/** Why a standby makes no progress. */
export function whyStalled(stalls: Stalls, timeoutMs: number): string | undefined {
  if (stalls.durationMs('storage') >= timeoutMs) return 'its disk does not finish a write';
  return stalls.durationMs('replay') >= timeoutMs ? 'its replay is stuck; restart its database' : undefined;
}
