import type { EventPage } from '@corral/platform/internal';
import { useQuery } from '@tanstack/react-query';
import { asProblem } from '../api/problem.js';
import { request } from '../api/request.js';
import type { Answer } from '../api/use-answer.js';

/** Polled, because a page has only two streams. */
const REFRESH_MS = 3_000;

/** Empty texts select all. */
export interface EventSelection {
  readonly service?: string;
  readonly host?: string;
  /** With commas between them. */
  readonly kinds?: string;
  /** Only events before this one. */
  readonly cursor?: string;
  readonly expand?: boolean;
  readonly periodMs?: number | undefined;
  readonly limit: number;
}

/** The newest events first. */
export function useEvents(selection: EventSelection): Pick<Answer<EventPage>, 'data' | 'problem'> {
  const { data, error } = useQuery({
    queryKey: ['events', selection],
    queryFn: ({ signal }) => request<EventPage>(`v1/events?${queryOf(selection)}`, { signal }),
    refetchInterval: REFRESH_MS,
    retry: false,
  });
  return { data, problem: error === null ? undefined : asProblem(error) };
}

function queryOf({ periodMs, ...fields }: EventSelection): string {
  const query = new URLSearchParams({ order: 'newest' });
  for (const [name, value] of Object.entries(fields)) if (value) query.set(name, String(value));
  if (periodMs !== undefined) query.set('sinceMs', String(Date.now() - periodMs));
  return query.toString();
}
