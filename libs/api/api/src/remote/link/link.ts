/**
 * The process's side of the link: one long poll that renews its instances, carries its reports, and brings the news of all that it follows.
 * Each message has the whole state, so a lost answer or another platform needs no recovery, only the next message.
 *
 * The invariant is that one exchange counts at a time. A message that only waits may be replaced, and its answer is then ignored. An urgent
 * one is never replaced, so that two acknowledgements cannot overtake each other at two platforms.
 *
 * `link-parts.ts` has the state of each lease and watch, and `LinkTiming` the timeouts. Nothing here grants or extends a lock.
 */
import { uuidFrom } from '@corral/client/internal';
import { PlatformUnreachableError } from '@corral/platform-client';
import { backoffMs, isSameJson, jitteredMs } from '@corral/primitives';
import { onAbort } from '@corral/timing';
import { setMaxListeners } from 'node:events';
import { LINK, LINK_WAIT_MS, type LinkAnswer, type LinkMessageDto } from '../../contract/processes/link.js';
import type { Connection } from '../connection.js';
import { routesOf } from '../routes.js';
import { type Follower, FollowPart, type LeaseHolder, LeasePart, type LinkPart, type SentPart } from './link-parts.js';

/** After a release, the next message waits this long for the acknowledgement, because replacing a message takes a second connection. */
const APPLY_MS = 50;
/** After a burst of this many exchanges, they are spaced, so that constant news cannot keep a process or a platform busy. */
const BURST = { count: 50, gapMs: 50 };
/** A message that replaces another inherits its deadline, but has at least this much time beyond its wait. */
const ANSWER_MS_MIN = 1000;

const KEEP_ALIVE_MS = 3_600_000;

const links = new WeakMap<Connection, Link>();

export class Link {
  readonly #connection: Connection;
  readonly #process: string;
  readonly #parts = new Set<LinkPart>();
  readonly #timing = new LinkTiming();
  /** This aborts the requests when the last part has ended. It is absent while there is no part. */
  #running: AbortController | undefined;
  /** The link's own requests and timers let the process exit. One timer keeps it alive while any of these parts lasts. */
  readonly #foreground = new Set<LinkPart>();
  #letExit: (() => void) | undefined;
  #sequence = 0;
  #keyCount = 0;
  /** The last message without its process and sequence number, and the JSON of that. */
  #rest = { fields: {}, text: '' };
  /** Whether something has changed since the last message. */
  #hasNews = false;
  #wake: (() => void) | undefined;
  /** These callers of `flush` wait for an exchange that has yet to begin. */
  #flushes: (() => void)[] = [];

  static of(connection: Connection): Link {
    if (!links.has(connection)) links.set(connection, new Link(connection));
    return links.get(connection)!;
  }

  private constructor(connection: Connection) {
    this.#connection = connection;
    this.#process = uuidFrom(connection.random);
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Renews a lease until the signal aborts. */
  renew(holder: LeaseHolder, signal: AbortSignal): void {
    const part = new LeasePart(this.#connection, this.#changed, holder);
    this.#add(part, signal);
    if (part.intervalMs < LINK_WAIT_MS) this.#changed();
  }

  /** Follows a watch until the signal aborts. */
  follow(follower: Follower, signal: AbortSignal): Pick<FollowPart, 'isReporting' | 'report'> {
    const part = new FollowPart(this.#connection, this.#changed, String(++this.#keyCount), follower);
    this.#add(part, signal, follower.isBackground);
    onAbort(signal, this.#changed);
    this.#changed();
    return part;
  }

  /** Resolves when an exchange with the present state has ended, even if it has failed. */
  async flush(): Promise<void> {
    if (!this.isRunning) return;
    this.#changed();
    await new Promise<void>((resolve) => this.#flushes.push(resolve));
  }

  #add(part: LinkPart, signal: AbortSignal, isBackground = false): void {
    if (signal.aborted) return;
    this.#parts.add(part);
    if (!isBackground && this.#foreground.add(part).size === 1)
      this.#letExit = this.#connection.clock.every(KEEP_ALIVE_MS, () => undefined);
    onAbort(signal, () => {
      if (this.#foreground.delete(part) && this.#foreground.size === 0) this.#letExit?.();
      part.endPause();
      this.#parts.delete(part);
      if (this.#parts.size > 0) return;
      this.#running?.abort();
      this.#running = undefined;
      this.#connection.reachability.noteDoubt();
      this.#changed();
      for (const resolve of this.#flushes.splice(0)) resolve();
    });
    if (this.#running === undefined) void this.#run((this.#running = new AbortController()).signal);
  }

  readonly #changed = (): void => {
    this.#hasNews = true;
    this.#wake?.();
  };

  async #run(signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#connection;
    const sleep = (ms: number): Promise<void> => clock.background.sleep(ms, signal).catch(() => undefined);
    // Each replaced message listens to the signal until its platform answers.
    setMaxListeners(0, signal);
    let inheritedDeadlineMs: number | undefined;
    for (let spentUntilMs = -Infinity; ;) {
      spentUntilMs = Math.max(spentUntilMs, clock.nowMs() - BURST.count * BURST.gapMs) + BURST.gapMs;
      // The readers react to the last answer in this turn, so their reports join the next message.
      await (spentUntilMs > clock.nowMs() ? sleep(BURST.gapMs) : clock.nextTurn());
      if (signal.aborted) return;
      const intervalMs = Math.min(LINK_WAIT_MS, ...[...this.#parts].map((part) => part.intervalMs));
      try {
        inheritedDeadlineMs = await this.#exchange(intervalMs, inheritedDeadlineMs, signal);
      } catch (error) {
        if (signal.aborted) return;
        inheritedDeadlineMs = undefined;
        for (const part of [...this.#parts]) part.fail(error as Error);
        await sleep(this.#timing.noteFailure(error as Error, intervalMs, random()));
      }
    }
  }

  /** Sends one message. If that is to be replaced, it resolves with its deadline, so that reports cannot hide a platform that hangs. */
  async #exchange(
    intervalMs: number,
    inheritedMs: number | undefined,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const { clock } = this.#connection;
    const sent = new Map([...this.#parts].map((part) => [part, part.send()]));
    const parts = [...sent.values()].filter((part) => part !== undefined);
    const flushes = this.#flushes.splice(0);
    const isAwaited = inheritedMs !== undefined || flushes.length > 0 || this.#timing.isFailing;
    const acknowledges = parts.some((part) => part.isUrgent === true);
    const isUrgent = isAwaited || acknowledges;
    const { timeoutMs: usualMs, waitMs } = this.#timing.limits(intervalMs, isUrgent);
    const leftMs = Math.max(waitMs + ANSWER_MS_MIN, Math.ceil((inheritedMs ?? Infinity) - clock.nowMs()));
    const timeoutMs = Math.min(usualMs, leftMs);
    const sentAtMs = clock.nowMs();
    const { bodyText, message } = this.#messageOf(parts, waitMs, isUrgent);
    const isWanted = (): boolean => message.sequence === this.#sequence;
    // An acknowledgement is hung up on at its timeout, because a platform that wakes up must not store it over a newer one.
    const onLateAnswer = acknowledges ? undefined : (): void => this.#timing.noteLateAnswer();
    let dueAtMs = Infinity;
    const cancelTimer = clock.background.after(waitMs + LATE_MS, () => (dueAtMs = clock.nowMs()));
    const answer = await new Promise<LinkAnswer | void>((resolve, reject) => {
      this.#hasNews = false;
      this.#wake = isUrgent ? undefined : resolve;
      routesOf(this.#connection, LINK)
        .exchange(message, { bodyText, signal, timeoutMs, isWanted, onLateAnswer, isBackground: true })
        .then(resolve, reject);
    }).finally(() => {
      cancelTimer();
      flushes.forEach((resolve) => resolve());
    });
    if (answer === undefined) return sentAtMs + timeoutMs;
    this.#connection.reachability.noteAnswer(!answer.isCurrent);
    this.#timing.noteAnswer(answer.isCurrent, answer.stale.length > answer.errors.length, clock.nowMs() - dueAtMs);
    for (const [part, each] of sent) if (this.#parts.has(part)) each?.receive(answer);
    if (answer.events.some(({ kind }) => kind === 'config')) await this.#awaitNews(APPLY_MS);
    return undefined;
  }

  /** The process and the sequence number come first, because a platform recognizes a repeated message by the bytes after them. */
  #messageOf(
    parts: readonly SentPart[],
    waitMs: number,
    isUrgent: boolean,
  ): { readonly bodyText: string; readonly message: LinkMessageDto } {
    const instances = parts.flatMap((part) => part.instance ?? []);
    const fields = { waitMs, isUrgent, instances, follows: parts.flatMap((part) => part.follow ?? []) };
    if (!isSameJson(this.#rest.fields, fields)) this.#rest = { fields, text: JSON.stringify(fields).slice(1) };
    const [process, sequence] = [this.#process, ++this.#sequence];
    const bodyText = `{"process":"${process}","sequence":${sequence},${this.#rest.text}`;
    return { bodyText, message: { process, sequence, ...(this.#rest.fields as typeof fields) } };
  }

  async #awaitNews(waitMs: number): Promise<void> {
    if (this.#hasNews) return;
    let cancel!: () => void;
    await new Promise<void>((resolve) => (cancel = this.#connection.clock.after(waitMs, (this.#wake = resolve))));
    cancel();
  }
}

/** A platform may hold an urgent message for this long. A process whose platform has lost the ensemble looks for another as often. */
const SHORT_WAIT_MS = 2000;
/** One wait and one timeout take 2.6 of the three intervals of a lease, which leaves time to reach another platform. */
const INTERVALS_UNTIL_TIMEOUT = 2.6;
/** One URL is usually a load balancer. If one platform hangs behind it, only quick attempts find another within a lease's time. */
const QUICK = { attempts: 4, waitMs: 500, timeoutMs: 1500 };
/** So many messages after such a hang wait only briefly, because the balancer may choose that platform again. */
const WARY_MESSAGES = 30;
/**
 * An answer is late if it is still missing this long after a timer, which is set for this long after the wait. A process whose event loop
 * is blocked reads the answer right after that timer, so it does not take its own pauses for an overload, and outwait its lease.
 */
const LATE_MS = 250;
const PAUSE = { minMs: 250, maxMs: 2000 };

interface ExchangeLimits {
  readonly waitMs: number;
  readonly timeoutMs: number;
}

/** The waits, the timeout and the pause of a link, which depend on how its last exchanges ended. */
class LinkTiming {
  #failureCount = 0;
  /** The timeout is doubled after a failure and while answers are late, because a new connection would add to an overload. */
  #isPatient = false;
  /** Whether a message that had timed out was answered after all, since the last answer in time. */
  #isSlow = false;
  #isCurrent = true;
  #waryCount = 0;

  get isFailing(): boolean {
    return this.#failureCount > 0;
  }

  /** `intervalMs` is the shortest time between two renewals that a lease requires, and at most `LINK_WAIT_MS`. */
  limits(intervalMs: number, isUrgent: boolean): ExchangeLimits {
    const waitMs = intervalMs < LINK_WAIT_MS ? Math.ceil(intervalMs / 2) : LINK_WAIT_MS;
    const timeoutMs = Math.ceil(intervalMs * INTERVALS_UNTIL_TIMEOUT) - waitMs;
    const shortMs = Math.min(waitMs, SHORT_WAIT_MS);
    if (this.#isPatient) return { waitMs, timeoutMs: 2 * timeoutMs };
    if (this.isFailing)
      return { waitMs: Math.min(waitMs, QUICK.waitMs), timeoutMs: Math.min(timeoutMs, QUICK.timeoutMs) };
    if (this.#waryCount > 0) return { waitMs: shortMs, timeoutMs: timeoutMs - waitMs + shortMs };
    return { waitMs: isUrgent || !this.#isCurrent ? shortMs : waitMs, timeoutMs };
  }

  /** `isResuming` says that some watch of the process is not current yet. `lateMs` is the time since the timer of `LATE_MS`. */
  noteAnswer(isCurrent: boolean, isResuming: boolean, lateMs: number): void {
    this.#waryCount = this.isFailing && !this.#isPatient ? WARY_MESSAGES : this.#waryCount - 1;
    this.#failureCount = 0;
    this.#isCurrent = isCurrent;
    this.#isPatient = (this.#isPatient && isResuming) || this.#isSlow || lateMs > LATE_MS;
    this.#isSlow = false;
  }

  /** A platform that answers after the timeout is slow, and does not hang, so every quick attempt would time out too. */
  noteLateAnswer(): void {
    if (!this.isFailing || this.#isPatient) return;
    this.#isSlow = this.#isPatient = true;
    this.#failureCount = 0;
  }

  /** Returns the pause before the next attempt. */
  noteFailure({ cause }: Error, intervalMs: number, random: number): number {
    const mayHang = cause instanceof PlatformUnreachableError && cause.hasTimedOut && cause.failures.length === 1;
    this.#isPatient ||= !mayHang || this.#failureCount >= QUICK.attempts;
    const pauseMs = this.#isPatient ? backoffMs(this.#failureCount, PAUSE) : 0;
    this.#failureCount += 1;
    return jitteredMs(Math.min(pauseMs, intervalMs), random, 0.5, 1.5);
  }
}
