import { ownHostName } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';
import { heldProblem, type Holdable } from '../contract/coordination/coordination.js';
import type { HoldingOperations } from '../contract/coordination/holdings.js';
import type { HeldLease } from '../contract/coordination/responses.js';
import { isProblem } from '../contract/problem.js';
import { CALLER_HEADER } from '../contract/registry/caller-progress.js';
import type { Connection } from './connection.js';
import { LeasedHold } from './leased-hold.js';
import { untilAnswered } from './roles/retries.js';
import type { Routes } from './routes.js';

/**
 * A process that gives up waits this long for the answer to a request that takes no place in line. The answer may already carry a lease,
 * which would block the others for its whole time to live unless the process reads and releases it.
 */
const LAST_ANSWER_MS = 1000;
/** A platform shows progress every 5 s, so a request that has been silent for this long is at one that hangs. */
const SILENCE_MS_MAX = 15_000;
const ANSWER_MS = 5000;

export type AskForLease = (signal: AbortSignal) => Promise<HeldLease | undefined>;

export interface Contender extends Holdable {
  readonly id: string;
  readonly ttlMs: number;
  readonly permits?: number | undefined;
  /** How long one request waits in line. */
  readonly waitMs: number;
  /** How long the process waits in all. Default: no limit. */
  readonly patienceMs?: number | undefined;
  /** Decides when a request is sent, and may withdraw it. It then resolves with `undefined`. */
  readonly inTurn?: ((ask: AskForLease) => ReturnType<AskForLease>) | undefined;
  readonly routes: Pick<Routes<HoldingOperations>, 'acquire' | 'release' | 'renew'>;
}

/**
 * Waits until the process holds a lock, a permit or a leadership. The wait resumes after a broken connection or an outage, at the end of
 * the line.
 * @throws ProblemError `held`, or that of an outage, when the patience is over
 */
export async function acquireHold(
  connection: Connection,
  contender: Contender,
  signal: AbortSignal,
): Promise<LeasedHold> {
  const { clock } = connection;
  const { patienceMs = Infinity } = contender;
  const startedMs = clock.nowMs();
  const leftMs = (): number => Math.max(0, Math.round(startedMs + patienceMs - clock.nowMs()));
  const despiteOutages = <T>(send: () => Promise<T>): Promise<T> =>
    untilAnswered(connection, signal, send, startedMs + patienceMs);
  const ask: AskForLease = (limit) =>
    requestLease(connection, { ...contender, waitMs: Math.min(contender.waitMs, leftMs()) }, limit);
  for (;;) {
    const askedMs = clock.nowMs();
    const lease = await despiteOutages(() => contender.inTurn?.(ask) ?? ask(signal));
    if (lease === undefined) {
      if (leftMs() === 0) throw heldProblem(contender, patienceMs);
      continue;
    }
    const hold = new LeasedHold(connection, contender, contender.ttlMs, lease);
    try {
      await hold.start(askedMs, signal, despiteOutages);
      return hold;
    } catch (error) {
      // The lease has ended during an outage, so the process asks again.
      if (!isProblem(error, 'not-found') || leftMs() === 0) throw error;
    }
  }
}

/** Requests a lease once. Resolves with `undefined` if another process is still the holder. */
async function requestLease(
  connection: Connection,
  { routes, patienceMs, ...request }: Contender,
  signal: AbortSignal,
): Promise<HeldLease | undefined> {
  const { waitMs } = request;
  const [givenUp, ended] = [new AbortController(), new AbortController()];
  const giveUp = (): void => givenUp.abort(signal.reason);
  const stopListening = onAbort(signal, () => {
    if (waitMs > 0) giveUp();
    else connection.clock.sleep(LAST_ANSWER_MS, ended.signal).then(giveUp, () => undefined);
  });
  try {
    // A request that will not be repeated waits longer, to learn why the platform cannot serve it.
    const timeoutMs = patienceMs === undefined ? Math.min(SILENCE_MS_MAX, waitMs + ANSWER_MS) : SILENCE_MS_MAX;
    const headers = ownHostHeader();
    return await routes.acquire(request, { headers, timeoutMs, signal: givenUp.signal });
  } catch (error) {
    if (isProblem(error, 'held')) return undefined;
    throw error;
  } finally {
    stopListening();
    ended.abort();
  }
}

/** Names the host of this process to a platform, so that an evacuation finds its work. */
const ownHostHeader = (): Record<string, string> => ({
  [CALLER_HEADER]: `host=${encodeURIComponent(ownHostName())}`,
});
