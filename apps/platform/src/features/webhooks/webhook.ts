import type { TimelineEvent } from '@corral/api';
import { type EventLog, isKindPattern } from '@corral/api/internal';
import type { Client, Timers } from '@corral/client';
import { PlatformJob, type Term as JobTerm } from '@corral/presence';
import { backoffMs, describeError, jitteredMs, type Logger } from '@corral/primitives';
import { inBatches, linkSignals, pause, pauseUnlessAborted } from '@corral/timing';
import type { WebhookSpec } from '../../core/settings/webhooks.js';
import type { BackgroundTask } from '../background/background-tasks.js';
import type { TimelineSignals } from '../events/timeline-signals.js';
import type { EventSource, SourceEvent } from './event-sources.js';
import { type Message, Outbox } from './outbox.js';
import { ReceiverError } from './send-message.js';

const ROOT = '/corral/webhooks';
const GONE = 410;
const POLL_MS = 1_000;
/** While the timeline reports no change, the ensemble is still read this often, because ACLs can hide a notification. */
const RECHECK_MS = 30_000;
/** The delay before the next attempt to deliver an event doubles, up to this limit. */
const RETRY_MS_MAX = 300_000;
/** After failures in a row, no event at all is sent for up to this time. */
const REST_MS_MAX = 30_000;
const GIVE_UP_MS = 3 * 24 * 3_600_000;
/** While the outbox holds this many events, new events stay in their sources. */
const OUTBOX_SIZE_MAX = 10_000;

export interface WebhookDependencies {
  readonly client: Client;
  readonly sources: () => Promise<readonly EventSource[]>;
  readonly timeline: EventLog;
  readonly signals: TimelineSignals;
  readonly send: (message: Message, signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
}

/** What the loops of one term share. */
interface Term {
  readonly outbox: Outbox;
  readonly signal: AbortSignal;
}

const retryDelayMs = (failureCount: number, maxMs: number, random: number): number =>
  jitteredMs(backoffMs(failureCount - 1, { minMs: POLL_MS, maxMs }), random, 0.75);

/** Delivers the events of one webhook at least once. The platforms that have the webhook configured elect one of them to deliver. */
export class Webhook implements BackgroundTask {
  failedCount = 0;
  droppedCount = 0;
  readonly #name: string;
  readonly #spec: WebhookSpec;
  readonly #dependencies: WebhookDependencies;
  readonly #job: PlatformJob;

  constructor(name: string, spec: WebhookSpec, dependencies: WebhookDependencies) {
    const { client, logger } = (this.#dependencies = dependencies);
    const home = `${ROOT}/${name}`;
    this.#name = name;
    this.#spec = spec;
    this.#job = new PlatformJob(client, {
      path: `${home}/election`,
      prepare: (signal) => client.ensurePath(home, { mode: 'persistent', parents: 'persistent', signal }),
      run: (term) => this.#lead(home, term),
      onFailed: (error) => logger('warn', 'failed to run webhook', { webhook: name, cause: describeError(error) }),
    });
  }

  start(): void {
    this.#job.start();
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  /**
   * Runs one term. Collecting and delivering are separate loops, so that a slow receiver does not delay collecting. When any loop fails,
   * all end.
   */
  async #lead(home: string, job: JobTerm): Promise<void> {
    const failed = new AbortController();
    const { signal, release } = linkSignals(failed.signal, job.signal);
    const { client, signals } = this.#dependencies;
    const { timers } = client.lifetime;
    const [history, log, queued] = [new Trigger(timers), new Trigger(timers), new Trigger(timers)];
    const subscriptions = [signals.on('history', history.fire), signals.on('log', log.fire)];
    const term = { outbox: new Outbox(client, home, { fence: job.fence, signal }, queued.fire), signal };
    try {
      const isNew = await term.outbox.open();
      await Promise.all([
        this.#collect(term, isNew, history),
        this.#collectTimeline(term, log),
        this.#deliver(term, queued),
      ]);
    } finally {
      for (const unsubscribe of subscriptions) unsubscribe();
      failed.abort();
      release();
    }
  }

  /**
   * How long an idle loop waits. While the timeline's signals are incomplete, the loops poll, because a change would otherwise wait for the
   * recheck.
   */
  get #idleMs(): number {
    return this.#dependencies.signals.isComplete ? RECHECK_MS : POLL_MS;
  }

  async #collect({ outbox, signal }: Term, isNew: boolean, changed: Trigger): Promise<void> {
    const { events, namespaces } = this.#spec;
    const versions = new Map<string, number | undefined>();
    const failing = new Set<string>();
    const collect = async (source: EventSource, isBaseline: boolean): Promise<void> => {
      const { name, namespace, version } = source;
      if (version !== undefined && versions.get(name) === version) return;
      const isIncluded = !isBaseline && (namespace === undefined || namespaces?.includes(namespace) !== false);
      try {
        await outbox.collect(source, ({ type }: SourceEvent) => isIncluded && events?.includes(type) !== false);
        versions.set(name, version);
        failing.delete(name);
      } catch (error) {
        signal.throwIfAborted();
        // One damaged source must not hold up the others. It is read again in the next round.
        if (!failing.has(name))
          this.#dependencies.logger('warn', 'failed to read events', { source: name, cause: describeError(error) });
        failing.add(name);
      }
    };
    for (let isBaseline = isNew, wasChanged = true; ; isBaseline = false) {
      const hasRoom = (await outbox.names()).length < OUTBOX_SIZE_MAX;
      if (hasRoom) await inBatches(await this.#dependencies.sources(), (source) => collect(source, isBaseline));
      if (isBaseline) await outbox.markStarted();
      // A round may have shared a read that began before the change, so another round follows it. The pause limits the load of a burst.
      const isDue: boolean = wasChanged || !hasRoom || failing.size > 0;
      if (isDue) await this.#pause(POLL_MS, signal);
      wasChanged = await changed.wait(isDue ? 0 : this.#idleMs, signal);
    }
  }

  async #collectTimeline({ outbox, signal }: Term, recorded: Trigger): Promise<void> {
    const { events = [], namespaces } = this.#spec;
    const kinds = events.filter(isKindPattern);
    const mayRead = ({ subject }: TimelineEvent): boolean =>
      subject.kind !== 'application' || namespaces?.includes(subject.name.split('/')[0]!) !== false;
    while (kinds.length > 0) {
      const hasRoom = (await outbox.names()).length < OUTBOX_SIZE_MAX;
      const hasMore = hasRoom && (await outbox.collectTimeline(this.#dependencies.timeline, { kinds, mayRead }));
      if (!hasMore) await recorded.wait(hasRoom ? this.#idleMs : POLL_MS, signal);
    }
  }

  /** Delivers the events in order, as long as the receiver accepts them. Later events overtake one that it rejects. */
  async #deliver({ outbox, signal }: Term, queued: Trigger): Promise<void> {
    const { host, timers } = this.#dependencies.client.lifetime;
    const retries = new Map<string, { readonly count: number; readonly dueAtMs: number }>();
    let failuresInARow = 0;
    for (;;) {
      const names = await outbox.names();
      for (const name of names) {
        const { count = 0, dueAtMs = 0 } = retries.get(name) ?? {};
        if (dueAtMs > timers.nowMs()) continue;
        const { isDone, retryAfterMs = 0 } = await this.#attempt(outbox, await outbox.read(name), signal);
        if (isDone) {
          await outbox.remove(name);
          retries.delete(name);
          failuresInARow = 0;
        } else {
          retries.set(name, {
            count: count + 1,
            dueAtMs: timers.nowMs() + retryDelayMs(count + 1, RETRY_MS_MAX, host.random()),
          });
          failuresInARow += 1;
        }
        // If the receiver asks for a pause, that applies to all events.
        const restMs = Math.max(retryAfterMs, isDone ? 0 : retryDelayMs(failuresInARow, REST_MS_MAX, host.random()));
        if (restMs > 0) await this.#pause(restMs, signal);
      }
      // Only this term adds to the outbox, so an empty one stays empty until the trigger fires.
      await queued.wait(names.length === 0 ? RECHECK_MS : POLL_MS, signal);
    }
  }

  async #attempt(
    outbox: Outbox,
    message: Message | undefined,
    signal: AbortSignal,
  ): Promise<{ isDone: boolean; retryAfterMs?: number }> {
    const { client, logger, send } = this.#dependencies;
    const { url } = this.#spec;
    const wasGone = await outbox.isGone(url);
    try {
      if (message === undefined) throw new Error('its znode is damaged');
      if (wasGone)
        throw new Error(`the receiver has answered 410 Gone; change the URL, or delete ${ROOT}/${this.#name}/gone`);
      await send(message, signal);
      return { isDone: true };
    } catch (error) {
      signal.throwIfAborted();
      const answer = error instanceof ReceiverError ? error : undefined;
      if (answer?.status === GONE) await outbox.markGone(url);
      const fields = { webhook: this.#name, id: message?.id, cause: describeError(error) };
      const isGivenUp =
        wasGone ||
        answer?.status === GONE ||
        message === undefined ||
        client.lifetime.host.clock.wallClockMs() - message.queuedAtMs > GIVE_UP_MS;
      this.failedCount += 1;
      if (isGivenUp) this.droppedCount += 1;
      logger(
        isGivenUp ? 'error' : 'warn',
        isGivenUp ? 'dropped webhook event' : 'failed to deliver webhook event',
        fields,
      );
      return { isDone: isGivenUp, retryAfterMs: answer?.retryAfterMs ?? 0 };
    }
  }

  #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    return pause(this.#dependencies.client.lifetime.timers, delayMs, signal);
  }
}

/** Lets a loop sleep until it has work. A call of `fire` while the loop is busy is kept for its next wait, so none is lost. */
class Trigger {
  #isFired = false;
  #sleep: AbortController | undefined;

  constructor(private readonly timers: Timers) {}

  readonly fire = (): void => {
    this.#isFired = true;
    this.#sleep?.abort();
  };

  /** Waits until `fire` is called or `timeoutMs` has passed, and returns whether it was called. @throws the reason of the signal */
  async wait(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    if (!this.#isFired) {
      this.#sleep = new AbortController();
      await pauseUnlessAborted(this.timers, timeoutMs, this.#sleep.signal, signal);
    }
    signal.throwIfAborted();
    const wasFired = this.#isFired;
    this.#isFired = false;
    return wasFired;
  }
}
