import { outcomeOfStatus, statusOfError } from '@corral/live-config/internal';
import type { InProgress, ProcessState } from '@corral/sdk/internal';
import { isPromise } from 'node:util/types';
import { defer, finalize, isObservable, type Observable, tap } from 'rxjs';

export interface WorkCounters {
  /** The work that a drain and a shutdown wait for. */
  readonly inProgress: InProgress;
  readonly outcomes: Pick<ProcessState, 'countRequest'>;
}

/** Counts a handler until its promise or its observable has ended. The result keeps its form, so a synchronous handler stays synchronous. */
export function countWork<Result>(counters: WorkCounters, name: string, handler: () => Result): Result {
  const { inProgress, outcomes } = counters;
  const beganAtMs = performance.now();
  const end = inProgress.begin();
  const count = (status: number): void =>
    outcomes.countRequest(outcomeOfStatus(status), 1, name, performance.now() - beganAtMs);
  const succeed = (result: unknown): unknown => {
    end();
    if (isObservable(result)) return countStream(counters, name, result);
    count(200);
    return result;
  };
  const fail = (error: unknown): never => {
    end();
    count(statusOf(error));
    throw error;
  };
  let result: unknown;
  try {
    result = handler();
  } catch (error) {
    fail(error);
  }
  return (isPromise(result) ? result.then(succeed, fail) : succeed(result)) as Result;
}

/** An observable works only while it has a subscriber, and may last for as long as that likes, so it has no duration. */
function countStream({ inProgress, outcomes }: WorkCounters, name: string, stream: Observable<unknown>): unknown {
  return defer(() => {
    let [status, hasEmitted] = [200, false];
    const end = inProgress.begin(() => hasEmitted);
    return stream.pipe(
      tap({ next: () => (hasEmitted = true), error: (error) => (status = statusOf(error)) }),
      finalize(() => {
        end();
        outcomes.countRequest(outcomeOfStatus(status), 1, name);
      }),
    );
  });
}

/** A `WsException` or an `RpcException` is a deliberate answer, so it is a refusal. */
function statusOf(error: unknown): number {
  return 'getError' in Object(error) ? 400 : statusOfError(error);
}
