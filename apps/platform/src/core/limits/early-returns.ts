import type { ProblemError } from '@corral/api';
import type { HostClock } from '@corral/timing';
import { TurnSlices } from './turn-slices.js';

/** From a request's arrival. `@corral/platform-client` waits 20 s, and after that cannot tell whether a write was done. */
const ANSWER_MS_MAX = 18_000;
/** A held request has left the queue, so it needs bounds of its own. */
const HELD_MAX = 10_000;
const HELD_BODY_BYTES_MAX = 4_096;
/** Node keeps a list of timers for each duration. */
const HOLD_STEP_MS = 100;

/** A request that the queue has rejected. */
export interface RejectedRequest {
  /** `undefined` once it has closed. */
  readonly connection: object | undefined;
  readonly arrivedAtMs: number;
  /** The size of its body. */
  readonly bytes: number;
  /** How long after its arrival it must be answered, if the transport knows. */
  readonly patienceMs: number;
}

/** The time for which a connection has been told to stay away. */
interface Absence {
  /** Requests that arrived before this were sent in good faith. */
  sinceMs: number;
  dueAtMs: number;
  heldCount: number;
}

/**
 * Slows down callers that ignore `Retry-After`. A rejection costs about as much as a read, most of it in Node and the garbage collector,
 * so only fewer rejections leave more time for useful work. A caller that waits for an answer sends nothing, so its next rejection is
 * held for as long as it came too early. Callers that arrived together are due together, so heartbeats run between their rejections.
 */
export class EarlyReturns {
  readonly #clock: HostClock;
  readonly #heldPerConnectionMax: number;
  readonly #absences = new WeakMap<object, Absence>();
  readonly #renewing = new WeakSet<object>();
  readonly #timers = new Map<unknown, () => void>();
  readonly #slices: TurnSlices;
  /** Those that wait for a timer or for a slice. */
  #heldCount = 0;
  #isStopping = false;

  /** Held gRPC calls use up their connection's `streamsMax`, so most of those stay free for heartbeats. */
  constructor(streamsMax: number, clock: HostClock) {
    this.#clock = clock;
    this.#slices = new TurnSlices(clock);
    this.#heldPerConnectionMax = Math.ceil(streamsMax / 10);
  }

  /** The connection carries renewals, which would wait behind a held response. */
  exempt(connection: object): void {
    this.#renewing.add(connection);
  }

  /** Calls `send` once, now or later. */
  reject(request: RejectedRequest, problem: ProblemError, send: () => void): void {
    const { connection } = request;
    if (problem.status !== 429 || connection === undefined || this.#renewing.has(connection)) return send();
    let absence = this.#absences.get(connection);
    if (absence === undefined) this.#absences.set(connection, (absence = { sinceMs: 0, dueAtMs: 0, heldCount: 0 }));
    const hasRoom = this.#heldCount < HELD_MAX && absence.heldCount < this.#heldPerConnectionMax;
    if (this.#isStopping || !hasRoom || request.bytes > HELD_BODY_BYTES_MAX)
      return answer(absence, problem, send, this.#clock.nowMs());
    this.#heldCount += 1;
    absence.heldCount += 1;
    this.#after(holdMsOf(request, absence, this.#clock.nowMs()), () => {
      this.#heldCount -= 1;
      absence.heldCount -= 1;
      answer(absence, problem, send, this.#clock.nowMs());
    });
  }

  /** Nest's hook. The servers close only once their requests are answered. */
  onModuleDestroy(): void {
    this.#isStopping = true;
    for (const release of this.#timers.values()) release();
  }

  #after(holdMs: number, task: () => void): void {
    if (holdMs <= 0) return this.#slices.run(task);
    const release = (): void => {
      this.#clock.clearTimeout(timer);
      this.#timers.delete(timer);
      this.#slices.run(task);
    };
    const timer = this.#clock.setTimeout(release, holdMs);
    this.#timers.set(timer, release);
  }
}

function holdMsOf({ arrivedAtMs, patienceMs }: RejectedRequest, { dueAtMs, sinceMs }: Absence, nowMs: number): number {
  if (arrivedAtMs < sinceMs) return 0;
  const leftMs = arrivedAtMs + Math.min(ANSWER_MS_MAX, patienceMs) - nowMs;
  return Math.floor(Math.min(dueAtMs - arrivedAtMs, leftMs) / HOLD_STEP_MS) * HOLD_STEP_MS;
}

function answer(absence: Absence, { extras }: ProblemError, send: () => void, nowMs: number): void {
  if (absence.dueAtMs <= nowMs) absence.sinceMs = nowMs;
  absence.dueAtMs = Math.max(absence.dueAtMs, nowMs + 1000 * Number(extras.headers?.['Retry-After'] ?? 0));
  send();
}
