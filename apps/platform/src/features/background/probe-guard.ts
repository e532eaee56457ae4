import { lastKnownLookup } from '@corral/client/internal';
import { isLoopback } from '@corral/primitives';
import { CheckDeniedError, portOf, type Probe, type Probes, type ProbeTarget } from '@corral/registry/internal';
import { RateLimiter } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import type { LookupAddress } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { networkInterfaces } from 'node:os';
import { NetworkList } from '../../core/security/network-list.js';
import type { PlatformSettings } from '../../core/settings/platform-settings.js';

/** Cloud metadata services listen on these addresses, and answer every program on the machine. */
const LINK_LOCAL = ['169.254.0.0/16', 'fe80::/10', 'fd00:ec2::254'];
const LOOPBACK = ['127.0.0.0/8', '::1', '0.0.0.0/8', '::'];
/** The limit on checks of one address and port, however many instances name it. */
const PER_TARGET_PER_SECOND_MAX = 20;

/**
 * The instances of one service may add this many new addresses and ports in a burst, and then `NEW_TARGETS_PER_SECOND_MAX`. That is enough
 * for any service, and too few to scan a network.
 */
const NEW_TARGETS_AT_ONCE_MAX = 10_000;
const NEW_TARGETS_PER_SECOND_MAX = 10;
const KNOWN_TARGETS_MAX = 100_000;

type GuardSettings = Pick<PlatformSettings, 'checksAllowedNetworks' | 'checksDeniedNetworks' | 'httpAddress'>;

/** Decides which addresses checks may reach, after names are resolved. */
export class ProbeGuard {
  readonly #clock: HostClock;
  readonly #allowed: NetworkList;
  readonly #denied: NetworkList;
  readonly #lookUpHost: LookupFunction = lastKnownLookup();
  readonly #ownPorts = new Set<number>();
  readonly #targets = new RateLimiter(PER_TARGET_PER_SECOND_MAX);

  readonly #newTargets = new RateLimiter(NEW_TARGETS_PER_SECOND_MAX, NEW_TARGETS_AT_ONCE_MAX);
  readonly #known = new Set<string>();

  constructor({ checksAllowedNetworks, checksDeniedNetworks, httpAddress }: GuardSettings, clock: HostClock) {
    this.#clock = clock;
    // Loopback is allowed for a platform that listens only there, because all its instances are on this machine.
    const byDefault = isLoopback(httpAddress) ? LINK_LOCAL : [...LINK_LOCAL, ...LOOPBACK];
    this.#allowed = new NetworkList(checksAllowedNetworks);
    this.#denied = new NetworkList(checksDeniedNetworks ?? byDefault);
  }

  /** Adds a port that the platform listens on, which checks may then not reach. */
  addOwnPort(port: number): void {
    this.#ownPorts.add(port);
  }

  /** Wraps the probes so that they reach only allowed addresses. */
  guard(probes: Probes): Probes {
    const { grpc, http, tcp } = probes;
    return { http: this.#guarded(http), tcp: this.#guarded(tcp), ...(grpc && { grpc: this.#guarded(grpc) }) };
  }

  /** @throws CheckDeniedError */
  check(address: string, port: number): void {
    if (this.#denied.has(address) && !this.#allowed.has(address)) {
      throw new CheckDeniedError(
        `checks may not reach ${address}; platform.registry.checks.allowedNetworks names exceptions`,
      );
    }
    if (this.#ownPorts.has(port) && isOwnAddress(address)) {
      throw new CheckDeniedError(`checks may not reach the platform's own port ${port}`);
    }
  }

  /** Returns the `lookup` function that a connection to this host must use. @throws CheckDeniedError if the host is a denied address */
  lookupFor(host: string, port: number, onLookup?: ProbeTarget['onLookup']): LookupFunction {
    if (isIP(host) !== 0) this.check(host, port);
    return this.#lookup(port, onLookup);
  }

  #guarded(probe: Probe): Probe {
    return async (target) => {
      const { address, service } = target.instance;
      // A redirect to another port counts as a further check, so that it cannot bypass any rule.
      const lookupFor = (port: number): LookupFunction => {
        this.#admit(service, `${address} ${port}`);
        if (this.#targets.take(`${address} ${port}`, this.#clock.nowMs()) > 0) {
          throw new CheckDeniedError(
            `too many checks of ${address}:${port}; at most ${PER_TARGET_PER_SECOND_MAX} in a second`,
            { isTemporary: true },
          );
        }
        return this.lookupFor(address, port, target.onLookup);
      };
      return probe({ ...target, lookup: lookupFor(portOf(target)), lookupFor } satisfies ProbeTarget);
    };
  }

  /** @throws CheckDeniedError when the instances of a service name too many addresses and ports in a short time */
  #admit(service: string, place: string): void {
    const target = `${service} ${place}`;
    if (this.#known.has(target)) return;
    if (this.#newTargets.take(service, this.#clock.nowMs()) > 0) {
      throw new CheckDeniedError(
        `service ${service} has too many new addresses and ports to check; they are checked later`,
        { isTemporary: true },
      );
    }
    if (this.#known.size >= KNOWN_TARGETS_MAX) this.#known.clear();
    this.#known.add(target);
  }

  /** Resolves names for a connection, so that the address that is checked is the one that is used. */
  #lookup(port: number, onLookup: ProbeTarget['onLookup']): LookupFunction {
    return (host, options, done) => {
      const onEnd = onLookup?.();
      this.#lookUpHost(host, { all: true }, (error, found) => {
        onEnd?.();
        const addresses = found as LookupAddress[];
        if (error !== null) return done(error, '', 0);
        try {
          for (const { address } of addresses) this.check(address, port);
        } catch (denied) {
          return done(denied as Error, '', 0);
        }
        if (options.all === true) done(null, addresses);
        else done(null, addresses[0]!.address, addresses[0]!.family);
      });
    };
  }
}

function isOwnAddress(address: string): boolean {
  const own = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return new NetworkList([...LOOPBACK, ...own.map((each) => each.address)]).has(address);
}
