import { type InstanceState, stateOf } from '@corral/serving/rules';
import { Chip, Group, Text } from '@mantine/core';
import { useMemo } from 'react';
import { path } from '../../common/api/request.js';
import type { CheckResult, ServiceInstance, Subscriber } from '../../common/api/types.js';
import { groupBy } from '../../common/group-by.js';
import { INSTANCE_STATES, ownFailureOf } from '../../common/registry/instance-state.js';
import { StateBadge } from '../../common/registry/state-badge.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { RowButton, RowLink } from '../../common/ui/link.js';
import { toView } from '../../common/ui/to-view.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { shortenIds } from '../../common/ui/words.js';
import { InstanceMenu } from './instance-menu.js';
import type { ServiceConfiguration } from './use-configuration.js';

/** The instances of a service. */
export interface InstanceTableProps {
  readonly instances: readonly ServiceInstance[];
  readonly checks: ReadonlyMap<string, CheckResult>;
  readonly subscriberOf: ServiceConfiguration['subscriberOf'];
  readonly onSelect: (id: string) => void;
}

/** The instances, which can be filtered by zone. */
export function InstanceTable({ instances, checks, onSelect, subscriberOf }: InstanceTableProps): React.JSX.Element {
  const [zone, setZone] = useUrlState('zone');
  const columns = useMemo(() => instanceColumns(checks, subscriberOf, onSelect), [checks, subscriberOf, onSelect]);
  const shown = useMemo(
    () => (zone === '' ? instances : instances.filter((instance) => (instance.zone ?? 'none') === zone)),
    [instances, zone],
  );
  return (
    <Table
      label="Instances"
      rows={shown}
      columns={columns}
      keyOf={({ id }) => id}
      textOf={({ address, host = '', id, metadata, port, version = '', zone = '' }) =>
        [id, host, `${address}:${port}`, zone, version, ...Object.values(metadata)].join(' ')
      }
      sorting="state"
      filters={<Zones instances={instances} zone={zone} onChange={setZone} />}
    />
  );
}

/** How many instances of each zone take work; a click leaves only those. */
function Zones({
  instances,
  zone,
  onChange,
}: {
  readonly instances: readonly ServiceInstance[];
  readonly zone: string;
  readonly onChange: (zone: string) => void;
}): React.JSX.Element | null {
  const zones = groupBy(instances, (instance) => instance.zone ?? 'none');
  if (zone !== '' && !zones.has(zone)) zones.set(zone, []);
  if (zones.size < 2) return null;
  return (
    <Group gap={6} role="group" aria-label="Zones">
      {[...zones].sort().map(([name, all]) => (
        <Chip key={name} size="xs" checked={zone === name} onChange={() => onChange(zone === name ? '' : name)}>
          {name} {all.filter((instance) => stateOf(instance) === 'up').length}/{all.length}
        </Chip>
      ))}
    </Group>
  );
}

const SEVERITY = Object.keys(INSTANCE_STATES) as InstanceState[];

const FACTS: readonly Column<ServiceInstance>[] = [
  {
    name: 'state',
    title: 'State',
    sortBy: (instance) => SEVERITY.indexOf(stateOf(instance)),
    cell: (instance) => <StateBadge state={stateOf(instance)} />,
    width: 110,
  },
  {
    name: 'host',
    title: 'Host',
    sortBy: ({ host }) => host,
    cell: ({ host }) => host !== undefined && <RowLink to={toView(path`/hosts/${host}`)}>{host}</RowLink>,
    isIn: ({ host }) => host !== undefined,
    isExtra: true,
  },
  {
    name: 'address',
    title: 'Address',
    sortBy: ({ address }) => address,
    cell: ({ address, port }) => (port === undefined ? address : `${address}:${port}`),
    isExtra: true,
  },
  {
    name: 'zone',
    title: 'Zone',
    sortBy: ({ zone }) => zone,
    cell: ({ zone }) => zone,
    isIn: ({ zone }) => zone !== undefined,
    width: 70,
    isExtra: true,
  },
  {
    name: 'version',
    title: 'Version',
    sortBy: ({ version }) => version,
    cell: ({ version }) => version,
    isIn: ({ version }) => version !== undefined,
    width: 85,
    isExtra: true,
  },
  {
    name: 'weight',
    title: 'Weight',
    sortBy: ({ weight }) => weight,
    cell: ({ weight }) => weight,
    isIn: ({ weight }) => weight !== 1,
    align: 'right',
    width: 90,
    isExtra: true,
  },
];

const LAST: readonly Column<ServiceInstance>[] = [
  {
    name: 'since',
    title: 'Registered',
    sortBy: ({ registeredAtMs }) => -registeredAtMs,
    cell: ({ registeredAtMs }) => <Ago atMs={registeredAtMs} />,
    width: 120,
    isExtra: true,
  },
  { name: 'actions', title: '', cell: (instance) => <InstanceMenu instance={instance} />, align: 'right', width: 56 },
];

/** What the table of instances shows of each. */
function instanceColumns(
  checks: ReadonlyMap<string, CheckResult>,
  subscriberOf: ServiceConfiguration['subscriberOf'],
  onSelect: (id: string) => void,
): readonly Column<ServiceInstance>[] {
  return [
    {
      name: 'id',
      title: 'Instance',
      sortBy: ({ id }) => id,
      cell: ({ id }) => (
        <RowButton isStrong title={id} onClick={() => onSelect(id)}>
          {shortenIds(id)}
        </RowButton>
      ),
    },
    ...FACTS,
    {
      name: 'release',
      title: 'Release',
      sortBy: (instance) => subscriberOf(instance)?.release,
      cell: (instance) => releaseOf(subscriberOf(instance)),
      isIn: (instance) => subscriberOf(instance) !== undefined,
    },
    {
      name: 'check',
      title: 'Last check',
      cell: (instance) =>
        hasChecks(instance) && <LastCheck result={ownFailureOf(instance) ?? checks.get(instance.id)} />,
      isIn: hasChecks,
      isExtra: true,
    },
    ...LAST,
  ];
}

function releaseOf(subscriber: Subscriber | undefined): string {
  if (subscriber === undefined) return 'unknown';
  const { failed, release, unconfirmed } = subscriber;
  if (failed !== undefined) return `${release}, rejected ${failed.release === release ? 'defaults' : failed.release}`;
  return unconfirmed === true ? `${release}, unconfirmed` : String(release);
}

const hasChecks = (instance: ServiceInstance): boolean =>
  (instance.check ?? instance.checks ?? ownFailureOf(instance)) !== undefined;

function LastCheck({
  result,
}: {
  readonly result: Pick<CheckResult, 'health' | 'reason'> | undefined;
}): React.JSX.Element {
  if (result?.reason === undefined) return <>{result?.health ?? 'none yet'}</>;
  return (
    <Text span inherit c={result.health === 'warning' ? 'yellow' : 'red'} title={result.reason}>
      {result.reason}
    </Text>
  );
}
