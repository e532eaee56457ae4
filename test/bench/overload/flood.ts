/**
 * `flood ADDRESS PID LOAD WARMUP SECONDS`: lets many callers want three times a platform's peak, which it measures before and after each
 * flood. It is a process of its own, so that its work does not delay the heartbeats of the benchmark.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { OverloadLoad } from '../options.js';
import { anonymousMemoryMb } from '../process-stats.js';
import { percentile } from '../statistics.js';
import type { Outcome } from './callers.js';
import { type Caller, openCrowd } from './crowd.js';

const FACTOR = 3;
const PEAK_CALLERS = 256;
const CALLERS = 10_000;
/** The same at the peak, because calls that share a connection also share system calls. */
const GRPC_CHANNELS = 100;
/** An answer that takes longer is of no use to its caller. */
const PATIENCE_MS = 2_000;
/** Longer than a request may wait in the queue, so that the measurement begins with a full one. */
const SETTLE_MS = 10_000;
/** The callers start together, so their rejections come in waves, up to 18 s apart. A shorter measurement could miss them. */
const FLOOD_MS = 20_000;
/** With five processes on few cores, the compiler takes this many times the usual warm-up. Until then the peak is too low. */
const WARMUP_LENGTH = 3;
/** Answers prompt most requests. A faster timer would take CPU time from the servers that it does not take at the peak. */
const TICK_MS = 20;
/** For the platform to close the connections of a flood. */
const RECOVERY_MS = 2_000;

interface Flood {
  /** Per second. */
  readonly useful: number;
  readonly rejected: number;
  readonly p50Ms: number;
  readonly unexplained: number;
  readonly memoryMb: number;
}

export interface Phase extends Flood {
  readonly name: string;
  /** The mean of the samples before and after the flood, since the machine's speed drifts. */
  readonly peak: number;
  /** The difference between those samples. */
  readonly drift: number;
}

const [address, pid, load, warmup, seconds] = process.argv.slice(2) as [string, string, OverloadLoad, string, string];

/** Successful requests per second, when each caller sends as soon as it has an answer. */
async function measurePeak(warmupMs: number): Promise<number> {
  const crowd = await openCrowd(address, load, PEAK_CALLERS, GRPC_CHANNELS);
  const startsAtMs = performance.now() + warmupMs;
  const endsAtMs = startsAtMs + Number(seconds) * 1000;
  let successes = 0;
  const call = async (caller: Caller): Promise<void> => {
    while (performance.now() < endsAtMs) {
      const { status } = await new Promise(caller);
      if (status === 200 && performance.now() >= startsAtMs && performance.now() < endsAtMs) successes += 1;
    }
  };
  await Promise.all(crowd.callers.map(call));
  crowd.close();
  return successes / Number(seconds);
}

async function flood(peak: number, honoursRetryAfter: boolean): Promise<Flood> {
  const crowd = await openCrowd(address, load, CALLERS, GRPC_CHANNELS);
  const idle = [...crowd.callers];
  let tally = { useful: [] as number[], rejected: 0, unexplained: 0 };
  let memoryMb = 0;
  const perMs = (peak * FACTOR) / 1000;
  let due = 0;
  let dueAtMs = performance.now();
  let isOver = false;
  const sendDue = (): void => {
    if (isOver) return;
    const nowMs = performance.now();
    // Demand that finds no idle caller is dropped, beyond what bridges two ticks of the timer.
    due = Math.min(due + (nowMs - dueAtMs) * perMs, 2 * TICK_MS * perMs);
    dueAtMs = nowMs;
    for (; due >= 1 && idle.length > 0; due -= 1) {
      const caller = idle.pop()!;
      caller((outcome) => answered(caller, outcome));
    }
  };
  const answered = (caller: Caller, { latencyMs, retryAfterMs, status }: Outcome): void => {
    if (retryAfterMs > 0) tally.rejected += 1;
    else if (status !== 200) tally.unexplained += 1;
    else if (latencyMs <= PATIENCE_MS) tally.useful.push(latencyMs);
    if (honoursRetryAfter && retryAfterMs > 0) setTimeout(() => idle.push(caller), retryAfterMs);
    else idle.push(caller);
    sendDue();
  };
  const ticking = setInterval(sendDue, TICK_MS);
  const sampling = setInterval(() => (memoryMb = Math.max(memoryMb, anonymousMemoryMb(Number(pid)))), 500);
  await delay(SETTLE_MS);
  tally = { ...tally, useful: [], rejected: 0 };
  const startedAtMs = performance.now();
  await delay(FLOOD_MS);
  const duration = (performance.now() - startedAtMs) / 1000;
  isOver = true;
  clearInterval(ticking);
  clearInterval(sampling);
  const { rejected, unexplained, useful } = tally;
  const p50Ms = useful.length === 0 ? PATIENCE_MS : percentile(useful, 50);
  const result = { useful: useful.length / duration, rejected: rejected / duration, p50Ms, unexplained, memoryMb };
  crowd.close();
  return result;
}

const phases: Phase[] = [];
let before = await measurePeak(Number(warmup) * WARMUP_LENGTH * 1000);
for (const honoursRetryAfter of [false, true]) {
  const result = await flood(before, honoursRetryAfter);
  await delay(RECOVERY_MS);
  const after = await measurePeak(RECOVERY_MS);
  phases.push({
    ...result,
    name: honoursRetryAfter ? 'callers back off' : 'callers insist',
    peak: (before + after) / 2,
    drift: Math.abs(after - before),
  });
  before = after;
}
process.stdout.write(`${JSON.stringify(phases)}\n`, () => process.exit());
