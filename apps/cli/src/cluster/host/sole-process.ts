/**
 * A clone of a host's machine or directory has the host's id. Each of the two could form a majority with another host, which would give two
 * leaders and lose writes. The host's name decides between them, because the other hosts reach it by that name: a process that finds another
 * one there does not start, or stops. Many machines resolve their own name to themselves, and so would their clones, so a process also asks
 * the other hosts where its name leads.
 */
import { lastKnownLookup } from '@corral/client/internal';
import type { HostWords } from '@corral/coordinator';
import { ADDRESSES_WORD, sendFourLetterWord, TIME_WORD } from '@corral/net';
import { endsWithin, HostClock, pauseUnlessAborted, type Timers } from '@corral/timing';
import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions, type PeerCertificate } from 'node:tls';
import type { ClusterDirectory } from '../cluster-directory.js';
import { type ClusterHost, hostsOf, PORTS } from '../cluster.js';

const CHECK_MS = 10_000;
/** A start waits no longer than this for hosts that are silent. */
const ASK_MS_MAX = 3000;

/** The common name in the certificate of a host. */
export const certificateNameOf = ({ id }: ClusterHost): string => `host-${id}`;

export interface HostNetwork {
  otherHosts(): readonly string[];
  /** Returns the addresses of a name on this machine, or none if the lookup fails. */
  resolve(host: string): Promise<readonly string[]>;
  /** Returns a host's answer to the word `addr`, or an empty text if it gives none. */
  askAddresses(host: string): Promise<string>;
  /** Whether a process answers there with this host's own certificate. Any other answer proves nothing about this host. */
  isAnswering(nameOrAddress: string): Promise<boolean>;
}

export class SoleProcess {
  constructor(
    private readonly host: string,
    private readonly network: HostNetwork,
    private readonly timers: Timers = HostClock.system,
  ) {}

  get cloneMessage(): string {
    return (
      `another process already runs as ${this.host}, and two with one id could lose writes; ` +
      'stop that one first, or, if this is a clone, delete its directory and get a new one with "corral cluster add"'
    );
  }

  /** Counts the answers that are given as this host, at its name and at the addresses that the other hosts have for that name. */
  async countAnswers(): Promise<number> {
    const ask = (place: string): Promise<boolean> => this.network.isAnswering(place);
    const [atName, atAddresses] = await Promise.all([
      ask(this.host),
      this.#addressesAtOthers().then((addresses) => Promise.all(addresses.map(ask))),
    ]);
    return [atName, ...atAddresses].filter(Boolean).length;
  }

  /**
   * Resolves with `true` when the host's name leads to another process, and with `false` when the signal aborts. An answer is another
   * process's if this one has given fewer meanwhile. An id could not show that, because a clone of the memory would have it too.
   */
  async untilReplaced(words: HostWords, signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      const before = words.timeAnswerCount;
      // A directory that cannot be read is no evidence of another process.
      void this.#publishAddresses(words).catch(() => undefined);
      const answerCount = await this.countAnswers().catch(() => 0);
      if (answerCount > words.timeAnswerCount - before) return !signal.aborted;
      await pauseUnlessAborted(this.timers, CHECK_MS, signal);
    }
    return false;
  }

  /** The answer to `addr` has a line for each address of each other host, with the name and the address. */
  async #publishAddresses(words: HostWords): Promise<void> {
    const listLines = async (host: string): Promise<string[]> =>
      (await this.network.resolve(host)).map((address) => `${host} ${address}\n`);
    words.hostAddresses = (await Promise.all(this.network.otherHosts().map(listLines))).flat().join('');
  }

  /** The first host that knows the name decides, so that a dead host does not delay a start. */
  async #addressesAtOthers(): Promise<string[]> {
    if (isIP(this.host) !== 0) return [];
    let addresses: string[] = [];
    const ask = async (other: string): Promise<void> => {
      const lines = (await this.network.askAddresses(other)).split('\n').map((line) => line.split(' '));
      const found = lines.flatMap(([host, address = '']) => (host === this.host && isIP(address) !== 0 ? address : []));
      if (found.length === 0) throw new Error(`${other} has no address of ${this.host}`);
      addresses = found;
    };
    const first = Promise.any(this.network.otherHosts().map(ask)).catch(() => undefined);
    await endsWithin(this.timers, ASK_MS_MAX, first);
    return addresses;
  }
}

export function networkOf(directory: ClusterDirectory, self: ClusterHost): HostNetwork {
  const lookup = lastKnownLookup();
  const send = async (host: string, word: string, options: ConnectionOptions = {}): Promise<string> => {
    const reply = await sendFourLetterWord(host, PORTS.clients, word, { ...directory.tls(), lookup, ...options });
    return reply.kind === 'answer' ? reply.text : '';
  };
  const checkIsSelf = (_place: string, certificate: PeerCertificate): Error | undefined =>
    certificate.subject.CN === certificateNameOf(self)
      ? checkServerIdentity(self.host, certificate)
      : new Error('another host answers');
  return {
    otherHosts: () => hostsOf(directory.readCluster()).filter((host) => host !== self.host),
    resolve: (host) =>
      new Promise((resolve) => {
        lookup(host, { all: true }, (_error, found) => {
          resolve(Array.isArray(found) ? found.map(({ address }) => address) : []);
        });
      }),
    askAddresses: (host) => send(host, ADDRESSES_WORD),
    isAnswering: async (place) => (await send(place, TIME_WORD, { checkServerIdentity: checkIsSelf })) !== '',
  };
}
