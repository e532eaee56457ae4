/** Long polls, for clients that cannot read a stream. */
import type { Feed } from '../../core/feeds/feed.js';
import type { OpenStreams } from '../../core/limits/open-streams.js';
import { WatcherGoneError } from './event-stream.js';
import type { HttpReply } from './exchange.js';

/** The parameters of one long poll. */
export interface LongPoll {
  /** The revision that the caller has. */
  readonly index: string;
  readonly waitMs: number;
  /** Sends the answer. It is called synchronously by the change that ends the wait. */
  readonly answer: (() => void) | undefined;
  /** Gets a function that ends the wait as if its time were over. */
  readonly onWaiting?: ((end: () => void) => void) | undefined;
}

/** Waits until the feed, which is ready, is past the caller's index or the time is over. Rejects when the caller is gone. */
export function waitForChange(
  feed: Feed,
  { index, waitMs, answer, onWaiting }: LongPoll,
  { call, raw }: HttpReply,
  streams: OpenStreams,
): Promise<void> {
  if (feed.since(index).length > 0) return Promise.resolve();
  return new Promise((resolve, reject) => {
    const end = (reason?: Error): void => {
      call.clock.clearTimeout(timer);
      raw.off('close', gone);
      stop();
      stream.leave();
      if (reason === undefined) resolve();
      else reject(reason);
    };
    const changed = (): void => {
      try {
        answer?.();
        end();
      } catch (error) {
        // The error ends only this poll, because the change has other listeners to notify.
        end(error as Error);
      }
    };
    const gone = (): void => end(new WatcherGoneError());
    const stream = streams.enter(call, end);
    const timer = call.clock.setTimeout(end, waitMs);
    let stop = (): void => undefined;
    raw.on('close', gone);
    stop = feed.onChange({ changed, ended: end });
    onWaiting?.(end);
  });
}
