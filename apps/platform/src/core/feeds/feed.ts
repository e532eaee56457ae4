/**
 * Thousands of callers may watch the same service or configuration, and a watch and a serialization for each would overload the ensemble
 * and the platform. A feed keeps one watch, and serializes each state once for all its watchers. A watcher holds only a revision, and
 * pulls the events after it whenever its connection can take more. No queue grows for a slow watcher: it skips the states that have
 * become outdated, and still arrives at the newest.
 *
 * `state-feed.ts` always sends the whole state, and `delta-feed.ts` sends changes to watchers that are not too far behind. `ItemFeed`
 * is the exception for streams that must skip nothing, and has one watcher. `FeedPool` in `@corral/serving` opens a feed for its
 * first user, and closes it after it has been idle.
 */
import type { ChangeListener } from '@corral/serving';

/** What watchers are told: one text, already serialized, so that a thousand of them cost one serialization. */
export interface FeedEvent {
  /** The revision after it, from which a watcher resumes. */
  readonly revision: string;
  /** Its kind: `full`, `delta`. */
  readonly kind: string;
  /** JSON. */
  readonly text: string;
}

/** Something that changes, kept up to date by one watch for any number of watchers. */
export interface Feed {
  /** Whether it has yet to catch up with the ensemble, if it can tell. */
  readonly isStale?: boolean;
  /** Resolves once there is something to tell. Rejects when that fails, or with the reason of the signal. */
  ready(signal: AbortSignal): Promise<void>;
  /** The events after a revision; none when it is the present one. Without a revision: the whole state. */
  since(revision: string | undefined): readonly FeedEvent[];
  /** Calls the listener at every change, until the function that comes back is called. */
  onChange(listener: ChangeListener): () => void;
}

/** A stream to a watcher. */
export interface EventSink<Message> {
  /** Says whether the stream takes more before it has drained. */
  write(message: Message): boolean;
  once(event: 'drain', listener: () => void): unknown;
}

/** How the events of a feed are sent. */
export interface Sending<Message> {
  /** The revision that the watcher has. */
  readonly from: string | undefined;
  readonly encode: (event: FeedEvent) => Message;
  readonly signal: AbortSignal;
  /** Decides when a change is sent. Default: at once. */
  readonly schedule?: ((send: () => void) => void) | undefined;
}

/** Sends the events of a feed. Ends by throwing: the signal's reason, or why the feed has ended. */
export async function sendFeed<Message>(
  feed: Feed,
  sink: EventSink<Message>,
  { encode, from, schedule, signal }: Sending<Message>,
): Promise<never> {
  await feed.ready(signal);
  let revision = from;
  let isPaused = false;
  let isOver = false;
  let fail = (_error: unknown): void => undefined;
  const resume = (): void => {
    isPaused = false;
    send();
  };
  const send = (): void => {
    try {
      while (!isPaused && !isOver) {
        const [event] = feed.since(revision);
        if (event === undefined) return;
        revision = event.revision;
        isPaused = !sink.write(encode(event));
        if (isPaused) sink.once('drain', resume);
      }
    } catch (error) {
      // It ends this watcher alone: the change that called this has others to tell.
      fail(error);
    }
  };
  let isScheduled = false;
  const sendScheduled = (): void => {
    isScheduled = false;
    send();
  };
  const changed = (): void => {
    if (schedule === undefined) return send();
    if (isScheduled) return;
    isScheduled = true;
    schedule(sendScheduled);
  };
  const ended = (reason: Error): void => {
    if (isScheduled) send();
    fail(reason);
  };
  let stop = (): void => undefined;
  let abort = stop;
  try {
    return await new Promise<never>((_resolve, reject) => {
      fail = reject;
      abort = () => reject(signal.reason as Error);
      signal.addEventListener('abort', abort, { once: true });
      if (signal.aborted) return abort();
      stop = feed.onChange({ changed, ended });
      send();
    });
  } finally {
    isOver = true;
    signal.removeEventListener('abort', abort);
    stop();
  }
}
