/**
 * The process's side of the link: one exchange after another that renews its instances, carries its reports, and brings the news of all that it follows.
 * Each message has the whole state, so a lost answer or another platform needs no recovery, only the next message.
 *
 * The invariant is that one exchange counts at a time. A message that only waits may be replaced, and its answer is then ignored. An urgent
 * one is never replaced, so that two acknowledgements cannot overtake each other at two platforms.
 *
 * `link-parts.ts` has the state of each lease and watch, `link-timing.ts` the timeouts, and `link-carrier.ts` chooses between a WebSocket
 * and a long poll. Nothing here grants or extends a lock.
 */
import { uuidFrom } from '@corral/client/internal';
import { isSameJson } from '@corral/primitives';
import { onAbort } from '@corral/timing';
import { setMaxListeners } from 'node:events';
import { LINK, LINK_WAIT_MS, type LinkAnswer, type LinkMessageDto } from '../../contract/processes/link.js';
import type { Connection } from '../connection.js';
import { routesOf } from '../routes.js';
import { LinkCarrier } from './link-carrier.js';
import { type Follower, FollowPart, type LeaseHolder, LeasePart, type LinkPart, type SentPart } from './link-parts.js';
import { LATE_MS, LinkTiming } from './link-timing.js';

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
  readonly #carrier: LinkCarrier;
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
  /** Whether a part was added or removed since the last message, which need not be replaced for that. */
  #hasOtherParts = false;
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
    this.#carrier = new LinkCarrier(connection);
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
    this.#hasOtherParts = true;
    if (!isBackground && this.#foreground.add(part).size === 1)
      this.#letExit = this.#connection.clock.every(KEEP_ALIVE_MS, () => undefined);
    onAbort(signal, () => {
      if (this.#foreground.delete(part) && this.#foreground.size === 0) this.#letExit?.();
      part.endPause();
      this.#parts.delete(part);
      this.#hasOtherParts = true;
      if (this.#parts.size > 0) return;
      this.#running?.abort();
      this.#running = undefined;
      this.#carrier.stop();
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
    this.#carrier.start();
    let inheritedDeadlineMs: number | undefined;
    for (let spentUntilMs = -Infinity; ;) {
      spentUntilMs = Math.max(spentUntilMs, clock.nowMs() - BURST.count * BURST.gapMs) + BURST.gapMs;
      // The readers react to the last answer in this turn, so their reports join the next message.
      await (spentUntilMs > clock.nowMs() ? sleep(BURST.gapMs) : clock.nextTurn());
      if (signal.aborted) return;
      const intervalMs = Math.min(LINK_WAIT_MS, ...[...this.#parts].map((part) => part.intervalMs));
      try {
        const opening = this.#openSocket(intervalMs, signal);
        if (opening !== undefined) await opening;
        if (signal.aborted) return;
        inheritedDeadlineMs = await this.#exchange(intervalMs, inheritedDeadlineMs, signal);
      } catch (error) {
        if (signal.aborted) return;
        inheritedDeadlineMs = undefined;
        for (const part of [...this.#parts]) part.fail(error as Error);
        await sleep(Math.min(this.#timing.noteFailure(error as Error, intervalMs, random()), this.#carrier.pauseMsMax));
      }
    }
  }

  /** A failure counts as that of an exchange. */
  #openSocket(intervalMs: number, signal: AbortSignal): Promise<void> | undefined {
    const { timeoutMs } = this.#timing.limits(intervalMs, false);
    return this.#carrier
      .prepare(timeoutMs, () => this.#hasNews, signal)
      ?.catch((error: unknown) => {
        if (signal.aborted) return;
        this.#hasNews = false;
        for (const resolve of this.#flushes.splice(0)) resolve();
        throw error;
      });
  }

  /** Sends one message, and repeats it while the link is calm. If that is to be replaced, it resolves with its deadline, so that reports cannot hide a platform that hangs. */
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
    let sentAtMs = clock.nowMs();
    const message = this.#messageOf(parts, waitMs, isUrgent);
    const isWanted = (): boolean => message.sequence === this.#sequence;
    // An acknowledgement is hung up on at its timeout, because a platform that wakes up must not store it over a newer one.
    const onLateAnswer = acknowledges ? undefined : (): void => this.#timing.noteLateAnswer();
    let dueAtMs = Infinity;
    const noteDue = (): void => void (dueAtMs = clock.nowMs());
    let lateTimer = clock.background.setTimeout(noteDue, waitMs + LATE_MS);
    const onRepeat = (): number | undefined => {
      if (isUrgent || dueAtMs !== Infinity || sent.size > parts.length || !this.#mayRepeat(parts)) return undefined;
      sentAtMs = clock.nowMs();
      this.#connection.reachability.noteAnswer();
      for (const part of parts) part.confirm(sentAtMs);
      clock.clearTimeout(lateTimer);
      lateTimer = clock.background.setTimeout(noteDue, waitMs + LATE_MS);
      return (message.sequence = ++this.#sequence);
    };
    const answer = await new Promise<LinkAnswer | 'interrupted' | void>((resolve, reject) => {
      this.#hasNews = this.#hasOtherParts = false;
      this.#wake = isUrgent ? undefined : resolve;
      const poll = (): void => {
        const options = {
          bodyText: this.#textOf(message),
          signal,
          timeoutMs,
          isWanted,
          onLateAnswer,
          isBackground: true,
        };
        routesOf(this.#connection, LINK).exchange(message, options).then(resolve, reject);
      };
      const onInterrupted = (): void => {
        if (!signal.aborted) this.#flushes.push(...flushes.splice(0));
        resolve('interrupted');
      };
      const callbacks = { onLateAnswer, onRepeat, onInterrupted, poll, resolve, reject };
      this.#carrier.send({
        sequence: message.sequence,
        text: this.#textOf(message),
        content: this.#rest,
        timeoutMs,
        ...callbacks,
      });
    }).finally(() => {
      clock.clearTimeout(lateTimer);
      flushes.forEach((resolve) => resolve());
    });
    if (answer === undefined) return sentAtMs + timeoutMs;
    if (answer === 'interrupted') return undefined;
    this.#carrier.noteAnswer(answer);
    this.#connection.reachability.noteAnswer(!answer.isCurrent);
    this.#timing.noteAnswer(answer.isCurrent, answer.stale.length > answer.errors.length, clock.nowMs() - dueAtMs);
    for (const [part, each] of sent) if (this.#parts.has(part)) each?.receive(answer);
    if (answer.events.some(({ kind }) => kind === 'config')) await this.#awaitNews(APPLY_MS);
    return undefined;
  }

  #mayRepeat(parts: readonly SentPart[]): boolean {
    const hasChanged = this.#hasNews || this.#hasOtherParts;
    return !hasChanged && this.#timing.isSteady && parts.every((part) => part.isUnchanged());
  }

  #messageOf(parts: readonly SentPart[], waitMs: number, isUrgent: boolean): LinkMessageDto & { sequence: number } {
    const instances = parts.flatMap((part) => part.instance ?? []);
    const fields = { waitMs, isUrgent, instances, follows: parts.flatMap((part) => part.follow ?? []) };
    if (!isSameJson(this.#rest.fields, fields)) this.#rest = { fields, text: JSON.stringify(fields).slice(1) };
    return { process: this.#process, sequence: ++this.#sequence, ...(this.#rest.fields as typeof fields) };
  }

  /** The process and the sequence number come first, because a platform recognizes a repeated poll by the bytes after them. */
  #textOf({ process, sequence }: LinkMessageDto): string {
    return `{"process":"${process}","sequence":${sequence},${this.#rest.text}`;
  }

  async #awaitNews(waitMs: number): Promise<void> {
    if (this.#hasNews) return;
    let cancel!: () => void;
    await new Promise<void>((resolve) => (cancel = this.#connection.clock.after(waitMs, (this.#wake = resolve))));
    cancel();
  }
}
