import { Alert, SimpleGrid, Table, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import { path } from '../../common/api/request.js';
import type { NamedTraffic, ServiceTraffic, TrafficFigures } from '../../common/api/types.js';
import { useEvents } from '../../common/events/event-list.js';
import { Plot } from '../../common/plot/plot.js';
import { describeMs, describeRate, describeShare, useTraffic } from '../../common/registry/traffic.js';
import { Card } from '../../common/ui/card.js';
import { RowButton, RowLink } from '../../common/ui/link.js';
import { toView } from '../../common/ui/to-view.js';
import { failingInstancesOf, slowInstanceOf, troubledFirst, worstFirst } from './traffic-troubles.js';

const POINTS_MAX = 900;
const ROWS_MAX = 8;
const TROUBLES_MAX = 3;
const ALL = 'All requests';
const RELEASES = { periodMs: 1_800_000, kinds: 'release.published,release.rolled_back', limit: 20 };

const CHARTS = [
  { label: 'Requests a second', field: 'perSecond', format: describeRate, color: 'blue' },
  { label: 'Failed', field: 'failedShare', format: describeShare, color: 'red' },
  { label: '95th percentile', field: 'p95Ms', format: describeMs, color: 'grape' },
] as const;

interface Point extends Partial<TrafficFigures> {
  readonly atMs: number;
}

/** The routes, jobs and instances of a service with their rates. The chart has only the time for which the page has been open. */
export function TrafficCard({ service }: { readonly service: string }): React.JSX.Element {
  const [traffic] = useTraffic([service]);
  const [points, setPoints] = useState<readonly Point[]>([]);
  useEffect(() => {
    const figures = traffic?.instances.length ? traffic.total : undefined;
    setPoints((all) =>
      all.length > 0 || figures ? [...all.slice(-POINTS_MAX), { atMs: Date.now(), ...figures }] : all,
    );
  }, [traffic]);
  const marks = useEvents({ service, ...RELEASES }).data?.events.map(({ atMs }) => atMs) ?? [];
  const times = points.map(({ atMs }) => atMs);
  return (
    <Card title="Traffic">
      {traffic !== undefined && <Troubles routes={traffic.routes} />}
      {points.length > 0 && (
        <SimpleGrid cols={{ base: 1, sm: 3 }}>
          {CHARTS.map(({ field, ...chart }) => (
            <div key={field}>
              <Text size="xs" c="dimmed">
                {chart.label}
              </Text>
              <Plot {...chart} times={times} values={points.map((each) => each[field])} marks={marks} height={100} />
            </div>
          ))}
        </SimpleGrid>
      )}
      {traffic !== undefined && traffic.instances.length > 0 && <Tables traffic={traffic} />}
      <Text size="xs" c="dimmed" mt="xs" style={{ overflowWrap: 'anywhere' }}>
        {noteOn(traffic)}
      </Text>
    </Card>
  );
}

function Troubles({ routes }: Pick<ServiceTraffic, 'routes'>): React.ReactNode {
  const texts = troubledFirst(routes).flatMap((route) => {
    const found: string[] = [];
    const failing = failingInstancesOf(route).map(({ name }) => name);
    const where =
      failing.length === 0
        ? ''
        : `, only on ${failing.slice(0, TROUBLES_MAX).join(', ')}${failing.length > TROUBLES_MAX ? ' and others' : ''}`;
    if (route.failedShare > 0) found.push(`${describeShare(route.failedShare)} of ${route.name} fail${where}.`);
    const slow = slowInstanceOf(route);
    if (slow !== undefined)
      found.push(
        `${route.name} takes ${describeMs(slow.p95Ms)} on ${slow.name}, and ${describeMs(slow.peersMs)} on the others.`,
      );
    return found;
  });
  if (texts.length === 0) return null;
  return (
    <Alert color="yellow" p="xs" mb="xs" style={{ overflowWrap: 'anywhere' }}>
      {texts.slice(0, TROUBLES_MAX).map((text) => (
        <div key={text}>{text}</div>
      ))}
    </Alert>
  );
}

/** A click on a route limits the table of instances to it. */
function Tables({ traffic }: { readonly traffic: ServiceTraffic }): React.JSX.Element {
  const { calls, instances, routes, service, total } = traffic;
  const [chosen, choose] = useState(ALL);
  const route = routes.find(({ name }) => name === chosen);
  return (
    <>
      <Figures
        title="Route or job"
        rows={[{ name: ALL, ...total }, ...troubledFirst(routes)]}
        cellOf={(name) => <RowButton onClick={() => choose(name)}>{name}</RowButton>}
      />
      <Figures
        title={route === undefined ? 'Instance' : `Instance, for ${route.name}`}
        rows={worstFirst(route?.instances ?? instances)}
        cellOf={(id) => <RowLink to={toView(path`/services/${service}?instance=${id}`)}>{id}</RowLink>}
      />
      <Figures title="Calls to" rows={calls.toSorted((a, b) => b.failedShare - a.failedShare)} />
    </>
  );
}

function noteOn(traffic: ServiceTraffic | undefined): string {
  if (traffic === undefined) return 'The traffic is unknown.';
  const { instanceCount, instances, silent } = traffic;
  if (instances.length === 0)
    return 'No instance has reported yet. The SDK and "corral run --metrics" report within a few seconds.';
  const missing = silent.length === 0 ? '' : ` There is no report from ${silent.join(', ')}.`;
  return `The last 10 s of ${instances.length} of ${instanceCount} instances. A 4xx answer is no failure, and has no duration. A dashed line marks a release.${missing}`;
}

function Figures({
  title,
  rows,
  cellOf = String,
}: {
  readonly title: string;
  readonly rows: readonly NamedTraffic[];
  readonly cellOf?: (name: string) => React.ReactNode;
}): React.ReactNode {
  const [showsAll, showAll] = useState(false);
  if (rows.length === 0) return null;
  return (
    <>
      <Table
        layout="fixed"
        mt="xs"
        fz={{ base: 'xs', sm: 'sm' }}
        horizontalSpacing={4}
        verticalSpacing={4}
        tabularNums
        aria-label={title}
      >
        <Table.Thead>
          <Table.Tr>
            <Table.Th>{title}</Table.Th>
            {['Rate', 'Failed', 'Median', 'p95'].map((heading) => (
              <Table.Th key={heading} ta="right" w={{ base: 58, sm: 110 }}>
                {heading}
              </Table.Th>
            ))}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {(showsAll ? rows : rows.slice(0, ROWS_MAX)).map(({ failedShare, medianMs, name, p95Ms, perSecond }, at) => (
            <Table.Tr key={at}>
              <Table.Td style={{ overflowWrap: 'anywhere' }}>{cellOf(name)}</Table.Td>
              <Table.Td ta="right">{describeRate(perSecond)}</Table.Td>
              <Table.Td ta="right" fw={failedShare > 0 ? 700 : 400}>
                {describeShare(failedShare)}
              </Table.Td>
              <Table.Td ta="right">{describeMs(medianMs)}</Table.Td>
              <Table.Td ta="right">{describeMs(p95Ms)}</Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
      {!showsAll && rows.length > ROWS_MAX && (
        <RowButton onClick={() => showAll(true)}>Show all {rows.length}</RowButton>
      )}
    </>
  );
}
