import {
  type Ack,
  type CountQuestion,
  countQuestionsOf,
  decodeAck,
  encodeAck,
  type InstanceIdentity,
  type PreflightRequest,
  type ReleaseNumbers,
  type Soak,
  soakOf,
  trialKey,
  trialsOf,
} from '@corral/live-config/internal';
import { nodeName } from '@corral/model';
import { compareAndSet } from '@corral/recipes/internal';
import { pauseUnlessAborted } from '@corral/timing';
import type { ApplicationWatch } from './application-watch.js';
import { HOLDER, type HostingParts } from './end-record.js';
import type { Leaseholder } from './subscriber-leases.js';

/** A poll may be answered with a candidate a moment before the watch of the application shows its rollout. */
const WATCH_LAG_MS = 2000;
/** A poll is answered early at most this often, so that a poller that never acknowledges does not spin. */
const RESEND_EVERY_MS = 10_000;
const RETRY_MS = 1000;
const TRIES_MAX = 8;

/** The subscriber whose record is held. */
export type Tenant = InstanceIdentity & Leaseholder;

/** The questions for a subscriber that confirms soak times and answers preflights itself. */
export interface Questions {
  readonly soaks: readonly Soak[];
  readonly counts: readonly CountQuestion[];
  readonly preflight: PreflightRequest | undefined;
}

/**
 * The state of one subscriber at a platform that it has connected to. It tracks which releases the subscriber was given, and what it is
 * asked.
 */
export class HeldRecord {
  tenant: Tenant;
  readonly session: bigint;
  /** The lease that the subscriber's connections at this platform renew. */
  lease: string | undefined;
  /** The value of `Hosting.claim` after the subscriber's last connection at this platform. */
  claim: string | undefined;
  /** Whether a connection has claimed the record, by writing it or by finding it up to date. */
  isClaimed = false;
  /** One promise for each connection that is claiming the record now. It resolves when the claim has succeeded or failed. */
  #claims: Set<Promise<void>> | undefined;
  /** Whether the subscriber's last connection was a stream. */
  isStreaming = false;
  /** Whether the subscriber's last connection was a stream that stands in for its process while it is open. */
  isVouchedForByStream = false;
  /** Whether the subscriber could connect to another platform without changing its record. */
  canMoveUnnoticed = false;
  readonly #parts: HostingParts;
  readonly #watch: ApplicationWatch;
  readonly #lost = new AbortController();
  #connections = 0;
  #connectedUntilMs = -Infinity;
  #sentAtMs = -Infinity;
  #trials: readonly string[] = [];
  #givenBeforeDisconnect: ReleaseNumbers | undefined;
  /** Whether this platform answers the roll calls of rollouts for the subscriber, as it does for one that does not confirm by itself. */
  #answersForIt = false;
  #answered = '';
  #listeners: Set<(questions: Questions) => void> | undefined;
  /** The functions that end the open polls. The set exists once the subscriber has polled in a way that can be ended early. */
  #polls: Set<() => void> | undefined;
  #ending: Promise<unknown> | undefined;

  constructor(parts: HostingParts, tenant: Tenant, session: bigint, watch: ApplicationWatch) {
    this.#parts = parts;
    this.tenant = tenant;
    this.session = session;
    this.#watch = watch;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  get isClaiming(): boolean {
    return this.#claims !== undefined;
  }

  /** Notes that a connection is claiming the record, until the returned function is called. */
  beginClaim(): () => void {
    let finish = (): void => undefined;
    const claim = new Promise<void>((resolve) => (finish = resolve));
    const claims = (this.#claims ??= new Set()).add(claim);
    return () => {
      claims.delete(claim);
      if (claims.size === 0) this.#claims = undefined;
      finish();
    };
  }

  /** Resolves when the claims that are under way now have succeeded or failed. */
  async awaitClaims(): Promise<void> {
    await Promise.all([...(this.#claims ?? [])]);
  }

  get connections(): number {
    return this.#connections;
  }

  get isConnected(): boolean {
    return this.#connections > 0;
  }

  /** The rollouts whose release the subscriber has been given at this platform. */
  get trials(): readonly string[] {
    return this.#trials;
  }

  /** The releases that the subscriber was last given at this platform. */
  get given(): ReleaseNumbers | undefined {
    return this.isConnected ? this.#watch.releasesFor(this.tenant) : this.#givenBeforeDisconnect;
  }

  /** Resolves when no deletion of the record is under way. A claim must wait for that, because it would not see the deletion. */
  get settled(): Promise<unknown> | undefined {
    return this.#ending;
  }

  connected(): void {
    this.#connections += 1;
  }

  disconnected(): void {
    this.#givenBeforeDisconnect = this.given;
    this.#connections -= 1;
    this.#connectedUntilMs = this.#parts.clock.nowMs();
  }

  /** Notes that a connection has claimed the record. */
  claimed(tenant: Tenant, { details, hosting }: Ack): void {
    this.tenant = tenant;
    this.isClaimed = true;
    if (hosting?.claim !== this.claim) this.#answered = '';
    this.lease = hosting?.lease;
    this.claim = hosting?.claim;
    this.#answersForIt = details === undefined;
    this.refreshQuestions(true);
  }

  /** Returns whether a poll may be answered early, which is true at most once in `RESEND_EVERY_MS`. */
  takeResend(): boolean {
    const nowMs = this.#parts.clock.nowMs();
    if (nowMs - this.#sentAtMs < RESEND_EVERY_MS) return false;
    this.#sentAtMs = nowMs;
    return true;
  }

  /** Returns a function that removes the listener. */
  onQuestions(listener: (questions: Questions) => void): () => void {
    (this.#listeners ??= new Set()).add(listener);
    this.refreshQuestions();
    return () => this.#listeners?.delete(listener);
  }

  /** Calls the listener when a poll or a stream must end, so that the subscriber proves with its next one that it is alive. Returns a function that removes it. */
  onRollCall(listener: () => void): () => void {
    (this.#polls ??= new Set()).add(listener);
    return () => this.#polls?.delete(listener);
  }

  /**
   * Passes the current questions to the listeners, and answers roll calls. Call it when the rollouts or the preflight of the application
   * may have changed, or when the subscriber has just connected.
   */
  refreshQuestions(hasArrived = false): void {
    const { current, preflight } = this.#watch;
    const trials = trialsOf(current, this.tenant);
    const isReached = this.isConnected || this.#parts.clock.nowMs() - this.#connectedUntilMs < WATCH_LAG_MS;
    if (isReached) this.#trials = trials.map(trialKey);
    for (const listener of this.#listeners ?? [])
      listener({ soaks: trials.map(soakOf), counts: countQuestionsOf(current, this.tenant), preflight });
    const called = trials.filter(({ state }) => state.rollCall !== undefined);
    if (called.length === 0 || !this.isConnected || !this.#answersForIt) return;
    const answers = Object.fromEntries(called.map((trial) => [trialKey(trial), trial.state.rollCall!]));
    if (JSON.stringify(answers) === this.#answered) return;
    // An open poll is no sign of life, because it stays open when its host vanishes. Polls are therefore ended, so that the next one
    // answers, and so are the streams of subscribers that send heartbeats. Other streams cannot give a better sign than being open.
    if (hasArrived || this.isVouchedForByStream || this.#polls === undefined) void this.#answer(answers);
    else for (const endPoll of [...this.#polls]) endPoll();
  }

  /** Notes that the record is being deleted, so that a claim can wait for that. */
  leaving(deletion: Promise<void>): void {
    const settled: Promise<void> = deletion.finally(() => {
      if (this.#ending === settled) this.#ending = undefined;
    });
    this.#ending = settled;
  }

  release(): void {
    this.#lost.abort();
  }

  async #answer(answers: Readonly<Record<string, number>>): Promise<void> {
    const { client, clock } = this.#parts;
    const [{ path }, claim, text] = [this.tenant, this.claim, JSON.stringify(answers)];
    this.#answered = text;
    const write = async (): Promise<void> => {
      const znode = await client.getOrUndefined(path);
      const known = znode && decodeAck(nodeName(path), znode.data);
      const hosting = known?.hosting;
      // If the subscriber has moved to another platform, this connection is dead although it is still open, and must not answer.
      if (hosting === undefined || hosting.claim !== claim || hosting.holder !== HOLDER)
        return void (this.#answered = '');
      await client.set(path, encodeAck({ ...known!, hosting: { ...hosting, answers } }), {
        version: znode!.stat.version,
      });
    };
    try {
      await compareAndSet(write, { triesMax: TRIES_MAX });
    } catch {
      await pauseUnlessAborted(clock, RETRY_MS, this.lost);
      this.#answered = '';
      if (!this.lost.aborted) this.refreshQuestions();
    }
  }
}
