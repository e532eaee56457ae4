import type { Active } from '@corral/failover';
import { isLanesService, type Logger, messageOf } from '@corral/primitives';
import type { CallTarget, InstancePool } from '@corral/registry';
import { LanePool, outsideLanes, runInLane } from '@corral/registry/internal';
import { callActive, ownLane, type Ports, RoleHolders } from '@corral/sdk/internal';
import { type HostClock, limitLog, onAbort, pauseUnlessAborted } from '@corral/timing';
import type { UpstreamSpec } from '../run/options.js';
import { PreviewCalls } from './preview-calls.js';
import type { Route, Target } from './route.js';
import { UpstreamListener } from './upstream-listener.js';

/** The program's calls cause the warnings, so an upstream logs at most one in this time. */
const WARNING_INTERVAL_MS = 10_000;
/** A program may have no time limit, and its group may be mistyped. */
const VACANT_MS_MAX = 30_000;
const POLL_MS = 250;

/** The ports on loopback through which a program calls other services. */
export class Upstreams {
  readonly previewCalls: PreviewCalls;
  readonly #ports: Ports;
  readonly #clock: HostClock;
  readonly #holders: RoleHolders;
  readonly #logger: Logger;
  readonly #lane: string | undefined;
  readonly #listeners: UpstreamListener[] = [];

  /** With a lane, every call runs in it. */
  constructor(ports: Ports, logger: Logger, lane = ownLane()) {
    this.#lane = lane;
    this.#ports = ports;
    this.#clock = ports.connection.clock;
    this.previewCalls = new PreviewCalls(this.#clock);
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
    const upstream = isActive ? `${name}.active` : name;
    const warn = (error: unknown): void =>
      this.#logger('warn', 'failed to pass on a call', { upstream, error: messageOf(error) });
    const onFailure = limitLog(clock, warn, WARNING_INTERVAL_MS);
    const onLaneFailure = (): void => this.previewCalls.note();
    if (!isActive) {
      const pool = this.#ports.discovery.pool(name, { portName });
      return {
        lane: this.#lane,
        call: (signal, send, lane = this.#lane) => {
          const sendTo = ({ instance, url }: CallTarget): ReturnType<typeof send> => {
            const target = targetOf(url, instance.id);
            const isPreview = lane !== undefined && isLanesService(instance.service);
            return isPreview ? this.previewCalls.during(() => send(target)) : send(target);
          };
          const call = (): ReturnType<typeof send> => pool.call(sendTo, { signal, timeoutMs: Infinity });
          // The answer of one request may start the next of its connection, which must not inherit its lane.
          return lane === undefined ? outsideLanes(call) : runInLane(lane, call);
        },
        hold: ({ id }, signal, onDrain) => hold(pool, id!, signal, onDrain),
        onFailure,
        onLaneFailure,
      };
    }
    // The second call begins the watch, so that the active is known if Corral is down by the time of the program's first call.
    holders
      .activeOf(name)
      .then(() => holders.activeOf(name))
      .catch(() => undefined);
    const actives = { holders, clock, vacantMsMax: VACANT_MS_MAX };
    return {
      lane: this.#lane,
      call: (signal, send) =>
        callActive(actives, name, (url) => send(targetOf(url)), {
          scheme: portName,
          signal,
          timeoutMs: undefined,
          isRepeatable: true,
        }),
      untilReplaced: (signal) => this.#untilReplaced(name, signal),
      onFailure,
      onLaneFailure,
    };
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

/** An instance that only fails its check keeps its connections, because it may recover. */
function hold(pool: InstancePool, id: string, signal: AbortSignal, onDrain: () => void): void {
  const check = (): void => {
    const instances = pool instanceof LanePool ? [...pool.instances, ...pool.laneInstances] : pool.instances;
    if ((instances.find((each) => each.id === id)?.status ?? 'DRAINING') !== 'DRAINING') return;
    stopListening();
    onDrain();
  };
  const stopListening = pool.onChange(check);
  onAbort(signal, stopListening);
  onAbort(signal, pool.hold(id));
  check();
}

function targetOf(origin: string, id?: string): Target {
  const [, scheme, host, port] = /^(https?):\/\/\[?(.*?)\]?(?::(\d+))?$/.exec(origin)!;
  const isTls = scheme === 'https';
  return { host: host!, port: Number(port) || (isTls ? 443 : 80), isTls, id };
}
