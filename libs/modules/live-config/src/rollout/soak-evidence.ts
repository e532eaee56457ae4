import type { Ack } from '../records/ack.js';
import { APPLIED, CONFIRMED } from '../records/rollout-spec.js';
import { type Seat, stageOf } from '../records/rollout-state.js';
import { seesCandidate } from '../records/select.js';
import { type Group, isRegistered } from './groups.js';
import { releaseAt, soakKey, type Trial, trialKey } from './trials.js';

/** Returns how far `now`, by default the time, has advanced since the first of the consecutive rounds that have stated this fact. */
export type Stopwatch = (fact: readonly unknown[], now?: number) => number;

/** A canary that cannot confirm its soak time must answer a roll call after it, because the record of a crashed process stays for a while. */
const PROOFS = ['none', 'uncalled', 'unanswered', 'soaked'] as const;

/** What one round shows about a seat. */
export interface SeatReport {
  readonly seat: Seat;
  readonly isPresent: boolean;
  readonly isAwaited: boolean;
  readonly proof: (typeof PROOFS)[number];
  readonly runsForMs?: number | undefined;
  /** Why a present canary does not yet prove the release for its group. */
  readonly lack?: string | undefined;
}

export function observeSeats(trial: Trial, groups: readonly Group[], since: Stopwatch): SeatReport[] {
  return (trial.state.seats ?? []).map((seat) => {
    const holders = ({ members }: Group): Ack[] =>
      [...members.keys()].filter((one) => one.instanceId === seat.name && seesCandidate(trial.state, one));
    // A release of the other level may have moved the canary to another group of its application.
    const homes = groups.filter((each) => each.application === seat.group.split(' ')[0] && holders(each).length > 0);
    const group = homes.find(({ key }) => key === seat.group) ?? homes[0];
    if (group === undefined)
      return { seat: { ...seat, state: 'left' }, isPresent: false, isAwaited: false, proof: 'none' };
    // If several processes have the name, the one with the least proof counts.
    const reports = holders(group).map((one) => observe(trial, seat, [group, one], since));
    return reports.sort((a, b) => PROOFS.indexOf(a.proof) - PROOFS.indexOf(b.proof))[0]!;
  });
}

function observe(trial: Trial, known: Seat, [group, one]: readonly [Group, Ack], since: Stopwatch): SeatReport {
  const { gate, soakMs } = stageOf(trial.state);
  const run = [
    group.application,
    one.instanceId,
    one.incarnation,
    one.hosting?.run,
    one.hosting?.setbacks?.[trial.level] ?? 0,
  ];
  const runsForMs = isRunning(trial, one) ? since(['runs', run]) : undefined;
  const proof = runsForMs === undefined ? 'none' : proofOf(trial, one, runsForMs, (now) => since(['calls', run], now));
  const { isIdle, reason, wasRegistered } = serviceOf(trial, known, group, one);
  const lapse = reason ?? (known.lapse !== undefined && since(['serves', run]) < soakMs ? known.lapse : undefined);
  const state = proof === 'soaked' ? (isIdle ? 'left' : 'soaked') : runsForMs === undefined ? 'offered' : 'running';
  const unproven = awaitsRestart(trial, one) ? one.failed!.error : 'did not confirm that it runs the release';
  const lack = proof === 'soaked' ? lapse && `was not serving (${lapse})` : unproven;
  // Other gates do not wait for a canary that rejects the release, or for a client without an incarnation, which may never acknowledge.
  const isAwaited =
    gate === APPLIED ||
    gate === CONFIRMED ||
    state !== 'offered' ||
    (one.incarnation !== undefined && !isRejecting(trial, one));
  const seat: Seat = { ...known, group: group.key, state, wasRegistered, lapse };
  return { seat, isPresent: true, isAwaited, proof, runsForMs, lack: lack && `${seat.name} ${lack}` };
}

/** Says why a canary is not serving. It is idle only if the release is an unlikely cause, and it may be why a registration has ended. */
function serviceOf(
  { state }: Trial,
  seat: Seat,
  { key, members }: Group,
  one: Ack,
): { isIdle: boolean; reason: string | undefined; wasRegistered: true | undefined } {
  const { duty, isAssumed, reason = duty } = members.get(one)!;
  const wasRegistered = seat.wasRegistered || isRegistered(members.get(one)!) || undefined;
  if (
    isAssumed === true &&
    (wasRegistered ?? state.seats!.some((each) => each.group === key && each.wasRegistered && each.state !== 'left'))
  )
    return { isIdle: false, reason: 'its group is no longer registered', wasRegistered };
  const isIdle = duty === 'withheld' || (duty === 'unregistered' && !wasRegistered);
  return { isIdle, reason: duty === 'serving' ? undefined : reason, wasRegistered };
}

function proofOf(trial: Trial, one: Ack, runsForMs: number, callsSince: (now: number) => number): SeatReport['proof'] {
  const { details, hosting, incarnation } = one;
  // Libraries without an incarnation may confirm early, so the controller measures their time too.
  if ((details === undefined || incarnation === undefined) && runsForMs < stageOf(trial.state).soakMs) return 'none';
  if (details !== undefined) return details.soaked?.includes(soakKey(trial)) === true ? 'soaked' : 'none';
  if (hosting === undefined) return 'soaked';
  const { rollCall = 0 } = trial.state;
  const callCount = callsSince(rollCall);
  if (callCount === 0) return 'uncalled';
  return (hosting.answers?.[trialKey(trial)] ?? 0) > rollCall - callCount ? 'soaked' : 'unanswered';
}

export const awaitsRestart = ({ level, state }: Trial, { failed }: Ack): boolean =>
  failed != null && releaseAt(level, failed) === state.release && failed.needsRestart === true;

export function isRunning(trial: Trial, one: Ack): boolean {
  return releaseAt(trial.level, one) === trial.state.release && !isRetracting(trial, one);
}

export function isRejecting({ level, state }: Trial, one: Ack): boolean {
  const { failed } = one;
  if (failed == null || releaseAt(level, failed) !== state.release || isRunning({ level, state }, one)) return false;
  return !isEntangled({ level, state }, one) && failed.needsRestart !== true;
}

/**
 * Whether the subscriber rejects the defaults on trial together with a new release of its application. It does not say which is at
 * fault. The application's release takes the blame, and once that is withdrawn, the subscriber judges the defaults alone.
 */
export function isEntangled({ level, state }: Trial, { defaultsRelease, failed, release }: Ack): boolean {
  if (level === 'own' || failed?.defaultsRelease !== state.release || defaultsRelease === state.release) return false;
  return failed.release > release && release + defaultsRelease > 0;
}

/**
 * Whether the subscriber rejects the release that it has acknowledged, even if together with an earlier release of the other level. A
 * rejection of a newer release of the other level is not about this rollout.
 */
function isRetracting({ level, state }: Trial, { defaultsRelease, failed, release }: Ack): boolean {
  if (failed == null || failed.release > release || failed.defaultsRelease > defaultsRelease) return false;
  return releaseAt(level, failed) === state.release;
}
