/** What one change costs with a fixed number of subscribers, whatever the size of the fleet around them. */
import { setTimeout as delay } from 'node:timers/promises';
import { median } from '../statistics.js';
import { Application } from './application.js';
import { requestOf } from './caller.js';
import { EventStream } from './event-stream.js';
import type { Fleet } from './fleet.js';
import { cpuUsOf } from './usage.js';

export const CHANGE_SUBSCRIBERS = 100;
const SERVICE_INSTANCES = 50;
const WARM_UP_CHANGES = 100;
/** A full garbage collection of a large platform takes seconds of CPU, and distorts the one pair that it falls into. */
const WINDOW_PAIRS = 3;

export interface ChangeCost {
  /** From the request until the last subscriber has the change; the median. */
  readonly latencyMs: number;
  /** Of all five servers, less what they use for the rest of the fleet in the same time; the median of the pairs of windows. */
  readonly cpuMs: number;
}

/** An instance changes its weight. */
export async function measureInstanceChange(fleet: Fleet): Promise<ChangeCost> {
  const [service, host] = [fleet.newService(), fleet.newHost()];
  fleet.services.push(service);
  while (host.instances.size < SERVICE_INSTANCES) await host.register(service, fleet.newName('instance'));
  const path = `${service.path}/instances/${[...service.live][0]}`;
  return measure(fleet, {
    watchPath: () => `${service.path}/watch`,
    change: (round) => host.caller.send(requestOf('PATCH', path, { weight: round + 2 })),
  });
}

/** An application gets a release. */
export async function measureRelease(fleet: Fleet): Promise<ChangeCost> {
  const application = new Application('team-0', fleet.newName('application'));
  const { caller } = fleet;
  await application.publish(caller, -1);
  return measure(fleet, {
    watchPath: () => `${application.path}/watch?instance=${fleet.newName('subscriber')}`,
    change: (round) => application.publish(caller, round),
  });
}

interface Subject {
  watchPath(): string;
  change(round: number): Promise<unknown>;
}

async function measure({ cluster, network, options }: Fleet, subject: Subject): Promise<ChangeCost> {
  let onEvent = (): void => undefined;
  const reachedAll = (): Promise<void> =>
    new Promise((resolve) => {
      let events = 0;
      onEvent = () => ++events === CHANGE_SUBSCRIBERS && resolve();
    });
  const opened = reachedAll();
  const streams = Array.from(
    { length: CHANGE_SUBSCRIBERS },
    () => new EventStream(network.route(), subject.watchPath(), () => onEvent()),
  );
  await opened;
  let round = 0;
  const changeOnce = async (): Promise<number> => {
    const startMs = performance.now();
    const [reachedMs] = await Promise.all([reachedAll().then(() => performance.now()), subject.change(round++)]);
    return reachedMs - startMs;
  };
  while (round < WARM_UP_CHANGES) await changeOnce();

  // Both windows span one heartbeat interval, so they contain the same background work.
  const windowMs = options.heartbeatMs;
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
  for (const stream of streams) stream.close();
  return { latencyMs: median(latenciesMs), cpuMs: median(cpusMs) };
}
