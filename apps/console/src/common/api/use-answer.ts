import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { asProblem, type Problem } from './problem.js';
import { request } from './request.js';

/** What the platform answered last. */
export interface Answer<T> {
  /** The last answer; it stays while later requests fail. */
  readonly data: T | undefined;
  readonly problem: Problem | undefined;
  readonly isLoading: boolean;
  readonly reload: () => void;
}

/** When an answer is asked for again. */
interface AnswerOptions {
  /** For what has no watch. */
  readonly refreshMs?: number;
  /** Whenever this changes: something live that the answer depends on. */
  readonly after?: unknown;
}

/** Reads a path of the API; without a path, nothing. What has a watch is read with `useLive`. */
export function useAnswer<T>(path: string | undefined, { refreshMs, after }: AnswerOptions = {}): Answer<T> {
  const { data, error, isLoading, refetch } = useQuery({
    queryKey: [path],
    queryFn: ({ signal }) => request<T>(path ?? '', { signal }),
    enabled: path !== undefined,
    refetchInterval: refreshMs ?? false,
    // What is asked for again soon needs no retries, which would hide the problem meanwhile.
    ...(refreshMs !== undefined && { retry: false }),
  });
  const seen = useRef(after);
  useEffect(() => {
    if (seen.current !== after && path !== undefined) void refetch();
    seen.current = after;
  }, [after, path, refetch]);
  return {
    data,
    problem: error === null ? undefined : asProblem(error),
    isLoading,
    reload: () => void refetch(),
  };
}

/** Reads an answer whose question is too long for a query, such as a plan. Without a body, nothing is asked. */
export function usePosted<T>(path: string, body: object | undefined, after?: unknown): Answer<T> {
  const { data, error, isLoading, refetch } = useQuery({
    queryKey: [path, body, after],
    queryFn: ({ signal }) => request<T>(path, { method: 'POST', body, signal }),
    enabled: body !== undefined,
    retry: false,
    // A body may contain a secret, so it is forgotten with its form.
    gcTime: 0,
    meta: { isPosted: true },
  });
  return { data, problem: error === null ? undefined : asProblem(error), isLoading, reload: () => void refetch() };
}
