import {
  InvalidPlatformOptionError,
  type PlatformClient,
  PlatformProblemError,
  PlatformTooOldError,
  PlatformUnreachableError,
  UnknownOutcomeError,
} from '@corral/platform-client';
import { type BackoffLimits, backoffMs, jitteredMs, valueChecks } from '@corral/primitives';
import { type HostClock, linkSignals } from '@corral/timing';
import type { WatchOptions } from '../contract/operation.js';
import { invalidField, isTransient, ProblemError, type ProblemMembers } from '../contract/problem.js';
import { OpenHandles } from '../open-handles.js';
import { Reachability } from './reachability.js';

/** The longest pause, before its jitter. A subscriber that pauses for this long still has most of its time to live. */
const PAUSE_MS_MAX = 4000;

/**
 * The pauses between the attempts of a heartbeat, a report or a stream. Each timeout in a row doubles the pause, because a platform that
 * is slow must still accept and read every attempt that its caller has given up. Other failures, such as a refused connection, cost a
 * platform little, so they are followed by the shortest pause, and the client returns soon after the platform does.
 */
class RetryPauses {
  #timeoutsInARow = 0;

  constructor(
    private readonly limits: BackoffLimits,
    private readonly random: () => number,
  ) {}

  /** Returns how long to wait after an attempt has failed with this error. */
  after(error: unknown): number {
    const pauseMs = backoffMs(isTimeout(error) ? this.#timeoutsInARow++ : (this.#timeoutsInARow = 0), this.limits);
    return jitteredMs(pauseMs, this.random(), 0.5, 1.5);
  }

  /** Call this after an attempt has succeeded. */
  reset(): void {
    this.#timeoutsInARow = 0;
  }
}

function isTimeout(error: unknown): boolean {
  if (error instanceof PlatformUnreachableError) return error.hasTimedOut;
  return error instanceof Error && isTimeout(error.cause);
}

/** The pause before a watch that no platform serves is opened again. */
const WATCH_RETRY = { minMs: 500, maxMs: PAUSE_MS_MAX };
const check = valueChecks(invalidField);

export interface ResumeOptions extends WatchOptions {
  /** Resume after the last event through any outage. This requires revisions that identify their content, even in a rebuilt cluster. */
  readonly keepsRevision?: true;
}

interface StreamEvent {
  readonly id?: string | undefined;
  readonly data: object;
}

export interface Watched<Data> {
  readonly data: Data;
  readonly stale: boolean;
  /** If true, this item repeats the previous data, and only `stale` has changed. */
  readonly isRepeated: boolean;
}

/** The connection of a remote API to its platforms. Its calls throw `ProblemError`, with the error of the HTTP client as the cause. */
export class Connection {
  readonly handles = new OpenHandles();
  readonly reachability = new Reachability();

  constructor(
    readonly platform: PlatformClient,
    readonly clock: HostClock,
    readonly random: () => number,
    /** The author that is sent with changes. A platform records the name of the token as well. */
    readonly author: string,
  ) {}

  readonly request: PlatformClient['request'] = async (method, path, input) => {
    if (input.timeoutMs !== undefined) check.whole('timeoutMs', input.timeoutMs, 1, 2 ** 31 - 1);
    let isStale = false;
    const onStale = (value: boolean): void => {
      isStale = value;
      input.onStale?.(value);
    };
    try {
      const result = await this.platform.request(method, path, { ...input, onStale });
      this.reachability.noteAnswer(isStale);
      return result;
    } catch (error) {
      const problem = remoteProblem(error) ?? error;
      this.reachability.noteError(problem);
      throw problem;
    }
  };

  /**
   * Yields the events of a stream, and repeats the last one when it becomes stale or current. An outage before the first event is an error.
   * After a later outage, the stream begins again with the whole state, unless it `keepsRevision`.
   */
  async *watch<Event extends StreamEvent>(
    { keepsRevision, onStale, signal }: ResumeOptions,
    open: (
      options: Required<Pick<WatchOptions, 'onStale' | 'signal'>> & { readonly lastEventId: string | undefined },
    ) => AsyncIterable<Event>,
  ): AsyncGenerator<Watched<Event['data']>> {
    const left = new AbortController();
    const ended = linkSignals(left.signal, this.handles.closed, signal).signal;
    let stale = false;
    let wake = (): void => undefined;
    const mark = (isStale: boolean): void => {
      stale = isStale;
      onStale?.(isStale);
      wake();
    };
    const heard = (isStale: boolean): void => {
      this.reachability.noteAnswer(isStale);
      mark(isStale);
    };
    const events = this.#resumed(
      (lastEventId) => open({ signal: ended, onStale: heard, lastEventId: keepsRevision ? lastEventId : undefined }),
      ended,
      mark,
    );
    let last: Watched<Event['data']> | undefined;
    let arrived: IteratorResult<Event> | { readonly error: unknown } | undefined;
    const ask = (): void => {
      arrived = undefined;
      const arrive = (outcome: typeof arrived): void => {
        arrived = outcome;
        wake();
      };
      events.next().then(arrive, (error: unknown) => arrive({ error }));
    };
    try {
      for (ask(); !ended.aborted;) {
        if (arrived !== undefined) {
          if ('error' in arrived) throw arrived.error;
          if (arrived.done === true) return;
          yield (last = { data: arrived.value.data, stale, isRepeated: false });
          ask();
        } else if (last !== undefined && last.stale !== stale) yield (last = { ...last, stale, isRepeated: true });
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      left.abort();
    }
  }

  async *#resumed<Event extends StreamEvent>(
    open: (lastEventId: string | undefined) => AsyncIterable<Event>,
    signal: AbortSignal,
    mark: (isStale: boolean) => void,
  ): AsyncGenerator<Event> {
    const pauses = new RetryPauses(WATCH_RETRY, this.random);
    let lastEventId: string | undefined;
    for (let hasBegun = false; !signal.aborted;) {
      try {
        for await (const event of open(lastEventId)) {
          hasBegun = true;
          lastEventId = event.id ?? lastEventId;
          pauses.reset();
          yield event;
        }
      } catch (error) {
        const problem = remoteProblem(error) ?? error;
        this.reachability.noteError(problem);
        if (!hasBegun || !isTransient(problem)) throw problem;
        mark(true);
        await this.clock.sleep(pauses.after(error), signal).catch(() => undefined);
      }
    }
  }
}

/** Converts an error of the HTTP client to a problem. It returns `undefined` for other errors. */
export function remoteProblem(cause: unknown): ProblemError | undefined {
  if (cause instanceof PlatformProblemError) {
    const { type: _type, title: _title, status: _status, requestId: _id, detail, errors, ...members } = cause.problem;
    return new ProblemError(cause.kind, detail, { errors, members: members as ProblemMembers, cause });
  }
  if (cause instanceof PlatformUnreachableError) return new ProblemError('unreachable', cause.message, { cause });
  if (cause instanceof PlatformTooOldError) return new ProblemError('platform-too-old', cause.message, { cause });
  if (cause instanceof UnknownOutcomeError) return new ProblemError('outcome-unknown', cause.message, { cause });
  return cause instanceof InvalidPlatformOptionError ? invalidField(cause.option, cause.reason, cause) : undefined;
}
