import type { PathWith, RequestInput, ResponseOf } from '@corral/platform-client';
import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { type Arguments, call, targetOf } from './call.js';
import { asProblem, type Problem } from './problem.js';

/** What the platform answered last. */
export interface Answer<T> {
  /** The last answer; it stays while later requests fail. */
  readonly data: T | undefined;
  readonly problem: Problem | undefined;
  readonly isLoading: boolean;
  readonly reload: () => void;
}

/** When an answer is asked for. */
interface AnswerOptions {
  /** While this is false, nothing is asked, and there is no answer. */
  readonly isEnabled?: boolean;
  /** For what has no watch. */
  readonly refreshMs?: number;
  /** Whenever this changes: something live that the answer depends on. */
  readonly after?: unknown;
}

/** A read in the form that React Query takes. Reads of one target share their answer. */
interface Read<T> {
  readonly queryKey: readonly [target: string];
  readonly queryFn: (context: { readonly signal: AbortSignal }) => Promise<T>;
}

/** Describes a read, for a component that needs more options of React Query than `useAnswer` has. */
export function readOf<P extends PathWith<'get'>>(route: P, input: RequestInput<'get', P>): Read<ResponseOf<'get', P>> {
  return {
    queryKey: [targetOf(route, input)],
    queryFn: ({ signal }) => call<'get', P>('get', route, { ...(input as RequestInput<'get', P> & object), signal }),
  };
}

/** Reads a route of the API. What has a watch is read with `useLive`. */
export function useAnswer<P extends PathWith<'get'>>(
  route: P,
  ...[input]: Arguments<'get', P, AnswerOptions>
): Answer<ResponseOf<'get', P>> {
  const { after, isEnabled = true, refreshMs }: AnswerOptions = input ?? {};
  const read = readOf(route, input as RequestInput<'get', P>);
  const { data, error, isLoading, refetch } = useQuery({
    ...read,
    // A disabled read must not show what another component has read from the same target.
    ...(!isEnabled && { queryKey: [''] as const, enabled: false }),
    refetchInterval: refreshMs ?? false,
    // What is asked for again soon needs no retries, which would hide the problem meanwhile.
    ...(refreshMs !== undefined && { retry: false }),
  });
  const seen = useRef(after);
  useEffect(() => {
    if (seen.current !== after && isEnabled) void refetch();
    seen.current = after;
  }, [after, isEnabled, refetch]);
  return {
    data,
    problem: error === null ? undefined : asProblem(error),
    isLoading,
    reload: () => void refetch(),
  };
}

/** Reads an answer whose question is too long for a query, such as a plan. Without an input, nothing is asked. */
export function usePosted<P extends PathWith<'post'>>(
  route: P,
  input: (RequestInput<'post', P> & object) | undefined,
  after?: unknown,
): Answer<ResponseOf<'post', P>> {
  const { data, error, isLoading, refetch } = useQuery({
    queryKey: [route, input, after],
    queryFn: ({ signal }) => call<'post', P>('post', route, { ...input!, signal }),
    enabled: input !== undefined,
    retry: false,
    // A body may contain a secret, so it is forgotten with its form.
    gcTime: 0,
    meta: { isPosted: true },
  });
  return { data, problem: error === null ? undefined : asProblem(error), isLoading, reload: () => void refetch() };
}
