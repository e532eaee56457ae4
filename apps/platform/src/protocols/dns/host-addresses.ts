import type { HostClock } from '@corral/timing';
import { lookup, Resolver as Resolving } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import type { Resolver } from './dns-forwarder.js';

/** Less than clients wait for the platform, so that they still get the alias. */
const TIMEOUT_MS = 2_000;
/** The least time for which an answer is reused: queries cannot multiply into lookups. */
const KEPT_MS_MIN = 1_000;

/** Looks up the host names that instances have in place of an address. */
export class HostAddresses {
  readonly #resolver: Resolving | undefined;
  readonly #clock: HostClock;
  readonly #keptMs: number;
  readonly #lookups = new Map<string, Promise<readonly string[]>>();

  /** Without resolvers it asks the system's. */
  constructor(resolvers: readonly Resolver[], ttlS: number, clock: HostClock) {
    this.#clock = clock.background;
    this.#keptMs = Math.max(KEPT_MS_MIN, ttlS * 1_000);
    if (resolvers.length === 0) return;
    this.#resolver = new Resolving({ timeout: TIMEOUT_MS / 2, tries: 1 });
    this.#resolver.setServers(resolvers.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`));
  }

  /** Never rejects: a host that cannot be resolved in time has no addresses. */
  find(host: string, type: 'A' | 'AAAA'): Promise<readonly string[]> {
    const key = `${type} ${host.toLowerCase()}`;
    const known = this.#lookups.get(key);
    if (known !== undefined) return known;
    const answer = this.#ask(host, type).catch(() => []);
    // Until it is answered, even too late, no second lookup starts.
    void answer.then((addresses) => {
      this.#lookups.set(key, answer);
      this.#clock.setTimeout(() => this.#lookups.delete(key), addresses.length > 0 ? this.#keptMs : KEPT_MS_MIN);
    });
    const timely = new Promise<readonly string[]>((resolve) => {
      this.#clock.setTimeout(() => resolve([]), TIMEOUT_MS);
      void answer.then(resolve);
    });
    this.#lookups.set(key, timely);
    return timely;
  }

  async #ask(host: string, type: 'A' | 'AAAA'): Promise<readonly string[]> {
    if (this.#resolver !== undefined)
      return type === 'A' ? this.#resolver.resolve4(host) : this.#resolver.resolve6(host);
    return (await lookup(host, { all: true, family: type === 'A' ? 4 : 6 })).map(({ address }) => address);
  }
}
