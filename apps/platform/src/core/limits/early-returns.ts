import type { ProblemError } from '../errors/problem.js';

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
 * held for as long as it came too early.
 */
export class EarlyReturns {
  readonly #heldPerConnectionMax: number;
  readonly #absences = new WeakMap<object, Absence>();
  readonly #renewing = new WeakSet<object>();
  readonly #held = new Map<NodeJS.Timeout, () => void>();
  #isStopping = false;

  /** Held gRPC calls use up their connection's `streamsMax`, so most of those stay free for heartbeats. */
  constructor(streamsMax: number) {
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
    const holdMs = this.#holdMs(request, absence);
    if (holdMs <= 0) return answer(absence, problem, send);
    const release = (): void => {
      clearTimeout(timer);
      this.#held.delete(timer);
      absence.heldCount -= 1;
      answer(absence, problem, send);
    };
    const timer = setTimeout(release, holdMs);
    this.#held.set(timer, release);
    absence.heldCount += 1;
  }

  /** Nest's hook. The servers close only once their requests are answered. */
  onModuleDestroy(): void {
    this.#isStopping = true;
    for (const release of this.#held.values()) release();
  }

  #holdMs({ arrivedAtMs, bytes, patienceMs }: RejectedRequest, { dueAtMs, heldCount, sinceMs }: Absence): number {
    const hasRoom = this.#held.size < HELD_MAX && heldCount < this.#heldPerConnectionMax;
    if (this.#isStopping || !hasRoom || bytes > HELD_BODY_BYTES_MAX || arrivedAtMs < sinceMs) return 0;
    const leftMs = arrivedAtMs + Math.min(ANSWER_MS_MAX, patienceMs) - performance.now();
    return Math.floor(Math.min(dueAtMs - arrivedAtMs, leftMs) / HOLD_STEP_MS) * HOLD_STEP_MS;
  }
}

function answer(absence: Absence, { extras }: ProblemError, send: () => void): void {
  const nowMs = performance.now();
  if (absence.dueAtMs <= nowMs) absence.sinceMs = nowMs;
  absence.dueAtMs = Math.max(absence.dueAtMs, nowMs + 1000 * Number(extras.headers?.['Retry-After'] ?? 0));
  send();
}
