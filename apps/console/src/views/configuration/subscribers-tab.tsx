import { Button, Stack, Text } from '@mantine/core';
import type { EndedSubscriber, Subscriber } from '../../common/api/types.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Dot } from '../../common/ui/dot.js';
import { Empty } from '../../common/ui/empty.js';
import { Lines } from '../../common/ui/lines.js';
import { shortenIds } from '../../common/ui/words.js';
import { openExplanation } from './explain-value.js';
import { DEFAULTS, nameOf, type Scope } from './scope.js';
import { useSubscribers } from './use-scopes.js';

const COLUMNS: readonly Column<Subscriber>[] = [
  {
    name: 'instance',
    title: 'Instance',
    sortBy: ({ instanceId }) => instanceId,
    cell: ({ instanceId }) => <span title={instanceId}>{shortenIds(instanceId)}</span>,
  },
  { name: 'release', title: 'Release', sortBy: ({ release }) => release, cell: ({ release }) => release, width: 90 },
  {
    name: 'state',
    title: 'State',
    sortBy: ({ failed, lags, unconfirmed }) => (failed !== undefined ? 0 : lags ? 1 : unconfirmed ? 2 : 3),
    cell: ({ failed, lags, restartPending, unconfirmed }) => {
      if (failed === undefined && !lags && restartPending) return <Dot color="yellow">needs a restart</Dot>;
      if (failed === undefined && !lags && unconfirmed) return <Dot color="blue">delivered</Dot>;
      if (failed === undefined) return <Dot color={lags ? 'yellow' : 'teal'}>{lags ? 'behind' : 'current'}</Dot>;
      return (
        <Text span inherit c="red" title={failed.error}>
          rejected {failed.release}: {failed.error}
        </Text>
      );
    },
  },
  { name: 'host', title: 'Host', cell: ({ host }) => host, isIn: ({ host }) => host !== undefined, isExtra: true },
  {
    name: 'profiles',
    title: 'Profiles',
    cell: ({ profiles }) => profiles.join(', '),
    isIn: ({ profiles }) => profiles.length > 0,
    isExtra: true,
  },
  {
    name: 'labels',
    title: 'Labels',
    cell: ({ labels }) => labelsOf(labels),
    isIn: ({ labels }) => Object.keys(labels).length > 0,
    isExtra: true,
  },
];

const explainColumnOf = (scope: Scope): Column<Subscriber> => ({
  name: 'explain',
  title: 'Values',
  width: 100,
  cell: (subscriber) => (
    <Button size="compact-xs" variant="default" onClick={() => openExplanation(scope, subscriber)}>
      Explain …
    </Button>
  ),
});

/** The instances that follow the configuration, and what each runs with. */
export function SubscribersTab({ scope }: { readonly scope: Scope }): React.JSX.Element {
  const data = useSubscribers(scope);
  return (
    <Stack>
      <PresentSubscribers scope={scope} subscribers={data?.subscribers} />
      <EndedSubscribers ended={data?.ended ?? []} />
    </Stack>
  );
}

function PresentSubscribers({
  scope,
  subscribers,
}: {
  readonly scope: Scope;
  readonly subscribers: readonly Subscriber[] | undefined;
}): React.JSX.Element {
  if (subscribers?.length === 0) {
    return (
      <Empty title="No subscribers" command={`const config = await subscribe(client, '${nameOf(scope)}');`}>
        Services subscribe with a library or over HTTP, and acknowledge each release.
      </Empty>
    );
  }
  return (
    <Table
      label="Subscribers"
      rows={subscribers ?? []}
      columns={scope.application === DEFAULTS ? COLUMNS : [...COLUMNS, explainColumnOf(scope)]}
      keyOf={({ instanceId }) => instanceId}
      textOf={({ instanceId, labels, profiles }) => [instanceId, ...profiles, labelsOf(labels)].join(' ')}
      sorting="state"
    />
  );
}

const labelsOf = (labels: Subscriber['labels']): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}:${value}`)
    .join(', ');

const SHOWN_MAX = 20;

const MEANINGS: Record<EndedSubscriber['ending'], string> = {
  left: 'It shut down gracefully',
  lost: 'It failed, or its time to live passed',
  replaced: 'A new process took its name before it had left',
  revoked: 'An admin removed it',
};

function EndedSubscribers({ ended }: { readonly ended: readonly EndedSubscriber[] }): React.JSX.Element | null {
  if (ended.length === 0) return null;
  return (
    <Card title="Recently ended">
      <Lines columns="minmax(0, 2fr) minmax(0, 1fr) minmax(0, 1fr)">
        {ended.slice(0, SHOWN_MAX).map(({ application, endedAtMs, ending, incarnation, instanceId }) => (
          <li key={`${application} ${instanceId} ${incarnation}`}>
            <Text size="sm" truncate title={`Incarnation ${incarnation}`}>
              {shortenIds(instanceId)}
            </Text>
            <Text size="sm">
              <Dot color={ending === 'left' ? 'gray' : 'red'} title={MEANINGS[ending]}>
                {ending}
              </Dot>
            </Text>
            <Text size="sm" c="dimmed">
              {endedAtMs === undefined ? 'time unknown' : <Ago atMs={endedAtMs} />}
            </Text>
          </li>
        ))}
      </Lines>
    </Card>
  );
}
