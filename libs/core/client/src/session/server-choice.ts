import { parseEnsemble } from '@corral/model';
import { Backoff, type BackoffLimits, counterOf, formatHost, isLoopback, type Zxid } from '@corral/primitives';
import type { HostAddress } from '../ports/transport.js';
import { memberAddresses } from '../surveys/member-addresses.js';

/** The servers that a client connects to. */
interface ServerChoice {
  readonly preferred: readonly HostAddress[];
  /** These are tried only when the preferred ones have failed for several rounds, because each may cost a whole connect timeout. */
  readonly fallbacks: readonly HostAddress[];
}

const includesHost = (hosts: readonly HostAddress[], { host, port }: HostAddress): boolean =>
  hosts.some((each) => each.host === host && each.port === port);

/**
 * Chooses a client's servers from its connect string and the ensemble's members. The connect string stands until a change of the members
 * has outdated it, because it may name some members on purpose, such as those of one region.
 */
export class ServerChooser {
  readonly #configured: readonly HostAddress[];
  #members: readonly HostAddress[] = [];
  /** The members that the connect string left out while it was still right. */
  #omitted: readonly HostAddress[] | undefined;
  #hasChanged = false;
  /** Whether the client reaches members at the addresses that the ensemble gives them. Behind NAT or a proxy it does not. */
  #isDirect = false;

  constructor(configured: readonly HostAddress[]) {
    this.#configured = configured;
  }

  /** Whether the connect string leads to several members without naming any, as a DNS name or a proxy does. */
  get isIndirect(): boolean {
    return !this.#isDirect && this.#members.length > 1;
  }

  get choice(): ServerChoice {
    const [configured, members] = [this.#configured, this.#members];
    const outdated = without(configured, members);
    if (!this.#hasChanged || outdated.length === 0 || members.length === 0)
      return { preferred: configured, fallbacks: [] };
    // Seen through a tunnel, a member's loopback address belongs to this machine, where another ensemble may listen.
    if (!this.#isDirect) return { preferred: configured, fallbacks: members.filter(({ host }) => !isLoopback(host)) };
    const wanted = without(members, this.#omitted ?? []);
    const preferred = wanted.length > 0 ? wanted : members;
    return { preferred, fallbacks: [...without(members, preferred), ...outdated] };
  }

  /** `configuration` is the text of `/zookeeper/config`, and `current` the server that has sent it. */
  learn(configuration: string, current: HostAddress): void {
    const configured = this.#configured;
    const members = memberAddresses(configuration, configured.map(formatHost).join()).flatMap(({ host, port }) =>
      port === undefined ? [] : { host, port },
    );
    this.#members = members;
    this.#omitted ??= without(configured, members).length === 0 ? without(members, configured) : [];
    this.#isDirect ||= [current, ...configured].some((server) => includesHost(members, server));
    this.#hasChanged = counterOf((parseEnsemble(configuration)?.version ?? 0) as Zxid) !== 0;
  }

  /** Takes the servers that have answered a probe. Members that answer are a better choice than a connect string with dead addresses. */
  probed(answering: readonly HostAddress[]): void {
    this.#isDirect ||=
      without(this.#configured, answering).length > 0 && without(answering, this.#configured).length > 0;
  }
}

const without = (hosts: readonly HostAddress[], others: readonly HostAddress[]): HostAddress[] =>
  hosts.filter((host) => !includesHost(others, host));

/** Clients that lose their server at once reconnect spread over this time. */
const RETURN_JITTER_MS = 30;
/** So many rounds outlast even a slow election, during which a holder of a lock has no time for addresses that are probably dead. */
const ROUNDS_WITHOUT_FALLBACK = 12;

/** The server to try next, and the wait before. */
interface Attempt {
  readonly address: HostAddress;
  readonly delayMs: number;
}

/**
 * Tries the hosts round robin, in an order that is shuffled once, so that clients spread over an ensemble. Between rounds there is a backoff with
 * jitter.
 */
export class HostRotation {
  #hosts: readonly HostAddress[];
  #fallbacks: readonly HostAddress[] = [];
  #fallbackCount = 0;
  #isFallbackDue = false;
  readonly #random: () => number;
  readonly #backoff: Backoff;
  #next = 0;
  /** Failed attempts since the last established connection. */
  #failures = 0;

  constructor(hosts: readonly HostAddress[], random: () => number, limits: BackoffLimits) {
    this.#random = random;
    this.#backoff = new Backoff(limits, random);
    this.#hosts = this.#shuffled(hosts);
  }

  #shuffled(hosts: readonly HostAddress[]): HostAddress[] {
    return hosts
      .map((host) => ({ host, rank: this.#random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ host }) => host);
  }

  /** Replaces the hosts. `current` comes last in the next round, because that round begins when it has failed. */
  use({ fallbacks, preferred }: ServerChoice, current: HostAddress): void {
    this.#fallbacks = fallbacks;
    if (preferred.length === this.size && preferred.every((host) => includesHost(this.#hosts, host))) return;
    this.#hosts = this.#shuffled(preferred);
    this.#next = this.#hosts.findIndex((host) => includesHost([current], host)) + 1;
  }

  get size(): number {
    return this.#hosts.length;
  }

  /** A connection is established: resets the backoff. */
  worked(): void {
    this.#failures = 0;
    this.#isFallbackDue = false;
    this.#backoff.reset();
  }

  /** `afterLoss`: an established connection was lost. */
  next(afterLoss: boolean): Attempt {
    if (this.#isFallbackDue && this.#fallbacks.length > 0) {
      this.#isFallbackDue = false;
      return { address: this.#fallbacks[this.#fallbackCount++ % this.#fallbacks.length]!, delayMs: 0 };
    }
    const address = this.#hosts[this.#next % this.#hosts.length]!;
    this.#next = (this.#next + 1) % this.#hosts.length;
    const delayMs = this.#delayMs(afterLoss);
    this.#failures += 1;
    this.#isFallbackDue = this.#failures % this.size === 0 && this.#failures >= ROUNDS_WITHOUT_FALLBACK * this.size;
    return { address, delayMs };
  }

  /** Tries this host next, if it is one of the list. */
  prefer(address: HostAddress): void {
    const at = this.#hosts.findIndex(({ host, port }) => host === address.host && port === address.port);
    if (at >= 0) this.#next = at;
    const fallbackAt = this.#fallbacks.findIndex((host) => includesHost([address], host));
    this.#isFallbackDue = fallbackAt >= 0;
    if (this.#isFallbackDue) this.#fallbackCount = fallbackAt;
  }

  #delayMs(afterLoss: boolean): number {
    if (afterLoss) return this.#random() * RETURN_JITTER_MS;
    const isRoundOver = this.#failures > 0 && this.#failures % this.#hosts.length === 0;
    return isRoundOver ? this.#backoff.nextDelayMs() : 0;
  }
}
