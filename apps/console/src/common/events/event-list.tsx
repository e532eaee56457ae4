import type { RequestInput } from '@corral/platform-client';
import { Alert, Anchor, Skeleton, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from 'wouter';
import { call } from '../api/call.js';
import { asProblem } from '../api/problem.js';
import { path } from '../api/request.js';
import type { EventPage, TimelineEvent } from '../api/types.js';
import type { Answer } from '../api/use-answer.js';
import { Card } from '../ui/card.js';
import { ProblemNotice } from '../ui/problem-notice.js';
import { describeClock, describeTime } from '../ui/time.js';
import { toView } from '../ui/to-view.js';
import { placeOf, shortenIds } from '../ui/words.js';
import classes from './event-list.module.css';

const COLORS = [
  [/\.(lost|failing|rejected)$/, 'red'],
  [/\.(gone|replaced|revoked|warning|flapping|rolled_back|suspected|blocked)$|^preservation\.started/, 'yellow'],
  [/^job\./, 'red'],
  [/^(release|failover|shards|leader|evacuation)\./, 'violet'],
  [/\.(registered|passing|up|started)$/, 'teal'],
] as const;

/** Events, the newest first, with links to what they are about. */
export function EventList({ data, problem }: Pick<Answer<EventPage>, 'data' | 'problem'>): React.JSX.Element {
  return (
    <>
      <ProblemNotice problem={problem} />
      {data === undefined && problem === undefined && <Skeleton h={80} />}
      {data?.isRecording === false && (
        <Alert color="yellow">No platform is recording, so recent events are missing.</Alert>
      )}
      {data?.events.length === 0 && (
        <Text size="sm" c="dimmed">
          {data.hasMore ? 'None among the newest events. Older ones may match.' : 'No events.'}
        </Text>
      )}
      <ol className={classes['list']}>
        {data?.events.map((event) => (
          <Line key={event.id} event={event} />
        ))}
      </ol>
    </>
  );
}

function Line({ event }: { readonly event: TimelineEvent }): React.JSX.Element {
  const { atMs, author = 'anonymous', host, kind, subject, text } = event;
  const color = COLORS.find(([pattern]) => pattern.test(kind))?.[1] ?? 'gray';
  const hasPage = subject.name !== '*' && subject.kind !== 'server' && subject.kind !== 'timeline';
  return (
    <li data-gap={kind === 'timeline.gap'}>
      <time dateTime={new Date(atMs).toISOString()} title={describeTime(atMs)}>
        {describeClock(atMs)}
      </time>
      <span className={classes['dot']} style={{ background: `var(--mantine-color-${color}-filled)` }} title={kind} />
      <span>
        {hasPage && (
          <Link href={toView(placeOf(subject))}>
            <b>{subject.name}</b>
          </Link>
        )}{' '}
        {shortenIds(text)}
        <span className={classes['note']}>
          {author !== 'anonymous' && kind !== 'operator.acted' && ` · by ${author}`}
          {host !== undefined && subject.kind !== 'host' && (
            <>
              {' · on '}
              <Link href={toView(path`/hosts/${host}`)}>{host}</Link>
            </>
          )}
        </span>
      </span>
    </li>
  );
}

/** Polled, because a page has only two streams. */
const REFRESH_MS = 3_000;

/** Empty texts select all. */
interface EventSelection {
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
    queryFn: ({ signal }) => call('get', '/v1/events', { query: queryOf(selection), signal }),
    refetchInterval: REFRESH_MS,
    retry: false,
  });
  return { data, problem: error === null ? undefined : asProblem(error) };
}

function queryOf(selection: EventSelection): NonNullable<RequestInput<'get', '/v1/events'>['query']> {
  const { cursor, expand, host, kinds, limit, periodMs, service } = selection;
  return {
    order: 'newest',
    service: service || undefined,
    host: host || undefined,
    kinds: kinds ? kinds.split(',') : undefined,
    cursor: cursor ? Number(cursor) : undefined,
    sinceMs: periodMs === undefined ? undefined : Date.now() - periodMs,
    expand,
    limit,
  };
}

const SHOWN_MAX = 10;

/** The last events of a service, of a host, or of everything. */
export function EventsCard(filter: { readonly service?: string; readonly host?: string }): React.JSX.Element {
  const all = (
    <Anchor component={Link} href={toView(`/timeline?${new URLSearchParams(filter).toString()}`)} size="sm">
      Full timeline
    </Anchor>
  );
  return (
    <Card title="Recent changes" aside={all}>
      <EventList {...useEvents({ ...filter, limit: SHOWN_MAX })} />
    </Card>
  );
}
