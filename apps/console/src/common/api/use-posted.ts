import { useQuery } from '@tanstack/react-query';
import { asProblem } from './problem.js';
import { request } from './request.js';
import type { Answer } from './use-answer.js';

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
