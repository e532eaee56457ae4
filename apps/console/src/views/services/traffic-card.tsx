import { SimpleGrid, Table, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { NamedTraffic, ServiceTraffic, TrafficFigures } from '../../common/api/types.js';
import { useEvents } from '../../common/events/event-list.js';
import { Plot } from '../../common/plot/plot.js';
import { describeMs, describeRate, describeShare, useTraffic } from '../../common/registry/traffic.js';
import { Card } from '../../common/ui/card.js';
import { RowButton } from '../../common/ui/link.js';

const POINTS_MAX = 900;
const ROWS_MAX = 8;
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
      {traffic !== undefined && traffic.instances.length > 0 && (
        <>
          <Figures title="Route or job" rows={[{ name: 'All requests', ...traffic.total }, ...traffic.routes]} />
          <Figures title="Calls to" rows={traffic.calls} />
          <Figures title="Instance" rows={traffic.instances.toSorted((a, b) => b.failedShare - a.failedShare)} />
        </>
      )}
      <Text size="xs" c="dimmed" mt="xs" style={{ overflowWrap: 'anywhere' }}>
        {noteOn(traffic)}
      </Text>
    </Card>
  );
}

function noteOn(traffic: ServiceTraffic | undefined): string {
  if (traffic === undefined) return 'The traffic is unknown.';
  const { instanceCount, instances, silent } = traffic;
  if (instances.length === 0)
    return 'No instance has reported yet. The SDK and "corral run --metrics" report within a few seconds.';
  const missing = silent.length === 0 ? '' : ` There is no report from ${silent.join(', ')}.`;
  return `The last 10 s of ${instances.length} of ${instanceCount} instances. A dashed line marks a release.${missing}`;
}

function Figures({ title, rows }: { readonly title: string; readonly rows: readonly NamedTraffic[] }): React.ReactNode {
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
              <Table.Td style={{ overflowWrap: 'anywhere' }}>{name}</Table.Td>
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
