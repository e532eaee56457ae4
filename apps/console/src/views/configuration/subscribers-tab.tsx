import type { Subscriber } from '@corral/platform/internal';
import { Stack, Text } from '@mantine/core';
import { type Column, Table } from '../../common/table/table.js';
import { Dot } from '../../common/ui/dot.js';
import { Empty } from '../../common/ui/empty.js';
import { shortenIds } from '../../common/ui/short-ids.js';
import { EndedSubscribers } from './ended-subscribers.js';
import { nameOf, type Scope } from './scope.js';
import { useSubscribers } from './use-subscribers.js';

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
      columns={COLUMNS}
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
