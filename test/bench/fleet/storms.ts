/** The storms that a fleet must survive, judged at its consumers. */
import { setTimeout as delay } from 'node:timers/promises';
import type { FleetStorm } from '../options.js';
import { type Fleet, inParallel } from './fleet.js';
import type { Host, Lease } from './host.js';
import { killAll, type Server } from './server.js';

const REDEPLOY_MS = 60_000;
/** A dead instance is waited for this many TTLs, which is twice the goal. */
const DEAD_TTLS_MAX = 4;

/** What a storm has done to the fleet. */
export interface Damage {
  readonly startMs: number;
  /** A lease counts as renewed by a heartbeat that was sent after this time. */
  readonly sinceMs: number;
  /** The servers that stay down. */
  readonly down: readonly Server[];
  /** An instance that died with them. */
  readonly dead?: DeadInstance | undefined;
}

interface DeadInstance {
  /** When its watcher stopped listing it. */
  unlistedAtMs: number | undefined;
}

export interface Storm {
  readonly title: string;
  strike(fleet: Fleet): Promise<Damage>;
}

export interface Recovery {
  /** The time from the start of the storm until all watchers and subscribers are connected and current. */
  readonly consumersMs: number;
  /** The time until every lease has also been renewed, which takes about one heartbeat interval or more. */
  readonly convergedMs: number;
}

export interface DeadListing {
  /** How long the dead instance stayed listed. If it has not left, this is the time for which it was watched. */
  readonly listedMs: number;
  readonly hasLeft: boolean;
}

export const STORMS: Readonly<Record<FleetStorm, Storm>> = {
  leader: { title: 'kill -9 of the leader', strike: async (fleet) => kill(await fleet.cluster.leader()) },
  redeploy: { title: 'a fifth redeployed in a minute', strike: redeploy },
  platform: { title: 'kill -9 of a platform or follower', strike: killPlatform },
  restart: { title: 'kill -9 and restart of all servers', strike: restartAll },
};

/** The platform with the most clients, or in etcd the follower. */
export async function busiestServer(fleet: Fleet): Promise<Server> {
  const { members, platforms } = fleet.cluster;
  const leader = await fleet.cluster.leader();
  const candidates = platforms.length > 0 ? [...platforms] : members.filter((member) => member !== leader);
  return candidates.sort((a, b) => clientsAt(fleet, b).total - clientsAt(fleet, a).total)[0]!;
}

/** How many leases were last renewed at a server, and how many subscribers are connected to it. */
export function clientsAt(fleet: Fleet, { port }: Server): { leases: number; subscribers: number; total: number } {
  const leases = leasesOf(fleet).filter(({ lease }) => lease.port === port).length;
  const subscribers = fleet.subscribers.filter((subscriber) => subscriber.port === port).length;
  return { leases, subscribers, total: leases + subscribers };
}

/**
 * Waits until the fleet has got over the damage. First one in a hundred applications gets a release and as many hosts replace an
 * instance, so that consumers must learn something new to converge.
 */
export async function recover(fleet: Fleet, { sinceMs, startMs }: Damage): Promise<Recovery> {
  const { clients } = fleet;
  const published = everyHundredth(fleet.applications).map((each) => clients.publish(each, each.release));
  const replaced = everyHundredth(fleet.hosts).map((host) => fleet.replace(host, [...host.leases.keys()][0]!));
  await fleet.finished(Promise.all([...published, ...replaced]), () => 'a write has not been confirmed');
  await fleet.converged(0);
  const consumersMs = performance.now() - startMs;
  await fleet.converged(sinceMs);
  return { consumersMs, convergedMs: performance.now() - startMs };
}

/**
 * A lease that was mishandled ends late, so this lets the fleet run until one TTL after its consumers were current. It then waits for the
 * dead instance, if there is one. @returns how long that instance stayed listed
 */
export async function observe(
  { clients }: Fleet,
  { dead, startMs }: Damage,
  { consumersMs }: Recovery,
): Promise<DeadListing | undefined> {
  await delay(Math.max(0, startMs + consumersMs + clients.times.ttlMs - performance.now()));
  if (dead === undefined) return undefined;
  const deadlineMs = startMs + DEAD_TTLS_MAX * clients.times.ttlMs;
  while (dead.unlistedAtMs === undefined && performance.now() < deadlineMs) await delay(100);
  return { listedMs: (dead.unlistedAtMs ?? performance.now()) - startMs, hasLeft: dead.unlistedAtMs !== undefined };
}

async function kill(server: Server): Promise<Damage> {
  const startMs = performance.now();
  await server.kill();
  return { startMs, sinceMs: performance.now(), down: [server] };
}

async function killPlatform(fleet: Fleet): Promise<Damage> {
  const server = await busiestServer(fleet);
  const dead = fleet.clients.hasLeasePerInstance ? killInstanceAt(fleet, server) : undefined;
  return { ...(await kill(server)), dead };
}

/** The instance that the server has heard last is the worst case, because its lease has the most time left. */
function killInstanceAt(fleet: Fleet, { port }: Server): DeadInstance | undefined {
  const candidates = leasesOf(fleet).filter(({ lease }) => lease.port === port);
  if (candidates.length === 0) return undefined;
  const { host, lease } = candidates.reduce((a, b) => (b.lease.renewedAtMs > a.lease.renewedAtMs ? b : a));
  const dead: DeadInstance = { unlistedAtMs: undefined };
  host.abandon(lease.id);
  fleet.services
    .find((each) => each === lease.service)!
    .expectExpiry(lease.id, () => (dead.unlistedAtMs = performance.now()));
  return dead;
}

async function restartAll({ clients, cluster }: Fleet): Promise<Damage> {
  const startMs = performance.now();
  await killAll(cluster.servers);
  const sinceMs = performance.now();
  clients.network.resetRoutes();
  for (const server of cluster.servers) server.start();
  return { startMs, sinceMs, down: [] };
}

async function redeploy(fleet: Fleet): Promise<Damage> {
  const redeployed = new Set<object>(fleet.services.filter((_, index) => index % 5 === 0));
  const old = leasesOf(fleet)
    .filter(({ lease }) => redeployed.has(lease.service))
    .map((each) => ({ ...each, order: fleet.clients.network.random() }))
    .sort((a, b) => a.order - b.order);
  const startMs = performance.now();
  const replaced = inParallel(old.length, async (index) => {
    await delay(Math.max(0, startMs + (REDEPLOY_MS * index) / old.length - performance.now()));
    await fleet.replace(old[index]!.host, old[index]!.lease.id);
  });
  await fleet.finished(replaced, () => 'an instance has not been replaced');
  return { startMs, sinceMs: startMs, down: [] };
}

function leasesOf({ hosts }: Fleet): { readonly host: Host; readonly lease: Lease }[] {
  return hosts.flatMap((host) => [...host.leases.values()].map((lease) => ({ host, lease })));
}

export function everyHundredth<T>(items: readonly T[]): T[] {
  return items.filter((_, index) => index % 100 === 0);
}
