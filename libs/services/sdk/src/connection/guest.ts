/**
 * A developer's process beside a shared environment is a guest: it reads the configuration and calls the services, but nothing there may come
 * to depend on it. It is not registered (`registrar.ts`), takes no role (`resolve-options.ts`), and is no subscriber, so never a canary.
 * A process in a lane is a guest too, and registers where only the requests of that lane find it.
 */
import { InvalidOptionError } from '@corral/client';
import { isLaneName, LANE_RULE, shownValue } from '@corral/primitives';
import { Reach } from '@corral/recipes/internal';
import type { InstancePool, PoolOptions, ServiceInstance } from '@corral/registry';
import { checkPoolOptions, PoolCaller, ViewPool } from '@corral/registry/internal';
import type { Ports } from '../ports/ports.js';

/** A service of `CORRAL_LOCAL_SERVICES`. */
export type LocalService = Required<Pick<ServiceInstance, 'address' | 'port' | 'service'>>;

/** @throws InvalidOptionError, because a mistyped value must not let a laptop take the team's calls */
export function isGuest(): boolean {
  const value = process.env['CORRAL_GUEST'] || 'false';
  if (['true', '1', 'consumer', 'false', '0'].includes(value))
    return ownLane() !== undefined || (value !== 'false' && value !== '0');
  throw new InvalidOptionError('CORRAL_GUEST', `must be true, false or consumer, not ${shownValue(value)}`);
}

/** Returns the lane of this process. @throws InvalidOptionError, because a preview must not start as an ordinary replica */
export function ownLane(): string | undefined {
  const lane = process.env['CORRAL_LANE'] || undefined;
  if (lane === undefined || isLaneName(lane)) return lane;
  throw new InvalidOptionError('CORRAL_LANE', `${LANE_RULE}, not ${shownValue(lane)}`);
}

/** A guest takes messages only if its developer says that the broker is not the team's. @throws InvalidOptionError */
export function mayConsume(): boolean {
  return !isGuest() || process.env['CORRAL_GUEST'] === 'consumer';
}

/** @throws InvalidOptionError */
export function localServices(): LocalService[] {
  const entries = (process.env['CORRAL_LOCAL_SERVICES'] ?? '').split(',').filter((entry) => entry.trim() !== '');
  return entries.map((entry) => {
    const [, service, address, port] = /^([^=\s]+)=(?:http:\/\/)?\[?([^\]/]+?)\]?:(\d+)\/?$/.exec(entry.trim()) ?? [];
    if (service !== undefined) return { service, address: address!, port: Number(port) };
    throw new InvalidOptionError(
      'CORRAL_LOCAL_SERVICES',
      `must be a list such as catalog=127.0.0.1:3001, not ${JSON.stringify(entry)}`,
    );
  });
}

/** Returns the same ports unless the process is a guest. */
export function limitIfGuest(ports: Ports): Ports {
  if (!isGuest()) return ports;
  const { configuration, discovery } = ports;
  const services = localServices();
  return {
    ...ports,
    configuration: {
      subscribe: (scope, options) => configuration.subscribe(scope, { ...options, acknowledge: false }),
    },
    discovery: {
      reach: discovery.reach,
      register: (spec, call) => discovery.register(spec, call),
      pool: (service, options) => {
        const own = services.filter((each) => each.service === service);
        // An ejection testifies against an instance, and a laptop's network proves nothing about it. A drain waits for a caller that
        // confirms, and a laptop may stand at a breakpoint.
        return own.length === 0
          ? discovery.pool(service, { ...options, confirmsDrains: false, ejection: false })
          : fixedPool(ports, own, options);
      },
    },
  };
}

/** The addresses were chosen by hand, so no filter applies to them, and their port stands for any named one. */
function fixedPool(
  { connection }: Ports,
  own: readonly LocalService[],
  { portName, strategy }: PoolOptions,
): InstancePool {
  const { clock } = connection;
  const instances = own.map((each): ServiceInstance => ({
    ...each,
    ...(portName !== undefined && { ports: { [portName]: each.port } }),
    id: `${each.address}:${each.port}`,
    metadata: {},
    weight: 1,
    status: 'UP',
    health: 'unknown',
    registeredAtMs: 0,
    serviceType: 'STATIC',
  }));
  const nothing = (): void => undefined;
  return new ViewPool(
    {
      service: own[0]!.service,
      instances,
      isStale: false,
      ready: () => Promise.resolve(),
      onChange: () => nothing,
      close: nothing,
    },
    checkPoolOptions({ portName, strategy }),
    { timers: clock, random: Math.random, closed: new AbortController().signal, reach: new Reach(clock) },
    new PoolCaller(clock, false),
  );
}
