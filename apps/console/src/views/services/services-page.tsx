import { SegmentedControl, Skeleton, Text } from '@mantine/core';
import { path } from '../../common/api/request.js';
import { InstancesBar } from '../../common/registry/instances-bar.js';
import { needsAttention, type ServiceStatus, useSummary } from '../../common/registry/summary.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Empty } from '../../common/ui/empty.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { REGISTERING } from '../../common/registry/registering.js';
import { useUrlState } from '../../common/ui/use-url-state.js';

const COLUMNS: readonly Column<ServiceStatus>[] = [
  {
    name: 'name',
    title: 'Service',
    sortBy: ({ service }) => service,
    cell: ({ service }) => (
      <RowLink to={path`/${service}`} isStrong>
        {service}
      </RowLink>
    ),
  },
  {
    name: 'healthy',
    title: 'Healthy',
    sortBy: ({ instances, up }) => (instances === 0 ? 0 : up / instances),
    cell: (summary) => <InstancesBar summary={summary} />,
    width: '26%',
  },
  {
    name: 'state',
    title: 'State',
    cell: ({ condition }) => (
      <Text span inherit c={condition?.state === 'unserved' ? 'red' : undefined} title={condition?.text}>
        {condition?.text}
      </Text>
    ),
    isIn: ({ condition }) => condition !== undefined,
    isExtra: true,
  },
  {
    name: 'zones',
    title: 'Zones',
    cell: ({ zones }) => zones.join(', '),
    isIn: ({ zones }) => zones.length > 0,
    isExtra: true,
  },
  {
    name: 'versions',
    title: 'Versions',
    cell: ({ versions }) => versions.join(', '),
    isIn: ({ versions }) => versions.length > 0,
    isExtra: true,
  },
  {
    name: 'changed',
    title: 'Last change',
    sortBy: ({ changedAtMs }) => -changedAtMs,
    cell: ({ changedAtMs }) => changedAtMs > 0 && <Ago atMs={changedAtMs} />,
    width: 120,
    isExtra: true,
  },
];

/** All services. */
export function ServicesPage(): React.JSX.Element {
  const { data, problem } = useSummary();
  const [shown, show] = useUrlState('show', 'all', ['all', 'trouble']);
  const all = data?.services ?? [];
  const troubled = all.filter(needsAttention);
  return (
    <Page title="Services">
      <ProblemNotice problem={data === undefined ? problem : undefined} />
      {data === undefined && problem === undefined && <Skeleton h={200} />}
      {data?.services.length === 0 && (
        <Empty title="No service is registered" command={REGISTERING}>
          Services register themselves, with a library, over HTTP or gRPC. This command does it for a program that does
          not.
        </Empty>
      )}
      {all.length > 0 && (
        <Table
          label="Services"
          rows={shown === 'trouble' ? troubled : all}
          columns={COLUMNS}
          keyOf={({ service }) => service}
          textOf={({ service, versions, zones }) => [service, ...versions, ...zones].join(' ')}
          sorting="name"
          filters={
            <SegmentedControl
              aria-label="Filter services"
              value={shown}
              onChange={show}
              data={[
                { value: 'all', label: 'All' },
                { value: 'trouble', label: `Need attention (${troubled.length})` },
              ]}
            />
          }
        />
      )}
    </Page>
  );
}
