import { type HostClock, pauseUnlessAborted } from '@corral/client/internal';
import type { Active } from '@corral/failover';
import { type Logger, messageOf } from '@corral/primitives';
import { type Ports, RoleHolders, ServiceRoutes } from '@corral/sdk/internal';
import type { UpstreamSpec } from '../run/options.js';
import type { Route, Target } from './forward-request.js';
import { UpstreamListener } from './upstream-listener.js';

/** The program's calls cause the warnings, so an upstream logs at most one in this time. */
const WARNING_INTERVAL_MS = 10_000;
/** A program may have no time limit, and its group may be mistyped. */
const VACANT_MS_MAX = 30_000;
const POLL_MS = 250;

/** The ports on loopback through which a program calls other services. */
export class Upstreams {
  readonly #ports: Ports;
  readonly #clock: HostClock;
  readonly #holders: RoleHolders;
  readonly #logger: Logger;
  readonly #listeners: UpstreamListener[] = [];

  constructor(ports: Ports, logger: Logger) {
    this.#ports = ports;
    this.#clock = ports.connection.clock;
    this.#holders = new RoleHolders(ports.coordination, ports.discovery, this.#clock);
    this.#logger = logger;
  }

  /** Corral need not be reachable yet, because a call waits for the instances. @throws AgentSetupError, InvalidInstanceError */
  async add(spec: UpstreamSpec): Promise<void> {
    const listener = new UpstreamListener(this.#routeOf(spec), this.#clock);
    this.#listeners.push(listener);
    await listener.listen(spec.port);
  }

  /** Lets the requests under way finish for up to `graceMs`, because the program of a sidecar may still be running. */
  async close(graceMs: number): Promise<void> {
    const endsAtMs = this.#clock.nowMs() + graceMs;
    while (this.#listeners.some(({ isBusy }) => isBusy) && this.#clock.nowMs() < endsAtMs)
      await this.#clock.sleep(POLL_MS);
    for (const listener of this.#listeners) listener.close();
    this.#holders.close();
    await this.#ports.connection.close();
  }

  #routeOf({ isActive, name, portName }: UpstreamSpec): Route {
    const [clock, holders] = [this.#clock, this.#holders];
    const options = { services: isActive ? [] : [name], portName };
    const routes = new ServiceRoutes(this.#ports.discovery, options, { holders, clock, vacantMsMax: VACANT_MS_MAX });
    const upstream = isActive ? `${name}.active` : name;
    let warnedAtMs = -Infinity;
    const route: Route = {
      call: (signal, send) =>
        routes.call(`http://${upstream}`, {
          signal,
          body: undefined,
          timeoutMs: Infinity,
          send: (url) => send(targetOf(url)),
        }),
      onFailure: (error) => {
        if (clock.nowMs() - warnedAtMs < WARNING_INTERVAL_MS) return;
        warnedAtMs = clock.nowMs();
        this.#logger('warn', 'failed to pass on a call', { upstream, error: messageOf(error) });
      },
    };
    if (!isActive) return route;
    // The second call begins the watch, so that the active is known if Corral is down by the time of the program's first call.
    holders
      .activeOf(name)
      .then(() => holders.activeOf(name))
      .catch(() => undefined);
    return { ...route, untilReplaced: (signal) => this.#untilReplaced(name, signal) };
  }

  async #untilReplaced(group: string, signal: AbortSignal): Promise<void> {
    const activeNow = (): Promise<Active | undefined> =>
      this.#holders.activeOf(group, { signal }).catch(() => undefined);
    const first = await activeNow();
    while (!signal.aborted && ((await activeNow())?.address ?? first?.address) === first?.address) {
      // A successor may have the address of the active that it replaces, as a pod of a StatefulSet does.
      if (first !== undefined && (await this.#holders.isLost(group, first).catch(() => false))) return;
      await pauseUnlessAborted(this.#clock, POLL_MS, signal);
    }
  }
}

function targetOf(url: string): Target {
  const { hostname, port, protocol } = new URL(url);
  const isTls = protocol === 'https:';
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || (isTls ? 443 : 80), isTls };
}
