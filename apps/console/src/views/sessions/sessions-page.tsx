import { Alert, Anchor, Button, Drawer, List, Skeleton, Stack, Text } from '@mantine/core';
import { modals } from '@mantine/modals';
import { useMemo } from 'react';
import { Link } from 'wouter';
import { call } from '../../common/api/call.js';
import { path as apiPath } from '../../common/api/request.js';
import type { SessionView } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Dot } from '../../common/ui/dot.js';
import { type Fact, Facts } from '../../common/ui/facts.js';
import { RowButton } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { describeDuration } from '../../common/ui/time.js';
import { toView } from '../../common/ui/to-view.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { shortenIds } from '../../common/ui/words.js';
import { useOwnerOf, useSession, useSessions } from './use-sessions.js';

const FIRST_ORDER = 'id';

const keyOf = ({ id }: SessionView): string => id;
const textOf = ({ connection, ephemerals, id, isPlatform }: SessionView): string =>
  [
    id,
    isPlatform && 'a platform of Corral',
    connection?.address,
    connection?.member,
    ...(connection?.identities ?? []),
    ...ephemerals,
  ]
    .filter(Boolean)
    .join(' ');

/** The clients of the ensemble. */
export function SessionsPage(): React.JSX.Element {
  const [selected, select] = useUrlState('session');
  const [search] = useUrlState('search');
  const [order] = useUrlState('sort', FIRST_ORDER);
  const columns = useMemo(() => sessionColumns(select), [select]);
  const { isLoading, loadMore, problem, reload, sessions, silent, total } = useSessions(
    search !== '' || order !== FIRST_ORDER,
  );
  const owner = useOwnerOf(search.trim());
  return (
    <Page
      title="Sessions"
      info="Clients of the ZooKeeper port. A service that connects to a platform has no session of its own; see Services."
    >
      <ProblemNotice problem={problem} retry={reload} />
      {silent.map(({ address, problem: why }) => (
        <Alert key={address} color="yellow" title={`The clients of ${address} are not known`}>
          It {why}
        </Alert>
      ))}
      {isLoading ? (
        <Skeleton h={200} />
      ) : (
        <Table
          label="Sessions"
          rows={sessions}
          columns={columns}
          keyOf={keyOf}
          textOf={(session) => (session.id === owner ? search : textOf(session))}
          sorting={FIRST_ORDER}
          total={total}
          onEnd={loadMore}
        />
      )}
      <SessionDetails id={selected} onClose={() => select('')} />
    </Page>
  );
}

/** What the table of sessions shows of each. */
const sessionColumns = (onSelect: (id: string) => void): readonly Column<SessionView>[] => [
  {
    name: 'id',
    title: 'Session',
    width: 180,
    // Ids are hexadecimal numbers.
    sortBy: ({ id }) => Number(id),
    cell: ({ id }) => <RowButton onClick={() => onSelect(id)}>{id}</RowButton>,
  },
  {
    name: 'client',
    title: 'Client',
    width: 170,
    isExtra: true,
    sortBy: ({ connection }) => connection?.address,
    cell: ({ connection }) => connection?.address ?? <Dot color="yellow">disconnected</Dot>,
  },
  {
    name: 'has',
    title: 'Ephemeral znodes',
    sortBy: ({ ephemerals }) => ephemerals[0],
    cell: ({ ephemeralCount, ephemerals: [first], isPlatform }) =>
      isPlatform ? (
        <b>a platform of Corral</b>
      ) : first === undefined ? (
        ''
      ) : (
        `${shortenIds(first)}${ephemeralCount > 1 ? ` and ${ephemeralCount - 1} more` : ''}`
      ),
  },
  {
    name: 'identity',
    title: 'Identity',
    width: 120,
    isExtra: true,
    isIn: ({ connection }) => (connection?.identities ?? []).length > 0,
    sortBy: ({ connection }) => connection?.identities?.join(),
    cell: ({ connection }) => connection?.identities?.join(', ') ?? '',
  },
  {
    name: 'watches',
    title: 'Watches',
    align: 'right',
    width: 100,
    isExtra: true,
    sortBy: ({ connection }) => connection?.watchCount,
    cell: ({ connection }) => connection?.watchCount ?? '',
  },
  {
    name: 'latency',
    title: 'Latency',
    align: 'right',
    width: 100,
    isExtra: true,
    sortBy: ({ connection }) => connection?.latencyMsAvg,
    cell: ({ connection }) => connection && describeLatency(connection.latencyMsAvg),
  },
  {
    name: 'since',
    title: 'Connected',
    width: 130,
    isExtra: true,
    sortBy: ({ connection }) => connection?.connectedAtMs,
    cell: ({ connection }) => connection && <Ago atMs={connection.connectedAtMs} />,
  },
];

const PLATFORM_WARNING =
  'This client is a platform of Corral. Every service that uses it is cut off until it has a new session.';

/** One session, at the side, with what goes when it is closed. Without an id, nothing. */
function SessionDetails({ id, onClose }: { readonly id: string; readonly onClose: () => void }): React.JSX.Element {
  const { hasEnded, session } = useSession(id);
  return (
    <Drawer
      opened={id !== ''}
      onClose={onClose}
      position="right"
      title={`Session ${id}`}
      closeButtonProps={{ 'aria-label': 'Close' }}
    >
      {hasEnded && <Text c="dimmed">It has ended, or has never existed.</Text>}
      {session !== undefined && <Details session={session} onClose={onClose} />}
    </Drawer>
  );
}

function Details({
  session,
  onClose,
}: {
  readonly session: SessionView;
  readonly onClose: () => void;
}): React.JSX.Element {
  const { connection, ephemeralCount, ephemerals, id, isPlatform, timeoutMs } = session;
  const { isRunning, run } = useAction(() => call('delete', '/v1/sessions/{id}', { path: { id } }), {
    done: () => `Closed session ${id}`,
    onDone: onClose,
  });
  const ask = (): void => {
    modals.openConfirmModal({
      title: `Close session ${id}?`,
      children: `${ephemeralCount === 1 ? 'One ephemeral znode is deleted' : `${ephemeralCount} ephemeral znodes are deleted`} with it. The client notices, and begins a new session.${isPlatform ? ` ${PLATFORM_WARNING}` : ''}`,
      labels: { confirm: 'Close session', cancel: 'Cancel' },
      confirmProps: { color: 'red' },
      onConfirm: () => run(undefined),
    });
  };
  const facts: readonly Fact[] = [
    ['client', connection?.address ?? 'disconnected; the session expires unless the client reconnects'],
    ['member', connection?.member],
    ['identities', connection?.identities?.join(', ')],
    ['connected', connection && <Ago key="since" atMs={connection.connectedAtMs} />],
    ['timeout', timeoutMs > 0 ? describeDuration(timeoutMs) : undefined],
    ['requests', connection?.requestCount.toLocaleString('en')],
    ['waiting requests', connection?.outstandingRequests],
    [
      'latency',
      connection && `${describeLatency(connection.latencyMsAvg)}, at most ${describeLatency(connection.latencyMsMax)}`,
    ],
    ['watches', connection?.watchCount],
  ];
  return (
    <Stack>
      {isPlatform && <Text size="sm">{PLATFORM_WARNING}</Text>}
      <Facts facts={facts} />
      <Text fw={600}>{ephemeralCount === 0 ? 'No ephemeral znodes' : `Ephemeral znodes: ${ephemeralCount}`}</Text>
      <List size="sm" listStyleType="none">
        {ephemerals.map((path) => (
          <List.Item key={path}>
            <Anchor component={Link} href={toView(apiPath`/data?path=${path}`)} style={{ overflowWrap: 'anywhere' }}>
              {path}
            </Anchor>
          </List.Item>
        ))}
        {ephemeralCount > ephemerals.length && <List.Item>and {ephemeralCount - ephemerals.length} more</List.Item>}
      </List>
      <Button color="red" variant="light" loading={isRunning} onClick={ask}>
        Close session
      </Button>
    </Stack>
  );
}

/** Milliseconds for people: latencies are often below one. */
const describeLatency = (ms: number): string => `${ms < 10 ? ms.toFixed(1) : Math.round(ms)} ms`;
