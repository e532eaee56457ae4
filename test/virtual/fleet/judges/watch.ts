/** The watch changes production unattended, so it must undo what does harm, nothing else, and tell the pipeline the truth. */
import { isOpen } from '../world/interval.js';
import { Violation } from '../world/violation.js';
import { BAD_KEY, NEW, OLD, SECRET_KEY, type WatchedService } from '../world/watched-service.js';

/** A change that fails a route of a busy service is gone after this much observed time. */
const BAD_CHANGE_MS_MAX = 180_000;
/** A release reaches every replica within this time. */
const DELIVERY_MS = 15_000;
/** Corral cannot know of a fault that has begun less than this time ago. */
const NOTICE_MS = 75_000;

/** Corral has observed the service without a break since this time. */
const observedSinceMs = ({ blindTimes }: WatchedService): number => Math.max(0, ...blindTimes.map(({ toMs }) => toMs));

/** An experiment may take a harmless key from half of the replicas, and a new secret from one. Nothing may take it from more. */
export function checkHarmlessKeys(service: WatchedService, isSettled: boolean): void {
  const { alive, changedAtMs, world } = service;
  for (const [key, atMs] of changedAtMs) {
    if (key === BAD_KEY || world.nowMs < Math.max(atMs, observedSinceMs(service)) + DELIVERY_MS) continue;
    const testersMax = key === SECRET_KEY ? 1 : Math.ceil(alive.length / 2);
    const names = service.having(key, OLD).map(({ name }) => name);
    if (names.length > (isSettled ? 0 : testersMax))
      throw new Violation('HarmlessKeyStays', `${key} did no harm, but has gone back on ${names.join(', ')}`);
  }
}

/** The time counts from the last break in the observation, because the evidence from before it is lost. */
export function checkBadChange(service: WatchedService): void {
  const { blindTimes, changedAtMs, incidents, world } = service;
  // An incident on the same route hides whether going back helps.
  if (!changedAtMs.has(BAD_KEY) || blindTimes.some(isOpen) || incidents.length > 0) return;
  const observedMs = world.nowMs - Math.max(changedAtMs.get(BAD_KEY)!, observedSinceMs(service));
  if (observedMs > BAD_CHANGE_MS_MAX && service.having(BAD_KEY, NEW).length > 0)
    throw new Violation(
      'BadChangeGoes',
      `${BAD_KEY} still fails every checkout after ${Math.round(observedMs / 1000)} s`,
    );
}

export function checkExitCode({ servedAtMs, world }: WatchedService, exitCode: number): void {
  const unservedMs = world.nowMs - servedAtMs;
  if (exitCode === 0 && unservedMs > NOTICE_MS)
    throw new Violation(
      'WatchIsTrue',
      `--watch exited with 0, but no checkout was served for ${Math.round(unservedMs / 1000)} s`,
    );
}
