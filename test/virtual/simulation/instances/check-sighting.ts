/** The rules that every view must keep. */
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import type { Interval } from '../rollouts/truth/truth.js';
import { CHECK } from './fleet.js';
import { describeInstance, type Entry, type Instance, type Sighting, type Truth } from './truth.js';

/** Without faults, a change reaches every view within this time. */
const LATENCY_MS = 2000;
/** After a fault, clients have reconnected and caught up within this time. */
const RECOVERY_MS = 8000;
/** An instance that was cut off has registered again and passed its checks within this time. */
const RETURN_MS = 30_000;
/** The session of a failed platform has expired within this time. */
const TAKEOVER_MS = 12_000;
/** The checks that change a verdict, after a takeover from a platform whose session had to expire first. */
const VERDICT_MS = (CHECK.fall + 1) * (CHECK.intervalMs + CHECK.timeoutMs) + TAKEOVER_MS;
const REVOCATION_MS = 30_000;

export function violationsIn(truth: Truth, sighting: Sighting): InvariantViolationError[] {
  const { atMs, entries, platform, service, view } = sighting;
  const violations: InvariantViolationError[] = [];
  const where = platform === undefined ? `the ${view}` : `${view} of platform ${platform + 1}`;
  const violate = (invariant: string, what: string): void =>
    void violations.push(new InvariantViolationError(invariant, `at ${atMs} ms, ${where} ${what}`));
  const blind = [...truth.outages, ...(platform === undefined ? [] : truth.platformFaults[platform]!)];
  const seenFor = (sinceMs: number): number => sightMs(blind, { fromMs: sinceMs, toMs: atMs });
  const own = truth.instances.filter((each) => each.service === service);

  for (const instance of own) {
    const isListed = entries.some(({ address, isServing }) => isServing && address === instance.address);
    // A view that has been cut off since before an instance registered again cannot know of that.
    const returns = instance.cutOffs.map(({ toMs }) => toMs + RETURN_MS - LATENCY_MS);
    if (!isListed && mustServe(instance, atMs) && seenFor(Math.max(instance.registeredAtMs, ...returns)) > LATENCY_MS) {
      violate('LiveInstance', `does not serve ${describeInstance(instance)}`);
    }
  }
  for (const entry of entries) {
    const owners = own.filter((each) => isMeant(entry, each));
    const latest = owners.at(-1);
    if (latest === undefined) {
      violate('RightService', `lists ${entry.address} under ${service}, which never had that address`);
    } else if (entry.health === 'passing' && owners.every(({ isBroken }) => isBroken)) {
      violate('OwnVerdict', `says that ${describeInstance(latest)} passes, which has never answered a check`);
    } else if (entry.isServing) {
      const objections = owners.map((each) => objectionTo(truth, each, seenFor));
      if (objections.includes(undefined)) continue;
      const [invariant, why] = objections.at(-1)!;
      violate(invariant, `serves ${describeInstance(latest)}, ${why}`);
    }
  }
  return violations;
}

function isMeant({ address, incarnation }: Entry, instance: Instance): boolean {
  return address === instance.address && (incarnation ?? instance.incarnation) === instance.incarnation;
}

function mustServe({ cutOffs, drain, isBroken, leavingAtMs, life, revokedAtMs }: Instance, atMs: number): boolean {
  const isExcused = Math.min(life.toMs, leavingAtMs, revokedAtMs, drain.fromMs) <= atMs;
  return !isBroken && !isExcused && cutOffs.every(({ toMs }) => toMs + RETURN_MS < atMs);
}

/** Why the instance must get no calls by now. `seenFor`: for how long since then the view could follow changes. */
function objectionTo(
  truth: Truth,
  instance: Instance,
  seenFor: (sinceMs: number) => number,
): [invariant: string, why: string] | undefined {
  const { address, drain, isBroken, keptBy, life, registeredAtMs, revokedAtMs, service, ttlMs } = instance;
  if (seenFor(lastTakeoverMs(truth, revokedAtMs)) > REVOCATION_MS)
    return ['Revocation', `whose token was revoked at ${revokedAtMs} ms`];
  if (seenFor(drain.toMs) > LATENCY_MS) return ['Drain', `which was drained at ${drain.toMs} ms`];
  if (life.toMs === Infinity) {
    const isKnown = isBroken && instance.cutOffs.length === 0 && seenFor(registeredAtMs) > VERDICT_MS;
    return isKnown ? ['FailingInstance', 'which has never answered a check'] : undefined;
  }
  // ZooKeeper's protocol gives every session its whole timeout again under a new leader. A lease has no such excuse.
  const sinceMs = keptBy === 'lease' ? life.toMs : lastRenewalMs(truth, instance);
  if (seenFor(sinceMs) <= 2 * ttlMs) return undefined;
  const heir = truth.instances.findLast((each) => each.address === address)!;
  return heir.service === service
    ? ['DeadInstance', `which ended at ${life.toMs} ms`]
    : ['RightService', `which ended at ${life.toMs} ms, and whose address belongs to ${heir.id}`];
}

/** Renewals are not stored, so a platform that takes a lease over must again allow for one with a rotated token. */
function lastTakeoverMs({ outages, platformFaults }: Truth, revokedAtMs: number): number {
  const losses = platformFaults
    .flat()
    .map(({ fromMs, toMs }) => ({ fromMs, toMs: Math.min(toMs, fromMs + TAKEOVER_MS) }));
  return [...outages, ...losses]
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .reduce(
      (lastMs, { fromMs, toMs }) => (fromMs <= lastMs + REVOCATION_MS ? Math.max(lastMs, toMs) : lastMs),
      revokedAtMs,
    );
}

function lastRenewalMs({ leaderChangesAtMs, outages }: Truth, { life, ttlMs }: Instance): number {
  const elections = [...outages, ...leaderChangesAtMs.map((atMs) => ({ fromMs: atMs, toMs: atMs }))];
  return elections
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .reduce(
      (lastMs, { fromMs, toMs }) => (fromMs <= lastMs + ttlMs + LATENCY_MS ? Math.max(lastMs, toMs) : lastMs),
      life.toMs,
    );
}

/** The part of an interval outside of faults and the recoveries from them. */
function sightMs(faults: readonly Interval[], { fromMs, toMs }: Interval): number {
  let totalMs = 0;
  let cursorMs = fromMs;
  for (const fault of faults.toSorted((a, b) => a.fromMs - b.fromMs)) {
    totalMs += Math.max(0, Math.min(fault.fromMs, toMs) - cursorMs);
    cursorMs = Math.max(cursorMs, fault.toMs + RECOVERY_MS);
  }
  return totalMs + Math.max(0, toMs - cursorMs);
}
