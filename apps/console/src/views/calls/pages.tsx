import { Select, Skeleton, Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import type { CallEdge } from '../../common/api/types.js';
import { CallerGaps } from '../../common/registry/caller-gaps.js';
import { needsAttention, useSummary } from '../../common/registry/summary.js';
import { useCalls } from '../../common/registry/use-registry.js';
import { type Column, Table } from '../../common/table/table.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { around } from './call-layers.js';
import { CallMap } from './call-map.js';

/** More boxes are illegible, so a larger map shows the surroundings of one service. */
const BOXES_MAX = 30;

const linkTo = (service: string): React.JSX.Element => <RowLink to={path`/?service=${service}`}>{service}</RowLink>;

const COLUMNS: readonly Column<CallEdge>[] = [
  {
    name: 'from',
    title: 'Caller',
    sortBy: ({ from }) => from,
    cell: ({ from }) => (from === undefined ? 'unnamed' : linkTo(from)),
  },
  { name: 'to', title: 'Calls', sortBy: ({ to }) => to, cell: ({ to }) => linkTo(to) },
  {
    name: 'count',
    title: 'Processes',
    sortBy: ({ callers }) => -callers,
    cell: ({ callers }) => callers,
    align: 'right',
    width: 110,
  },
];

/** `/calls`: who calls whom. */
export default function CallsPage(): React.JSX.Element {
  const { data, problem } = useCalls();
  return (
    <Page title="Call map" info="Who calls whom. Choose a service to see the rates of its HTTP calls.">
      <ProblemNotice problem={problem} />
      {data === undefined && problem === undefined && <Skeleton h={200} />}
      {data?.edges.length === 0 && (
        <Empty title="No callers are known">Pools, streams, proxies and templates appear here while they run.</Empty>
      )}
      {data !== undefined && data.edges.length > 0 && <Calls edges={data.edges} />}
      <CallerGaps gaps={data?.gaps} />
    </Page>
  );
}

function Calls({ edges }: { readonly edges: readonly CallEdge[] }): React.JSX.Element {
  const [chosen, choose] = useUrlState('service');
  const statuses = useSummary().data?.services ?? [];
  const calls = edges.flatMap(({ from, to }) => (from === undefined ? [] : [{ from, to }]));
  const all = [...new Set(edges.flatMap(({ from, to }) => [from ?? to, to]))].sort();
  const troubled = statuses.find((status) => needsAttention(status) && all.includes(status.service));
  const focus = chosen || (all.length > BOXES_MAX ? (troubled?.service ?? all[0]!) : '');
  const services = focus === '' ? all : around(focus, calls);
  const choice = (
    <Select
      aria-label="Service in focus"
      placeholder="Choose a service"
      searchable
      clearable
      clearButtonProps={{ 'aria-label': 'Clear the focus' }}
      limit={BOXES_MAX}
      data={all}
      value={chosen || null}
      onChange={(value) => choose(value ?? '')}
    />
  );
  return (
    <>
      <Card title={focus === '' ? 'All services' : `Around ${focus}`} aside={choice}>
        <CallMap
          {...{ calls, focus, services: services.slice(0, BOXES_MAX) }}
          statuses={new Map(statuses.map((status) => [status.service, status]))}
        />
        {services.length > BOXES_MAX && (
          <Text size="sm" c="dimmed" mt="sm">
            The nearest {BOXES_MAX} of {services.length} services. The table has all calls.
          </Text>
        )}
      </Card>
      <Table
        label="Calls"
        rows={edges}
        columns={COLUMNS}
        keyOf={({ from = '', to }) => `${from}/${to}`}
        textOf={({ from = '', to }) => `${from} ${to}`}
        sorting="from"
      />
    </>
  );
}
