/**
 * What a recovery asks of the ensemble, as the members count it. Their counters do not say what a request was for, so leases and
 * subscribers each get a cluster of their own. Both run at once, because a count does not depend on the speed of the machine.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fourLetterWord } from '../../../harness/index.js';
import { GOALS } from '../measurement.js';
import { type Server, START_MS_MAX, startAll } from '../server.js';
import { busiestServer, clientsAt } from '../storms.js';
import type { CorralFleet } from './clients.js';
import { type CorralRun, withCorralFleet } from './measure-corral.js';

/** Platforms repeat their checks every 5, 10, 30 or 60 s, so every minute has the same steady traffic, while shorter times do not. */
const PERIOD_MS = 60_000;
const COUNTERS = ['4lw.commands.whitelist=srvr,mntr'];
/** The audit log names every znode that is read, also within a `multiRead`, which the counters take for one request. */
const AUDIT = ['audit.enable=true', 'corral.auditReads=true'];
const INSTANCE_PATH = /\/services\/[^/]+\/instance-\d+$/;

/** What the members have received from clients and sent to them. */
interface Counters {
  readonly requests: number;
  readonly responseBytes: number;
}

export async function measureCounts(run: CorralRun): Promise<void> {
  const { directory, progress } = run;
  const ofLeases = { ...run, directory: join(directory, 'leases'), memberSettings: [...COUNTERS, ...AUDIT] };
  const ofSubscribers = { ...run, directory: join(directory, 'subscribers'), memberSettings: COUNTERS };
  const outcomes = await Promise.allSettled([
    withCorralFleet(ofLeases, async (fleet) => {
      await fleet.addInstances(progress);
      await settle(fleet);
      await countElection(fleet, run);
      await countMoves(fleet, 'lease', run);
    }),
    withCorralFleet(ofSubscribers, async (fleet) => {
      await fleet.addSubscribers(progress);
      await settle(fleet);
      await countMoves(fleet, 'subscriber', run);
    }),
  ]);
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
}

/** Platforms ask each other about a new lease within its first TTL, which must not count for what follows. */
async function settle(fleet: CorralFleet): Promise<void> {
  const { heartbeatMs, ttlMs } = fleet.clients.times;
  await Promise.all([fleet.converged(performance.now()), delay(ttlMs + heartbeatMs)]);
}

/** Kills the leader. No instance changes meanwhile, so each one that is read is read again. */
async function countElection(fleet: CorralFleet, { report, times }: CorralRun): Promise<void> {
  const { cluster, instances } = fleet;
  const leader = await cluster.leader();
  const survivors = cluster.members.filter((member) => member !== leader);
  const since = new Date().toISOString();
  const before = await readCounters(survivors);
  await leader.kill();
  await Promise.all([fleet.converged(performance.now()), delay(times.sessionTimeoutMs)]);
  const after = await readCounters(survivors);
  const forEach = (counter: keyof Counters): number => (after[counter] - before[counter]) / instances;
  const readAgain = instancesReadSince(cluster.members, since).size;
  report({ title: 'election, unchanged instances read again', value: readAgain, unit: '', valueMax: 0 });
  report({ title: 'election, all requests to the ensemble for each instance', value: forEach('requests'), unit: '' });
  report({
    title: 'election, all bytes from the ensemble for each instance',
    value: forEach('responseBytes'),
    unit: '',
  });
  await startAll([leader]);
}

/**
 * Kills a platform, and counts for one period, which covers the work that waits for its session or for a TTL. The steady traffic is that
 * of the next period. An earlier one would include the killed platform's own share, and deducting that would flatter the result.
 */
async function countMoves(fleet: CorralFleet, kind: 'lease' | 'subscriber', { report }: CorralRun): Promise<void> {
  const { members } = fleet.cluster;
  const platform = await busiestServer(fleet);
  const moved = clientsAt(fleet, platform).total;
  const atKill = await readCounters(members);
  const startMs = performance.now();
  await platform.kill();
  await fleet.converged(performance.now());
  const periods = Math.ceil((performance.now() - startMs) / PERIOD_MS);
  await delay(startMs + periods * PERIOD_MS - performance.now());
  const afterMove = await readCounters(members);
  await delay(startMs + (periods + 1) * PERIOD_MS - performance.now());
  const steady = periods * ((await readCounters(members)).requests - afterMove.requests);
  const value = (afterMove.requests - atKill.requests - steady) / moved;
  const valueMax = kind === 'lease' ? GOALS.requestsPerMovedLease : GOALS.requestsPerMovedSubscriber;
  // A clearly negative result shows that the deducted traffic was not steady, so it cannot prove that the goal is met.
  const isLowerBound = value < -valueMax;
  report({ title: `moved ${kind}s`, value: moved, unit: '' });
  report({ title: `moved ${kind}s, requests to the ensemble for each`, value, unit: '', valueMax, isLowerBound });
  report({ title: `moved ${kind}s, steady requests that were deducted`, value: steady, unit: '' });
  if (kind !== 'lease') return;
  const lost = fleet.faults.disappeared.length + fleet.faults.expired.length;
  report({ title: 'moved leases, live instances lost', value: lost, unit: '', valueMax: 0 });
}

async function readCounters(members: readonly Server[]): Promise<Counters> {
  const reports = await Promise.all(members.map(({ port }) => fourLetterWord(port, 'mntr', START_MS_MAX)));
  const sumOf = (name: string): number => reports.reduce((sum, report) => sum + counterOf(report, name), 0);
  return { requests: sumOf('packets_received'), responseBytes: sumOf('response_bytes') };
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
