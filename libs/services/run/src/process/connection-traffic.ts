/**
 * These pure functions judge a connection by the kernel's account of its traffic. Traffic can hide a call: TLS sends its tickets after the
 * request, and HTTP/2 acknowledges and pings while a call is open. So both `call` and `polled` need evidence, and all else is `unknown`.
 */
import type { SocketEntry } from './socket-table.js';

/** Pings, acknowledgements and cancellations are no larger than this, even inside TLS. */
const CHATTER_BYTES_MAX = 64;
/** What a client sends this soon after the program may only acknowledge that. */
const REACTION_MS_MAX = 1000;
/** Messages belong together if they are this close. Probes and scrapes are at least a second apart. */
const GAP_MS_MAX = 500;
/** Traffic is a flow once it has shown in this many samples. */
const FLOW_SAMPLES_MIN = 8;
/** A flow has ended after this much silence. */
const PAUSE_MS_MAX = 5000;
/** A poll begins after at least this much silence. */
const POLL_PAUSE_MS_MIN = 4000;
/** The answer to a poll varies a little. One that is smaller than this share of the previous answer may be incomplete. */
const ANSWER_SHARE_MIN = 0.9;

export interface Traffic {
  /** The bytes that the program has not read, or that its peer has not acknowledged. */
  readonly queuedBytes: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly sinceReceivedMs: number;
  readonly sinceSentMs: number;
}

/** Traffic that has followed a long silence, and has had no gap. */
interface Exchange {
  readonly requestBytes: number;
  readonly answerBytes: number;
}

/** A verdict on one connection, with what the next verdict needs to know of its past. */
export interface Judgement {
  /**
   * A `call` is a request without an answer, or a flow: a stream, or requests that keep arriving. A `polled` connection has twice in a row
   * carried a request of the same size with a prompt answer, and nothing else, as that of a scraper does.
   */
  readonly use: 'call' | 'polled' | 'unknown';
  readonly traffic: Traffic;
  readonly hasOpenRequest: boolean;
  /** The client has sent a request right after an answer. Such a chain of slow calls has the rhythm of polls, but never rests. */
  readonly isChained: boolean;
  readonly flowSamples: number;
  /** The last two exchanges, the latest first. Any other traffic empties the list. */
  readonly exchanges: readonly Exchange[];
}

/** Judges a connection by a new sample of its traffic. `before` is the result for the previous sample, if there was one. */
export function judge(traffic: Traffic, before?: Judgement): Judgement {
  const earlier = before?.traffic ?? traffic;
  const [received, sent] = [traffic.receivedBytes - earlier.receivedBytes, traffic.sentBytes - earlier.sentBytes];
  // Only the silence that a sample has shown counts, so that a late sample does not turn steady calls into polls.
  const pauseMs = silenceOf(earlier);

  const hasClientSpokenUnasked =
    traffic.receivedBytes > 0 &&
    (traffic.sentBytes === 0 || traffic.sinceSentMs - traffic.sinceReceivedMs > REACTION_MS_MAX);
  const hasOpenRequest =
    hasClientSpokenUnasked && (before === undefined || before.hasOpenRequest || received > CHATTER_BYTES_MAX);

  let { exchanges = [], flowSamples = 0 }: Partial<Judgement> = before ?? {};
  if (received + sent > 0) {
    const pauseMsMax = received === 0 || flowSamples >= FLOW_SAMPLES_MIN ? PAUSE_MS_MAX : GAP_MS_MAX;
    flowSamples = pauseMs < pauseMsMax ? flowSamples + 1 : 1;
    exchanges = withTraffic(exchanges, { requestBytes: received, answerBytes: sent }, pauseMs);
  }
  const isFlowing = flowSamples >= FLOW_SAMPLES_MIN && silenceOf(traffic) < PAUSE_MS_MAX;

  const [last] = exchanges;
  const isChained =
    before?.isChained === true ||
    (last !== undefined &&
      Math.min(last.requestBytes, last.answerBytes) > CHATTER_BYTES_MAX &&
      silenceOf(traffic) >= GAP_MS_MAX &&
      traffic.sinceReceivedMs < traffic.sinceSentMs);

  const isCall = traffic.queuedBytes > 0 || hasOpenRequest || isFlowing;
  const use = isCall ? 'call' : arePolls(exchanges) && !isChained ? 'polled' : 'unknown';
  return { use, traffic, hasOpenRequest, isChained, flowSamples, exchanges };
}

/** Whether the program has spoken last, and its peer has all of that. An answer that keeps flowing long after its request is not complete. */
export function isAnswered({ traffic: { queuedBytes, sinceReceivedMs, sinceSentMs }, use }: Judgement): boolean {
  const answerTookMs = sinceReceivedMs - sinceSentMs;
  return queuedBytes === 0 && answerTookMs >= 0 && (use !== 'call' || answerTookMs < GAP_MS_MAX);
}

const silenceOf = ({ sinceReceivedMs, sinceSentMs }: Traffic): number => Math.min(sinceReceivedMs, sinceSentMs);

function withTraffic(exchanges: readonly Exchange[], added: Exchange, pauseMs: number): Exchange[] {
  if (pauseMs >= POLL_PAUSE_MS_MIN) return [added, ...exchanges.slice(0, 1)];
  const [last, ...rest] = exchanges;
  if (last === undefined || pauseMs >= GAP_MS_MAX) return [];
  const requestBytes = last.requestBytes + added.requestBytes;
  return [{ requestBytes, answerBytes: last.answerBytes + added.answerBytes }, ...rest];
}

function arePolls([last, previous]: readonly Exchange[]): boolean {
  if (last === undefined || previous === undefined) return false;
  return (
    Math.min(previous.requestBytes, previous.answerBytes) > CHATTER_BYTES_MAX &&
    last.requestBytes === previous.requestBytes &&
    last.answerBytes >= previous.answerBytes * ANSWER_SHARE_MIN
  );
}

export const connectionKey = ({ peer, peerPort, port }: Pick<SocketEntry, 'peer' | 'peerPort' | 'port'>): string =>
  `${port} ${peer} ${peerPort}`;

const ENTRY =
  /^\S+ +(\d+) +(\d+) +\S+:(\d+) +\[?(?:::ffff:)?([\da-f.:]+)\]?(?:%\S+)?:(\d+)(?: .*)?\n\s+(.*\bsegs_in:.*)$/gm;

/** Parses the output of `ss -tin`, by `connectionKey`. Connections for which the kernel keeps no account are left out. */
export function parseTraffic(text: string): Map<string, Traffic> {
  const all = new Map<string, Traffic>();
  for (const [, unread, unacknowledged, port, peer, peerPort, details] of text.matchAll(ENTRY)) {
    // `ss` omits a field whose value is 0.
    const field = (name: string): number => Number(new RegExp(`\\b${name}:(\\d+)`).exec(details!)?.[1] ?? 0);
    all.set(connectionKey({ port: Number(port), peer: peer!, peerPort: Number(peerPort) }), {
      queuedBytes: Number(unread) + Number(unacknowledged),
      receivedBytes: field('bytes_received'),
      sentBytes: field('bytes_acked') + Number(unacknowledged),
      sinceReceivedMs: field('lastrcv'),
      sinceSentMs: field('lastsnd'),
    });
  }
  return all;
}
