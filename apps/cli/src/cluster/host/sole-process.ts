/**
 * A clone of a host's machine or directory has the host's id, so the leader drops each of the two for the other, and neither serves. The
 * host's name decides between them, because the other hosts reach it by that name: a process that finds another one there stops.
 */
import { sendFourLetterWord, TIME_WORD } from '@corral/net';
import { HostClock, pauseUnlessAborted } from '@corral/timing';
import { checkServerIdentity, type ConnectionOptions, type PeerCertificate } from 'node:tls';
import { type ClusterHost, PORTS } from '../cluster.js';

const CHECK_MS = 10_000;

/** The common name in the certificate of a host. */
export const certificateNameOf = ({ id }: ClusterHost): string => `host-${id}`;

export const cloneMessageOf = ({ host }: ClusterHost): string =>
  `another process already runs as ${host}, and two with one id would put each other out of the cluster; ` +
  'stop that one first, or, if this is a clone, delete its directory and get a new one with "corral cluster add"';

/** Whether a process answers at the host's name with the host's own certificate. Any other answer proves nothing about this host. */
export async function isAnswering(self: ClusterHost, tls: ConnectionOptions): Promise<boolean> {
  const check = (host: string, certificate: PeerCertificate): Error | undefined =>
    certificate.subject.CN === certificateNameOf(self)
      ? checkServerIdentity(host, certificate)
      : new Error('another host answers');
  const reply = await sendFourLetterWord(self.host, PORTS.clients, TIME_WORD, { ...tls, checkServerIdentity: check });
  return reply.kind === 'answer' && reply.text !== '';
}

/**
 * Resolves with `true` when the host's name leads to another process, and with `false` when the signal aborts. The answer is another
 * process's if this one has given none meanwhile. An id could not show that, because a clone of the memory would have it too.
 */
export async function untilReplaced(
  ask: () => Promise<boolean>,
  ownAnswerCount: () => number,
  signal: AbortSignal,
): Promise<boolean> {
  while (!signal.aborted) {
    const before = ownAnswerCount();
    if ((await ask()) && ownAnswerCount() === before) return !signal.aborted;
    await pauseUnlessAborted(HostClock.system, CHECK_MS, signal);
  }
  return false;
}
