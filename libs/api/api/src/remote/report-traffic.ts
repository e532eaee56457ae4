import type { InstanceRef, TrafficSource } from '../contract/registry/registry.js';
import { TRAFFIC } from '../contract/registry/traffic.js';
import type { Connection } from './connection.js';
import { routesOf } from './routes.js';

const EVERY_MS = 2000;

/** Reports the traffic of an instance until nobody looks any more. After a failure it ends too, because the link asks again. */
export async function reportTraffic(
  connection: Connection,
  instance: InstanceRef,
  meter: TrafficSource,
  signal: AbortSignal,
): Promise<void> {
  const { report } = routesOf(connection, TRAFFIC);
  try {
    while ((await report({ ...instance, ...meter.read() }, { signal, isBackground: true })).isWanted)
      await connection.clock.background.sleep(EVERY_MS, signal);
  } catch {
    // The viewer sees the instance as silent.
  }
}
