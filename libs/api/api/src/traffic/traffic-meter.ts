/**
 * Counts the requests of a process for the traffic view. It counts only while someone asks for the result, so that a process at rest pays
 * nothing. Its classes of duration are finer than those of the gates, which need not tell 2 ms from 30 ms.
 */
import type { RequestOutcome } from '@corral/live-config';
import {
  CALL_PREFIX,
  isSignal,
  OTHER_CALLS,
  OTHER_REQUESTS,
  ROUTE_LENGTH_MAX,
  ROUTES_MAX,
} from '@corral/live-config/internal';
import type { TrafficReportDto } from '../contract/registry/traffic.js';

export const [TRAFFIC_FAILED, TRAFFIC_UNTIMED, TRAFFIC_FASTEST] = [0, 1, 2];
/** Each class of duration ends at this multiple of the end of the one before. */
export const TRAFFIC_STEP = 1.25;
const SLOWEST = 53;
const PERIOD_MS = 10_000;
/** Many viewers share the slices, so that their number stays small. */
const SLICE_MS_MIN = 1000;
const IDLE_MS = 15_000;
const CONTROL = /[\p{C}\u2028\u2029]/u;

interface Slice {
  readonly sinceMs: number;
  readonly routes: Map<string, number[]>;
}

export class TrafficMeter {
  #slices: Slice[] = [];
  #readAtMs = -Infinity;
  #onFirstRead: (() => void) | undefined;

  /** `onFirstRead` may begin to observe what nothing else has needed. */
  constructor(
    private readonly nowMs: () => number,
    onFirstRead?: () => void,
  ) {
    this.#onFirstRead = onFirstRead;
  }

  get isCounting(): boolean {
    if (this.#slices.length > 0 && this.nowMs() - this.#readAtMs > IDLE_MS) this.#slices = [];
    return this.#slices.length > 0;
  }

  countRequest(outcome: RequestOutcome | boolean, count = 1, route = OTHER_REQUESTS, durationMs?: number): void {
    if (!this.isCounting || count <= 0 || (isSignal(route) && !route.startsWith(CALL_PREFIX))) return;
    // The gates count a request that hangs before it ends. Here it counts once, when its result and its duration are known.
    if (durationMs === Infinity) return;
    const hasFailed = outcome === 'failed' || outcome === true;
    const index = hasFailed ? TRAFFIC_FAILED : outcome === 'refused' ? TRAFFIC_UNTIMED : classOf(durationMs);
    add(this.#slices.at(-1)!.routes, route, index, count);
  }

  /** Forgets what has been counted so far. */
  restart(): void {
    this.#slices = [{ sinceMs: this.nowMs(), routes: new Map() }];
  }

  /** Returns the counts of the last seconds. The first call returns none, because it starts the counting. */
  read(): TrafficReportDto {
    this.#onFirstRead?.();
    this.#onFirstRead = undefined;
    if (!this.isCounting) this.restart();
    const nowMs = (this.#readAtMs = this.nowMs());
    while (nowMs - (this.#slices[1]?.sinceMs ?? nowMs) >= PERIOD_MS) this.#slices.shift();
    const sums = new Map<string, number[]>();
    for (const [name, counts] of this.#slices.flatMap(({ routes }) => [...routes]))
      counts.forEach((count, index) => add(sums, name, index, count));
    const periodMs = Math.round(nowMs - this.#slices[0]!.sinceMs);
    if (nowMs - this.#slices.at(-1)!.sinceMs >= SLICE_MS_MIN) this.#slices.push({ sinceMs: nowMs, routes: new Map() });
    return { periodMs, routes: [...sums].map(([name, counts]) => ({ name, counts })) };
  }
}

function classOf(durationMs: number | undefined): number {
  if (durationMs === undefined) return TRAFFIC_UNTIMED;
  const above = durationMs < 1 ? 0 : 1 + Math.floor(Math.log(durationMs) / Math.log(TRAFFIC_STEP));
  return Math.min(SLOWEST, TRAFFIC_FASTEST + above);
}

function add(routes: Map<string, number[]>, wanted: string, index: number, count: number): void {
  const fits =
    routes.has(wanted) || (routes.size < ROUTES_MAX - 2 && wanted.length <= ROUTE_LENGTH_MAX && !CONTROL.test(wanted));
  const name = fits && wanted !== '' ? wanted : wanted.startsWith(CALL_PREFIX) ? OTHER_CALLS : OTHER_REQUESTS;
  const counts = routes.get(name) ?? routes.set(name, []).get(name)!;
  while (counts.length <= index) counts.push(0);
  counts[index]! += count;
}
