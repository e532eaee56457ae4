/** What one change costs with a fixed number of subscribers, whatever the size of the fleet around them. */
import { setTimeout as delay } from 'node:timers/promises';
import { median } from '../../statistics.js';
import { Application } from '../application.js';
import { cpuUsOf } from '../usage.js';
import type { CorralFleet } from './clients.js';
import { EventStream } from './event-stream.js';
import { requestOf } from './http.js';
import { applicationPath, servicePath } from './paths.js';

export const CHANGE_SUBSCRIBERS = 100;
const SERVICE_INSTANCES = 50;
const WARM_UP_CHANGES = 100;
/**
 * Several pairs of windows are measured, because a full garbage collection of a large platform takes seconds of CPU and distorts the pair
 * that it falls into.
 */
const WINDOW_PAIRS = 3;

export interface ChangeCost {
  /** The median time from the request until the last subscriber has the change. */
  readonly latencyMs: number;
  /**
   * The CPU time of all five servers, less what they use for the rest of the fleet in the same time. It is the median of the pairs of
   * windows.
   */
  readonly cpuMs: number;
}

/** Measures the cost of changing the weight of one instance. */
export async function measureInstanceChange(fleet: CorralFleet): Promise<ChangeCost> {
  const [service, host] = [fleet.newService(), fleet.newHost()];
  fleet.services.push(service);
  while (host.leases.size < SERVICE_INSTANCES) await host.register(service, fleet.newName('instance'));
  const { publisher } = fleet.clients;
  const path = `${servicePath(service)}/instances/${[...service.live][0]}`;
  return measure(fleet, {
    watchPath: () => `${servicePath(service)}/watch`,
    change: (round) => publisher.send(requestOf('PATCH', path, { weight: round + 2 })),
  });
}

/** Measures the cost of one release of an application. */
export async function measureRelease(fleet: CorralFleet): Promise<ChangeCost> {
  const application = new Application('team-0', fleet.newName('application'));
  await fleet.clients.publish(application, -1);
  return measure(fleet, {
    watchPath: () => `${applicationPath(application)}/watch?instance=${fleet.newName('subscriber')}`,
    change: (round) => fleet.clients.publish(application, round),
  });
}

interface Subject {
  watchPath(): string;
  change(round: number): Promise<unknown>;
}

async function measure({ clients, cluster }: CorralFleet, subject: Subject): Promise<ChangeCost> {
  let onEvent = (): void => undefined;
  const reachedAll = (): Promise<void> =>
    new Promise((resolve) => {
      let events = 0;
      onEvent = () => ++events === CHANGE_SUBSCRIBERS && resolve();
    });
  const opened = reachedAll();
  const streams = Array.from(
    { length: CHANGE_SUBSCRIBERS },
    () => new EventStream(clients.network.route(), () => onEvent()),
  );
  for (const stream of streams) void stream.follow(subject.watchPath());
  await opened;
  let round = 0;
  const changeOnce = async (): Promise<number> => {
    const startMs = performance.now();
    const [reachedMs] = await Promise.all([reachedAll().then(() => performance.now()), subject.change(round++)]);
    return reachedMs - startMs;
  };
  while (round < WARM_UP_CHANGES) await changeOnce();

  // Both windows span one heartbeat interval, so they contain the same background work.
  const windowMs = clients.times.heartbeatMs;
  const latenciesMs: number[] = [];
  const cpusMs: number[] = [];
  while (cpusMs.length < WINDOW_PAIRS) {
    const [startUs, earlierChanges] = [cpuUsOf(cluster.servers), latenciesMs.length];
    await delay(windowMs);
    const quietUs = cpuUsOf(cluster.servers);
    for (const endMs = performance.now() + windowMs; performance.now() < endMs;) latenciesMs.push(await changeOnce());
    const changesUs = cpuUsOf(cluster.servers) - quietUs - (quietUs - startUs);
    cpusMs.push(changesUs / 1000 / (latenciesMs.length - earlierChanges));
  }
  for (const stream of streams) stream.interrupt();
  return { latencyMs: median(latenciesMs), cpuMs: median(cpusMs) };
}
