/**
 * People act on what a page shows, so it must know whether that is still true. A frozen server and a lost network send no error, and so
 * the page asks for a confirmation every two seconds. Without one, the shell says how old the page is, verdicts are withdrawn
 * (`useIsConfirmed`), requests in flight end, and writes fail at once (`request.ts`). A broken stream is a doubt too (`live-source.ts`).
 */
import { useSyncExternalStore } from 'react';
import { asProblem, type Problem, problemOf } from './problem.js';

const ASK_EVERY_MS = 2000;
const ANSWER_MS_MAX = 3500;
/** A page that has slept, as in a hidden tab or a closed laptop, is in doubt until its next confirmation. */
const AGE_MS_MAX = ASK_EVERY_MS + ANSWER_MS_MAX + 1000;

/** The state of a page that was left is forgotten after this time, because a return would show it as the present one. */
export const UNSEEN_MS_MAX = ASK_EVERY_MS + ANSWER_MS_MAX;

/** Why the page may be out of date. */
export interface Doubt {
  /** When the page was last known to be current. */
  readonly sinceMs: number;
  /** Why the platform has not confirmed it. Without a problem, only a stream is broken or the page has slept. */
  readonly problem: Problem | undefined;
}

const listeners = new Set<() => void>();
const brokenStreams = new Map<object, number>();
let outage = new AbortController();
let confirmedAtMs = Date.now();
let problem: Problem | undefined;
let doubt: Doubt | undefined;
let isAsking = false;

function update(): void {
  const isOld = problem !== undefined || Date.now() - confirmedAtMs > AGE_MS_MAX;
  const sinceMs = Math.min(isOld ? confirmedAtMs : Infinity, ...brokenStreams.values());
  doubt = sinceMs === Infinity ? undefined : { sinceMs, problem };
  for (const listener of listeners) listener();
}

async function confirm(): Promise<void> {
  update();
  if (isAsking || document.visibilityState === 'hidden') return;
  isAsking = true;
  const askedAtMs = Date.now();
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  problem = await fetch(new URL('health/ready', document.baseURI), { cache: 'no-store', signal })
    .then(async (response) => (response.ok ? void (await response.text()) : problemOf(response)))
    .catch(asProblem);
  isAsking = false;
  if (problem === undefined) confirmedAtMs = askedAtMs;
  // A platform without its ensemble still answers reads from what it knows.
  if (problem?.status === 0) outage.abort();
  else if (outage.signal.aborted) outage = new AbortController();
  update();
}

/** Begins to ask for confirmations. */
export function watchFreshness(): void {
  setInterval(() => void confirm(), ASK_EVERY_MS);
  document.addEventListener('visibilitychange', () => void confirm());
  for (const event of ['online', 'offline']) addEventListener(event, () => void confirm());
}

/** Why the platform cannot take a write now, if it cannot. */
export const currentProblem = (): Problem | undefined => problem;

/** Aborts when the platform next fails to answer. A request that begins during an outage has only its own deadline. */
export const nextOutage = (): AbortSignal[] => (outage.signal.aborted ? [] : [outage.signal]);

export function setStreamBroken(stream: object, isBroken: boolean): void {
  if (isBroken === brokenStreams.has(stream)) return;
  if (isBroken) brokenStreams.set(stream, Date.now());
  else brokenStreams.delete(stream);
  update();
}

export function onFreshnessChange(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const useDoubt = (): Doubt | undefined => useSyncExternalStore(onFreshnessChange, () => doubt);

/** Whether a verdict such as "can be switched off" may be shown. */
export const useIsConfirmed = (): boolean => useSyncExternalStore(onFreshnessChange, () => doubt === undefined);
