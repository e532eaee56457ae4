import { Skeleton, Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import type { HostView } from '../../common/api/types.js';
import { useHosts } from '../../common/registry/use-registry.js';
import { type Column, Table } from '../../common/table/table.js';
import { Dot } from '../../common/ui/dot.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { useEvacuations } from './use-evacuations.js';

type Row = HostView & { readonly hasEvacuation?: boolean };

function stateOf({ hasEvacuation, hasLosses, healthy, instances }: Row): React.JSX.Element {
  if (hasEvacuation === true) return <Dot color="blue">in evacuation</Dot>;
  if (instances === 0) return <Dot color="red">all instances lost</Dot>;
  return (
    <Dot
      color={healthy < instances || hasLosses ? 'yellow' : 'teal'}
    >{`${healthy} of ${instances} healthy${hasLosses ? ', others lost' : ''}`}</Dot>
  );
}

const COLUMNS: readonly Column<Row>[] = [
  {
    name: 'host',
    title: 'Host',
    sortBy: ({ host }) => host,
    cell: ({ host }) => (
      <RowLink to={path`/${host}`} isStrong>
        {host}
      </RowLink>
    ),
  },
  {
    name: 'state',
    title: 'State',
    sortBy: ({ healthy, instances }) => healthy / Math.max(1, instances),
    cell: stateOf,
  },
  { name: 'services', title: 'Services', cell: ({ services }) => services.join(', '), width: '50%', isExtra: true },
];

/** The hosts of instances, and those that are evacuated. */
export function HostsPage(): React.JSX.Element {
  const { data, problem } = useHosts();
  const search = useUrlState('search')[0].trim();
  const rows = new Map<string, Row>(data?.hosts.map((row) => [row.host, row]));
  for (const { host } of useEvacuations().data?.evacuations ?? [])
    rows.set(host, { host, instances: 0, healthy: 0, services: [], ...rows.get(host), hasEvacuation: true });
  return (
    <Page title="Hosts" info="Open a host to evacuate it.">
      <ProblemNotice problem={problem} />
      {data === undefined && problem === undefined && <Skeleton h={200} />}
      {data !== undefined && (
        <Table
          label="Hosts"
          rows={[...rows.values()]}
          columns={COLUMNS}
          keyOf={({ host }) => host}
          textOf={({ host, services }) => [host, ...services].join(' ')}
          sorting="state"
        />
      )}
      <Text size="sm" c="dimmed">
        {search === '' || rows.has(search) ? (
          'To open a host without registered instances, search for its name.'
        ) : (
          <RowLink to={path`/${search}`}>Open host {search}</RowLink>
        )}
      </Text>
    </Page>
  );
}
