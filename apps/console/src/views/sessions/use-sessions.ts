import { useDebouncedValue } from '@mantine/hooks';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useCallback, useEffect, useMemo } from 'react';
import { call } from '../../common/api/call.js';
import { asProblem, type Problem } from '../../common/api/problem.js';
import type { SessionPage, SessionView } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';

const PAGE = 1_000;
const TYPING_MS = 300;
/** For each page that is loaded. */
const REFRESH_MS = 3_000;

/** The sessions that are loaded so far. */
export interface Sessions {
  readonly sessions: readonly SessionView[];
  readonly total: number;
  /** Members that do not tell about their clients. */
  readonly silent: SessionPage['silent'];
  readonly isLoading: boolean;
  readonly problem: Problem | undefined;
  readonly reload: () => void;
  readonly loadMore: () => void;
}

/** The sessions, page by page. `isWhole`: all pages, one after the other, because they are to be searched or sorted. */
export function useSessions(isWhole: boolean): Sessions {
  const { data, error, fetchNextPage, hasNextPage, isFetching, isLoading, refetch } = useInfiniteQuery({
    queryKey: ['sessions'],
    queryFn: ({ pageParam, signal }) =>
      call('get', '/v1/sessions', { query: { limit: PAGE, after: pageParam }, signal }),
    initialPageParam: '0x0',
    getNextPageParam: ({ sessions }) => (sessions.length < PAGE ? undefined : sessions.at(-1)?.id),
    retry: false,
    refetchInterval: ({ state }) => REFRESH_MS * (state.data?.pages.length ?? 1),
  });
  const loadMore = useCallback(() => {
    if (hasNextPage && !isFetching) void fetchNextPage();
  }, [fetchNextPage, hasNextPage, isFetching]);
  useEffect(() => {
    if (isWhole) loadMore();
  }, [isWhole, loadMore]);
  const sessions = useMemo(() => data?.pages.flatMap((page) => page.sessions) ?? [], [data]);
  const last = data?.pages.at(-1);
  return {
    sessions,
    total: Math.max(last?.total ?? 0, sessions.length),
    silent: last?.silent ?? [],
    isLoading,
    problem: error === null ? undefined : asProblem(error),
    reload: () => void refetch(),
    loadMore,
  };
}

const ID = /^0x[0-9a-f]{1,16}$/;

/** One session, wherever it is in the list. */
export function useSession(id: string): { readonly session: SessionView | undefined; readonly hasEnded: boolean } {
  const before = ID.test(id) ? `0x${(BigInt(id) - 1n).toString(16)}` : undefined;
  const { data } = useAnswer('/v1/sessions', {
    query: { limit: 1, after: before },
    isEnabled: before !== undefined,
    refreshMs: REFRESH_MS,
  });
  const session = data?.sessions.find((each) => each.id === id);
  return { session, hasEnded: id !== '' && session === undefined && (data !== undefined || before === undefined) };
}

/** The session that owns an ephemeral znode. A session lists only its first few znodes, so a search must ask the znode itself. */
export function useOwnerOf(znodePath: string): string | undefined {
  const [settled] = useDebouncedValue(znodePath, TYPING_MS);
  const isAsked = settled === znodePath && /^(\/[^/]+)+$/.test(settled);
  return useAnswer('/v1/znodes', { query: { path: settled }, isEnabled: isAsked }).data?.stat?.session;
}
