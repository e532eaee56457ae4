/** Instances, services, subscribers, connections and releases that come and go, while the size of the fleet stays the same. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Fleet } from '../../fleet/fleet.js';

const SHORT_LIVED_INSTANCES = 5;
/**
 * For each application, a store keeps 200 releases, the endings of 100 subscribers, and unused documents for an hour. Only a few applications
 * get releases and new subscribers, so that these bounds are reached during the warm-up.
 */
const CHANGING_APPLICATIONS = 2;
const DOCUMENT_VARIANTS = 8;

interface Activity {
  readonly name: string;
  /** How often the activity runs per second in a fleet of 10,000 instances. */
  readonly perSecond: number;
  act(fleet: Fleet): Promise<unknown> | void;
}

const ACTIVITIES: readonly Activity[] = [
  { name: 'instances replaced', perSecond: 3, act: (fleet) => replaceInstance(fleet, false) },
  { name: 'instances crashed', perSecond: 1, act: (fleet) => replaceInstance(fleet, true) },
  { name: 'services came and went', perSecond: 0.25, act: runShortLivedService },
  { name: 'subscribers replaced', perSecond: 1, act: replaceSubscriber },
  { name: 'subscribers reconnected', perSecond: 0.5, act: (fleet) => fleet.pick(fleet.subscribers).move() },
  { name: 'watchers reconnected', perSecond: 0.5, act: (fleet) => fleet.pick(fleet.services).watcher.move() },
  { name: 'hosts reconnected', perSecond: 0.05, act: (fleet) => fleet.pick(fleet.hosts).move() },
  { name: 'releases', perSecond: 1, act: release },
];

/** Runs all activities until `untilMs`, `pace` times as often as usual. @returns how often each ran */
export async function churn(fleet: Fleet, untilMs: number, pace: number): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  const repeat = async (activity: Activity): Promise<void> => {
    const intervalMs = 1000 / (activity.perSecond * pace * (fleet.instances / 10_000));
    for (let dueMs = performance.now(); dueMs < untilMs && performance.now() < untilMs; dueMs += intervalMs) {
      await delay(Math.max(0, dueMs - performance.now()));
      await activity.act(fleet);
      counts.set(activity.name, (counts.get(activity.name) ?? 0) + 1);
    }
  };
  await Promise.all(ACTIVITIES.map(repeat));
  return counts;
}

async function replaceInstance(fleet: Fleet, crashes: boolean): Promise<void> {
  const host = fleet.pick(fleet.hosts);
  const { id, service } = fleet.pick([...host.leases.values()].filter((each) => each.id.startsWith('instance-')));
  if (crashes) host.abandon(id);
  else await host.deregister(id);
  await host.register(service, fleet.newName('instance'));
}

async function runShortLivedService(fleet: Fleet): Promise<void> {
  const [service, host] = [fleet.newService(), fleet.pick(fleet.hosts)];
  while (service.live.size < SHORT_LIVED_INSTANCES) await host.register(service, fleet.newName('job'));
  while (!service.isConverged) await delay(50);
  for (const id of [...service.live]) await host.deregister(id);
  service.watcher.close();
}

function replaceSubscriber(fleet: Fleet): void {
  const changing = fleet.applications.slice(0, CHANGING_APPLICATIONS);
  const old = fleet.pick(fleet.subscribers.filter(({ application }) => changing.includes(application)));
  old.close();
  fleet.subscribers[fleet.subscribers.indexOf(old)] = fleet.newSubscriber(old.application);
}

function release(fleet: Fleet): Promise<void> {
  const application = fleet.pick(fleet.applications.slice(0, CHANGING_APPLICATIONS));
  return fleet.clients.publish(application, application.release % DOCUMENT_VARIANTS);
}
