import type { CheckResult } from '@corral/platform/internal';
import type { ServiceInstance } from '@corral/registry';
import { Chip, Group } from '@mantine/core';
import { useMemo } from 'react';
import { groupBy } from '../../common/group-by.js';
import { stateOf } from '../../common/registry/instance-state.js';
import { Table } from '../../common/table/table.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { instanceColumns } from './instance-columns.js';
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
