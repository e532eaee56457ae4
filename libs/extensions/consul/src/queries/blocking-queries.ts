import { isProblem } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import type { Answer } from '../http/answer.js';
import { type ConsulCall, WatcherGoneError } from '../http/consul-call.js';
import { durationMs } from '../http/duration.js';
import type { Indexed, IndexedView } from './indexed-view.js';
import { hashOf } from './query-index.js';
import { ConsulPlatform, Ensemble } from '../platform.js';

/**
 * Proxies usually give up on a silent request after 50 or 60 s, and nginx then counts the platform as failed. Consul's `wait` is only an
 * upper bound, so its clients ask again after an earlier answer.
 */
const WAIT_MS_MAX = 45_000;

export interface Query<T> {
  readonly view: IndexedView<T>;
  /** Renders the answer. It is called synchronously for each waiting query when the view changes, so it must cache what is costly. */
  readonly render: (state: Indexed<T>) => Answer | Promise<Answer>;
  /** Shortens the caller's `wait`. */
  readonly waitMsMax?: number | undefined;
  /** Called before a caller begins to wait, if the index that it sent shows that it already holds this value. */
  readonly onHeld?: ((value: T) => void) | undefined;
}

/** The index that a blocking query waits beyond; `undefined` for a plain read. @throws ProblemError */
export function indexSeenBy({ query }: ConsulCall): string | undefined {
  const index = query.get('index') ?? '';
  if (!/^\d{0,20}$/.test(index)) throw invalidField('index', 'must be a value of X-Consul-Index');
  return Number(index) === 0 ? undefined : index;
}

function waitMsOf({ query }: ConsulCall): number {
  const wait = query.get('wait');
  return (wait ? durationMs('wait', wait) : 0) || WAIT_MS_MAX;
}

/** Answers reads, at once or when their result has changed. */
@Injectable()
export class BlockingQueries {
  #connectedUntilMs: number;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly platform: ConsulPlatform,
  ) {
    this.#connectedUntilMs = ensemble.clock.nowMs();
    ensemble.onConnection(() => (this.#connectedUntilMs = ensemble.clock.nowMs()));
  }

  async answer<T>(call: ConsulCall, query: Query<T>): Promise<void> {
    const { onHeld, view, waitMsMax = WAIT_MS_MAX } = query;
    const seen = indexSeenBy(call);
    const waitMs = Math.min(waitMsMax, waitMsOf(call));
    if (call.query.has('consistent')) {
      if (call.query.has('stale')) throw invalidField('consistent', 'cannot be combined with stale');
      await view.catchUp();
    }
    if (seen !== undefined && seen !== view.read().index) await this.#catchUpWithClient(view, BigInt(seen));
    const { index, value } = view.read();
    const isPast = seen === undefined || (seen !== index && BigInt(seen) < BigInt(index));
    if (isPast || this.platform.http.streams.isStopping) return this.#respond(call, query);
    call.checkConnected();
    if (seen === index) onHeld?.(value);
    return this.#wait(call, view, waitMs, () => this.#respond(call, query));
  }

  /** Resolves when the view has changed or the caller's `wait` is over. It is for a query that does not block on an index. */
  async awaitChange<T>(call: ConsulCall, view: IndexedView<T>): Promise<void> {
    const waitMs = Math.min(WAIT_MS_MAX, waitMsOf(call));
    call.checkConnected();
    if (!this.platform.http.streams.isStopping) await this.#wait(call, view, waitMs, () => undefined);
  }

  /** Sends an answer with the headers of a blocking query. */
  send(call: ConsulCall, answer: Answer, index: string): void {
    const { clock, isConnected } = this.ensemble;
    const ageMs = isConnected ? 0 : Math.round(clock.nowMs() - this.#connectedUntilMs);
    const headers = ['X-Consul-Index', index, 'X-Consul-KnownLeader', `${isConnected}`];
    headers.push('X-Consul-LastContact', `${ageMs}`);
    call.send(answer, headers);
  }

  /**
   * Catches up with a client whose index is ahead of the view's. While the ensemble is unreachable, a client that may know more gets an
   * error, so that it keeps what it has.
   */
  async #catchUpWithClient<T>(view: IndexedView<T>, seen: bigint): Promise<void> {
    const own = BigInt(view.read().index);
    if (seen <= own || (!this.ensemble.isConnected && hashOf(seen) === hashOf(own))) return;
    await view.catchUp();
    view.merge(seen, this.ensemble.client.lastZxid);
  }

  #respond<T>(call: ConsulCall, { render, view }: Query<T>): Promise<void> | void {
    const state = view.read();
    const answer = render(state);
    if (answer instanceof Promise) return answer.then((ready) => this.send(call, ready, state.index));
    this.send(call, answer, state.index);
  }

  #wait<T>(call: ConsulCall, view: IndexedView<T>, waitMs: number, respond: () => Promise<void> | void): Promise<void> {
    const { clock } = this.ensemble;
    return new Promise((resolve, reject: (error: Error) => void) => {
      const end = (reason?: Error): void => {
        stop();
        clock.clearTimeout(timer);
        call.response.off('close', gone);
        stream.leave();
        // A stopping platform sends a normal answer, because clients take that for the end of their wait, and ask again without a pause.
        if (reason !== undefined && !isProblem(reason, 'stopping')) return reject(reason);
        try {
          resolve(respond());
        } catch (error) {
          reject(error as Error);
        }
      };
      const gone = (): void => end(new WatcherGoneError());
      const stream = this.platform.http.streams.enter(call, end);
      const timer = clock.setTimeout(end, waitMs);
      const stop = view.changes.listen({ changed: end, ended: end });
      call.response.on('close', gone);
    });
  }
}
