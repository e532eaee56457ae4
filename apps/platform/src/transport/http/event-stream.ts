/** Server-sent events. */
import { ProblemError } from '@corral/api';
import { onceForEach } from '@corral/serving';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import { type Feed, type FeedEvent, sendFeed } from '../../core/feeds/feed.js';
import { followStaleness } from '../../core/feeds/follow-staleness.js';
import { type OpenStreams, REBALANCING } from '../../core/limits/open-streams.js';
import { PLATFORM_VERSION } from '../../core/version.js';
import type { HttpReply } from './exchange.js';
import { CURRENT, prefers } from './preferences.js';
import { SlicedSink } from './sliced-sink.js';

/** A comment now and then tells proxies and the watcher that the stream lives. */
const HEARTBEAT_MS = 25_000;
/** A person acts on what a page shows, so an observer such as the console must notice a dead stream within seconds. */
const OBSERVER_HEARTBEAT_MS = 3000;
/**
 * After so long without traffic the system probes the watcher's host, and gives it up ten seconds later. That must fit between two
 * heartbeats: while bytes wait for an acknowledgement there are no probes, and a vanished host is kept for a quarter of an hour.
 */
export const KEEPALIVE_MS = 5_000;
/** How long a watcher waits before it connects again after its stream broke. */
const RETRY_MS = 1_000;

/** A watch over HTTP. */
export interface EventStream {
  readonly reply: HttpReply;
  readonly streams: OpenStreams;
  readonly ensemble: Pick<Ensemble, 'clock' | 'isConnected' | 'onConnection'>;
  /** The last revision that the watcher has; without it, the stream begins with the whole state. */
  readonly from: string | undefined;
  /** Aborts when the watcher must connect again, as after the loss of the session that it is registered by. The stream then ends. */
  readonly until?: AbortSignal | undefined;
}

/** Sends the events of a feed until the watcher goes or the platform stops. A problem before the first event is thrown. */
export async function sendEvents(feed: Feed, events: EventStream): Promise<void> {
  const { reply, streams, ensemble, from, until } = events;
  // Its `close` has passed, so nothing would ever end the stream or remove the subscriber.
  if (reply.raw.destroyed) throw new WatcherGoneError();
  const stream = streams.enter(reply.call);
  const gone = (): void => stream.abort(new WatcherGoneError());
  const over = (): void => stream.abort(sessionLost());
  const { raw } = reply;
  raw.once('close', gone);
  until?.addEventListener('abort', over, { once: true });
  if (until?.aborted === true) over();
  // Once the head is out, the body is what the socket sends: Node's HTTP would cork and uncork it for each event.
  const sink = new SlicedSink(raw.socket ?? raw, reply.call.socket, reply.call.unread);
  let stopHeartbeat: (() => void) | undefined;
  let stopMarks: (() => void) | undefined;
  try {
    await feed.ready(stream.signal);
    if (ensemble.isConnected && feed.isStale !== true && prefers(reply, CURRENT))
      void reply.header('Preference-Applied', CURRENT);
    begin(reply);
    // HEAD is answered by now.
    if (reply.request.method === 'HEAD') return;
    const isObserver = reply.call.callerHeader === 'kind=observer';
    stopHeartbeat = ensemble.clock.every(isObserver ? OBSERVER_HEARTBEAT_MS : HEARTBEAT_MS, () => {
      // Events that wait for a slow watcher show that the stream lives.
      if (!sink.writableNeedDrain) sink.write(': alive\n\n');
    });
    // Comments, because a simple watcher takes every event for a state.
    stopMarks = followStaleness(ensemble, feed, (isStale) => sink.write(isStale ? ': stale\n\n' : ': current\n\n'));
    await sendFeed(feed, sink, { from, encode: bytesOf, signal: stream.signal });
  } catch (error) {
    if (!raw.headersSent) throw error;
  } finally {
    stopHeartbeat?.();
    stopMarks?.();
    stream.leave();
    raw.off('close', gone);
    until?.removeEventListener('abort', over);
    const last = stream.signal.reason === REBALANCING ? ': rebalance\n\n' : undefined;
    if (raw.headersSent) sink.whenWritten(() => raw.end(last));
  }
}

/** The watcher closed the connection. */
export class WatcherGoneError extends Error {
  override readonly name = 'WatcherGoneError';
}

function sessionLost(): ProblemError {
  return new ProblemError('ensemble-away', 'the session with the ensemble was lost; watch again');
}

function begin(reply: HttpReply): void {
  // From here on it is ours: Fastify has no part in what is written when it comes about.
  reply.hijack();
  // The end of the connection ends the stream. Chunks would cost three more buffers for each event.
  reply.raw.useChunkedEncodingByDefault = false;
  reply.raw.writeHead(200, {
    ...(reply.getHeaders() as Readonly<Record<string, string>>),
    'Content-Type': 'text/event-stream; charset=utf-8',
    'X-Corral-Version': PLATFORM_VERSION,
    'Cache-Control': 'no-store',
    // Proxies such as nginx would wait for more.
    'X-Accel-Buffering': 'no',
  });
  reply.raw.socket?.setKeepAlive(true, KEEPALIVE_MS);
  reply.raw.write(`retry: ${RETRY_MS}\n\n`);
}

/** An event as watchers are sent it, encoded once for all of them. */
const bytesOf = onceForEach(({ revision, kind, text }: FeedEvent) =>
  Buffer.from(`id: ${revision}\nevent: ${kind}\ndata: ${text}\n\n`),
);
