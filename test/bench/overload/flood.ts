/**
 * `flood URL PID LOAD WARMUP SECONDS`: finds a platform's peak, then lets many callers want three times as much. Each has one
 * connection and one request at a time. It is a process of its own, so that its work does not delay the heartbeats of the benchmark.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { requestText } from '../leases/http-pool.js';
import { anonymousMemoryMb } from '../process-stats.js';
import { percentile } from '../statistics.js';
import { atRate, Connection, type Outcome } from './callers.js';
import { type LoadName, LOADS } from './loads.js';

const FACTOR = 3;
const PEAK_CALLERS = 256;
const CALLERS = 10_000;
/** An answer that takes longer is of no use to its caller. */
const PATIENCE_MS = 2_000;
/** Longer than a request may wait in the queue, so that the measurement begins with a full one. */
const SETTLE_MS = 8_000;

interface Phase {
  readonly name: string;
  /** Per second. */
  readonly useful: number;
  readonly rejected: number;
  readonly p50Ms: number;
  readonly unexplained: number;
  readonly memoryMb: number;
}

export interface FloodResult {
  readonly peak: number;
  readonly phases: readonly Phase[];
}

const [url, pid, load, warmupSeconds, seconds] = process.argv.slice(2) as [string, string, LoadName, string, string];
const { host, port } = new URL(url);
let count = 0;
const next = (): string => requestText(host, LOADS[load]((count += 1)));
const send = (caller: Connection, request: string): Promise<Outcome> =>
  new Promise((done) => caller.send(request, done));
const idle: Connection[] = [];

/** In steps that fit the server's backlog. */
async function connectUpTo(total: number): Promise<void> {
  while (idle.length < total) {
    const callers = Array.from(
      { length: Math.min(PEAK_CALLERS, total - idle.length) },
      () => new Connection(Number(port)),
    );
    await Promise.all(
      callers.map((caller) => send(caller, requestText(host, { method: 'GET', path: '/health/live' }))),
    );
    idle.push(...callers);
  }
}

/** Successful requests per second, when each caller sends as soon as it has an answer. */
async function closedLoop(duration: number): Promise<number> {
  const endsAtMs = performance.now() + duration * 1000;
  let successes = 0;
  const call = async (caller: Connection): Promise<void> => {
    while (performance.now() < endsAtMs) if ((await send(caller, next())).status === 200) successes += 1;
  };
  await Promise.all(idle.map(call));
  return successes / duration;
}

async function flood(peak: number, honoursRetryAfter: boolean): Promise<Phase> {
  let tally = { useful: [] as number[], rejected: 0, unexplained: 0 };
  let memoryMb = 0;
  // Demand that finds no idle caller is dropped, beyond what bridges two ticks of the timer.
  let due = 0;
  const sendDue = (): void => {
    for (; due > 0 && idle.length > 0; due -= 1) {
      const caller = idle.pop()!;
      caller.send(next(), (outcome) => answered(caller, outcome));
    }
  };
  const answered = (caller: Connection, { latencyMs, retryAfterMs, status }: Outcome): void => {
    if (retryAfterMs > 0) tally.rejected += 1;
    else if (status !== 200) tally.unexplained += 1;
    else if (latencyMs <= PATIENCE_MS) tally.useful.push(latencyMs);
    if (honoursRetryAfter && retryAfterMs > 0) setTimeout(() => idle.push(caller), retryAfterMs);
    else idle.push(status === 0 ? new Connection(Number(port)) : caller);
    sendDue();
  };
  const stop = atRate(peak * FACTOR, () => {
    due = Math.min(due + 1, PEAK_CALLERS);
    sendDue();
  });
  const sampling = setInterval(() => (memoryMb = Math.max(memoryMb, anonymousMemoryMb(Number(pid)))), 500);
  await delay(SETTLE_MS);
  tally = { ...tally, useful: [], rejected: 0 };
  const duration = Number(seconds) * FACTOR;
  await delay(duration * 1000);
  stop();
  due = 0;
  clearInterval(sampling);
  const { rejected, unexplained, useful } = tally;
  return {
    name: honoursRetryAfter ? 'callers back off' : 'callers insist',
    useful: useful.length / duration,
    rejected: rejected / duration,
    p50Ms: useful.length === 0 ? PATIENCE_MS : percentile(useful, 50),
    unexplained,
    memoryMb,
  };
}

await connectUpTo(PEAK_CALLERS);
await closedLoop(Number(warmupSeconds));
const peak = await closedLoop(Number(seconds));
await connectUpTo(CALLERS);
const result: FloodResult = { peak, phases: [await flood(peak, false), await flood(peak, true)] };
process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit());
