/** These pure functions tell from the kernel's account of a connection's traffic whether it carries a call. */
import type { SocketEntry } from './socket-table.js';

/**
 * A connection that has been silent for this long carries no call, even if its client spoke last, as that of an idle HTTP/2 connection
 * or of a one-way protocol often does. The time is below the default timeout of `corral evacuate`.
 */
const UNANSWERED_MS_MAX = 90_000;
/** An answer that still flows this long after its request is a download or a stream. */
const PROMPT_ANSWER_MS_MAX = 1000;
/** A stream has ended after this much silence. */
const PAUSE_MS_MAX = 5000;
/** A connection is out of use after this much silence. Until then, its headers may have been sent, and its body may follow. */
const USED_MS_MAX = 8000;

export interface Traffic {
  /** The bytes that the program has not read, or that its peer has not acknowledged. */
  readonly queuedBytes: number;
  readonly receivedBytes: number;
  readonly sinceReceivedMs: number;
  readonly sinceSentMs: number;
}

/** A `used` connection has carried data lately, but shows no call in progress. */
export type ConnectionUse = 'call' | 'idle' | 'used';

export function useOf(traffic: Traffic, { isInteractive }: Pick<SocketEntry, 'isInteractive'>): ConnectionUse {
  const { queuedBytes, receivedBytes, sinceReceivedMs, sinceSentMs } = traffic;
  const silentMs = Math.min(sinceReceivedMs, sinceSentMs);
  if (silentMs >= UNANSWERED_MS_MAX) return 'idle';
  // A fast answer can fall into the same tick of the kernel's clock as its request, and so can the next request.
  const hasPeerSpokenLast = sinceReceivedMs === sinceSentMs ? !isInteractive : sinceReceivedMs < sinceSentMs;
  if (queuedBytes > 0 || (receivedBytes > 0 && hasPeerSpokenLast)) return 'call';
  if (silentMs >= USED_MS_MAX) return 'idle';
  return silentMs < PAUSE_MS_MAX && sinceReceivedMs - sinceSentMs > PROMPT_ANSWER_MS_MAX ? 'call' : 'used';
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
      sinceReceivedMs: field('lastrcv'),
      sinceSentMs: field('lastsnd'),
    });
  }
  return all;
}
