import type { HostClock } from '@corral/client/internal';
import {
  InvalidPlatformOptionError,
  type PlatformClient,
  PlatformProblemError,
  PlatformUnreachableError,
  UnknownOutcomeError,
} from '@corral/platform-client';
import { jitteredMs } from '@corral/primitives';
import type { WatchOptions } from '../contract/operation.js';
import { invalidField, isTransient, ProblemError, type ProblemMembers } from '../contract/problem.js';

/** The pause before a watch that no platform serves is opened again. */
const WATCH_RETRY_MS = 500;

/** The platforms of a remote API. Its calls throw `ProblemError`, with the error of the HTTP client as the cause. */
export class Connection {
  constructor(
    readonly platform: PlatformClient,
    readonly clock: HostClock,
    readonly random: () => number,
    /** Sent with changes. A platform records the name of the token as well. */
    readonly author: string,
  ) {}

  readonly request: PlatformClient['request'] = (method, path, input) =>
    this.platform.request(method, path, input).catch((error: unknown) => {
      throw remoteProblem(error) ?? error;
    });

  /** The events of a stream. An outage before the first one is an error; after that, the stream begins again with the whole state. */
  async *watch<Event extends { readonly data: object }>(
    { onStale, signal }: WatchOptions,
    open: (options: Required<Pick<WatchOptions, 'onStale'>> & WatchOptions) => AsyncIterable<Event>,
  ): AsyncGenerator<Event['data'] & { readonly stale: boolean }> {
    let stale = false;
    const mark = (isStale: boolean): void => {
      stale = isStale;
      onStale?.(isStale);
    };
    for (let hasBegun = false; signal?.aborted !== true;) {
      try {
        for await (const { data } of open({ signal, onStale: mark })) {
          hasBegun = true;
          yield { ...data, stale };
        }
      } catch (error) {
        const problem = remoteProblem(error) ?? error;
        if (!hasBegun || !isTransient(problem)) throw problem;
        mark(true);
        await this.clock.sleep(jitteredMs(WATCH_RETRY_MS, this.random(), 0.5, 1.5), signal).catch(() => undefined);
      }
    }
  }
}

/** The problem behind an error of the HTTP client; `undefined` for other errors. */
export function remoteProblem(cause: unknown): ProblemError | undefined {
  if (cause instanceof PlatformProblemError) {
    const { type: _type, title: _title, status: _status, requestId: _id, detail, errors, ...members } = cause.problem;
    return new ProblemError(cause.kind, detail, { errors, members: members as ProblemMembers, cause });
  }
  if (cause instanceof PlatformUnreachableError) return new ProblemError('unreachable', cause.message, { cause });
  if (cause instanceof UnknownOutcomeError) return new ProblemError('outcome-unknown', cause.message, { cause });
  return cause instanceof InvalidPlatformOptionError ? invalidField(cause.option, cause.reason, cause) : undefined;
}
