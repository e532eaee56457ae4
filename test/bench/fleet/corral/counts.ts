/**
 * What a recovery asks of the ensemble, as the members count it. Their counters do not say what a request was for, so leases and
 * subscribers each get a cluster of their own. Both run at once, because a count does not depend on the speed of the machine.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fourLetterWord } from '../../../harness/index.js';
import { GOALS, type Report } from '../measurement.js';
import { type Server, START_MS_MAX, startAll } from '../server.js';
import { busiestServer, clientsAt } from '../storms.js';
import type { CorralFleet } from './clients.js';
import { type CorralRun, withCorralFleet } from './measure-corral.js';

/** The period of the platforms' reviews, and two heartbeat intervals. Every count spans a multiple of it. */
const PERIOD_MS = 10_000;
const COUNTERS = ['4lw.commands.whitelist=srvr,mntr'];
/** The audit log names every znode that is read, also within a `multiRead`, which the counters take for one request. */
const AUDIT = ['audit.enable=true', 'corral.auditReads=true'];
const INSTANCE_PATH = /\/services\/[^/]+\/instance-\d+$/;

/** What the members have received from clients and sent to them, within `durationMs`. */
interface Traffic {
  readonly requests: number;
  readonly responseBytes: number;
  readonly durationMs: number;
}

export async function measureCounts(run: CorralRun): Promise<void> {
  const { directory, progress, report } = run;
  const ofLeases = { ...run, directory: join(directory, 'leases'), memberSettings: [...COUNTERS, ...AUDIT] };
  const ofSubscribers = { ...run, directory: join(directory, 'subscribers'), memberSettings: COUNTERS };
  const outcomes = await Promise.allSettled([
    withCorralFleet(ofLeases, async (fleet) => {
      await fleet.addInstances(progress);
      const steady = await measureSteadyTraffic(fleet);
      await countElection(fleet, steady, report);
      await countMoves(fleet, 'lease', steady, run);
    }),
    withCorralFleet(ofSubscribers, async (fleet) => {
      await fleet.addSubscribers(progress);
      await countMoves(fleet, 'subscriber', await measureSteadyTraffic(fleet), run);
    }),
  ]);
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
}

/** Waits one heartbeat interval first, so that the writes that follow the building of the fleet do not count as steady. */
async function measureSteadyTraffic(fleet: CorralFleet): Promise<Traffic> {
  await Promise.all([fleet.converged(performance.now()), delay(fleet.clients.times.heartbeatMs)]);
  return measureTraffic(fleet.cluster.members, () => Promise.resolve());
}

/** Kills the leader. No instance changes meanwhile, so each one that is read is read again. */
async function countElection(fleet: CorralFleet, steady: Traffic, report: Report): Promise<void> {
  const leader = await fleet.cluster.leader();
  const survivors = fleet.cluster.members.filter((member) => member !== leader);
  const since = new Date().toISOString();
  const traffic = await measureTraffic(survivors, async () => {
    await leader.kill();
    await fleet.converged(performance.now());
  });
  const read = instancesReadSince(fleet.cluster.members, since);
  const net = (count: 'requests' | 'responseBytes'): number => netOf(traffic, steady, count) / fleet.instances;
  report({ title: 'election, unchanged instances read again', value: read.size, unit: '', valueMax: 0 });
  report({ title: 'election, requests to the ensemble for each instance', value: net('requests'), unit: '' });
  report({ title: 'election, bytes from the ensemble for each instance', value: net('responseBytes'), unit: '' });
  await startAll([leader]);
}

/** Kills a platform, and counts until its session has expired and one more TTL has passed, because some work waits for those. */
async function countMoves(
  fleet: CorralFleet,
  kind: 'lease' | 'subscriber',
  before: Traffic,
  { report, times }: CorralRun,
): Promise<void> {
  const platform = await busiestServer(fleet);
  const moved = clientsAt(fleet, platform).total;
  const traffic = await measureTraffic(fleet.cluster.members, async () => {
    await platform.kill();
    await Promise.all([fleet.converged(performance.now()), delay(times.sessionTimeoutMs + times.ttlMs)]);
  });
  const after = await measureTraffic(fleet.cluster.members, () => Promise.resolve());
  // The killed platform's share of the steady traffic has gone, so the lower rate is deducted, which never flatters the result.
  const net = Math.max(netOf(traffic, before, 'requests'), netOf(traffic, after, 'requests'));
  const valueMax = kind === 'lease' ? GOALS.requestsPerMovedLease : GOALS.requestsPerMovedSubscriber;
  const { disappeared, expired } = fleet.faults;
  report({ title: `moved ${kind}s`, value: moved, unit: '' });
  report({ title: `moved ${kind}s, requests to the ensemble for each`, value: net / moved, unit: '', valueMax });
  report({ title: `moved ${kind}s, steady requests that were deducted`, value: traffic.requests - net, unit: '' });
  if (kind !== 'lease') return;
  report({
    title: 'moved leases, live instances lost',
    value: disappeared.length + expired.length,
    unit: '',
    valueMax: 0,
  });
}

function netOf(traffic: Traffic, steady: Traffic, count: 'requests' | 'responseBytes'): number {
  return traffic[count] - (steady[count] * traffic.durationMs) / steady.durationMs;
}

/** Counts during `work`, and on to the end of the period. */
async function measureTraffic(members: readonly Server[], work: () => Promise<void>): Promise<Traffic> {
  const read = async (): Promise<(name: string) => number> => {
    const reports = await Promise.all(members.map(({ port }) => fourLetterWord(port, 'mntr', START_MS_MAX)));
    return (name) => reports.reduce((sum, report) => sum + counterOf(report, name), 0);
  };
  const before = await read();
  const startMs = performance.now();
  await work();
  await delay(PERIOD_MS - ((performance.now() - startMs) % PERIOD_MS));
  const after = await read();
  return {
    requests: after('packets_received') - before('packets_received'),
    responseBytes: after('response_bytes') - before('response_bytes'),
    durationMs: performance.now() - startMs,
  };
}

function counterOf(report: string, name: string): number {
  const value = new RegExp(`^zk_${name}\\t(\\d+)$`, 'm').exec(report)?.[1];
  if (value === undefined) throw new Error(`a member's answer to mntr has no ${name}: ${report.slice(0, 200)}`);
  return Number(value);
}

/** @throws Error if the logs have no read at all, because the absence of these reads would then prove nothing */
function instancesReadSince(members: readonly Server[], since: string): Set<string> {
  const reads = members
    .map(({ directory }) => join(directory, 'data/corral/audit'))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder).map((file) => join(folder, file)))
    .flatMap((file) => readFileSync(file, 'utf8').split('\n').slice(0, -1))
    .map((line) => JSON.parse(line) as { time: string; operation: string; path?: string })
    .filter(({ operation }) => operation === 'getData' || operation === 'exists');
  if (reads.length === 0) throw new Error("the members' audit logs have no reads, although corral.auditReads is set");
  return new Set(reads.filter(({ time }) => time >= since).flatMap(({ path = '' }) => INSTANCE_PATH.exec(path) ?? []));
}
