import type { SessionView } from '@corral/platform/internal';
import { Anchor, Button, Drawer, List, Stack, Text } from '@mantine/core';
import { modals } from '@mantine/modals';
import { Link } from 'wouter';
import { path as apiPath, request } from '../../common/api/request.js';
import { useAction } from '../../common/api/use-action.js';
import { Ago } from '../../common/ui/ago.js';
import { type Fact, Facts } from '../../common/ui/facts.js';
import { describeDuration } from '../../common/ui/time.js';
import { toView } from '../../common/ui/to-view.js';
import { describeLatency } from './latency.js';
import { useSession } from './use-sessions.js';

const PLATFORM_WARNING =
  'This client is a platform of Corral. Every service that uses it is cut off until it has a new session.';

/** One session, at the side, with what goes when it is closed. Without an id, nothing. */
export function SessionDetails({
  id,
  onClose,
}: {
  readonly id: string;
  readonly onClose: () => void;
}): React.JSX.Element {
  const { hasEnded, session } = useSession(id);
  return (
    <Drawer
      opened={id !== ''}
      onClose={onClose}
      position="right"
      title={`Session ${id}`}
      closeButtonProps={{ 'aria-label': 'Close' }}
    >
      {hasEnded && <Text c="dimmed">It has ended.</Text>}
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
  const { isRunning, run } = useAction(() => request(apiPath`v1/sessions/${id}`, { method: 'DELETE' }), {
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
