import type { ServiceInstance } from '@corral/registry';
import { Alert, Badge, SimpleGrid, Skeleton, Stack } from '@mantine/core';
import { useMemo } from 'react';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { path } from '../../common/api/request.js';
import { EventsCard } from '../../common/events/events-card.js';
import { useLive } from '../../common/live/use-live.js';
import { stateOf } from '../../common/registry/instance-state.js';
import { CONDITION_COLORS, useConditions } from '../../common/registry/summary.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { CallersCard } from './callers-card.js';
import { ConfigurationCard } from './configuration-card.js';
import { DependenciesCard } from './dependencies-card.js';
import { HealthCard } from './health-card.js';
import { InstanceDetails } from './instance-details.js';
import { foldInstances } from './instances.js';
import { InstanceTable } from './instance-table.js';
import { NoInstances } from './no-instances.js';
import { TimeLine } from './time-line.js';
import { TrafficCard } from './traffic-card.js';
import { useChecks } from './use-checks.js';
import { useConfiguration } from './use-configuration.js';

/** One service: its health, events, dependencies, callers, configuration and instances. */
export function ServicePage({ service }: { readonly service: string }): React.JSX.Element {
  const { data, problem } = useLive(path`v1/registry/services/${service}/watch`, foldInstances);
  const instances = useMemo(() => [...(data?.byId.values() ?? [])], [data]);
  const checks = useChecks(service, instances);
  const [selected, select] = useUrlState('instance');
  const instance = data?.byId.get(selected);
  const configuration = useConfiguration(service);
  const condition = useConditions()?.find((each) => each.service === service);
  const isStopped = condition?.state === 'idle';
  const counts = { isStopped, up: instances.filter((each) => stateOf(each) === 'up').length, total: instances.length };
  return (
    <Page title={service} up="All services" info={data && <UpCount {...counts} hasProblem={condition !== undefined} />}>
      <ProblemNotice problem={data === undefined ? problem : undefined} />
      {data === undefined && problem === undefined && <Skeleton h={200} />}
      {condition !== undefined && !isStopped && (
        <Alert color={CONDITION_COLORS[condition.state]} role="status" style={{ overflowWrap: 'anywhere' }}>
          {condition.text}
        </Alert>
      )}
      {data?.preserved === true && (
        <Alert color="yellow" title="Many instances vanished at once">
          Self-preservation keeps them listed, because a network failure is the likelier cause. Probes remove those that
          are down.
        </Alert>
      )}
      <LoopbackNotice instances={instances} />
      {data !== undefined && instances.length === 0 && <NoInstances service={service} isStopped={isStopped} />}
      {data !== undefined && <HealthCard service={service} healthy={counts.up} namespaces={configuration.namespaces} />}
      {instances.length > 0 && <TrafficCard key={service} service={service} />}
      <SimpleGrid cols={{ base: 1, md: 2 }}>
        <EventsCard service={service} />
        <Stack>
          <DependenciesCard service={service} />
          <CallersCard service={service} />
          <ConfigurationCard {...configuration} />
        </Stack>
      </SimpleGrid>
      {instances.length > 0 && (
        <InstanceTable
          instances={instances}
          checks={checks}
          subscriberOf={configuration.subscriberOf}
          onSelect={select}
        />
      )}
      {data !== undefined && <TimeLine service={service} instances={data} onSelect={select} />}
      <InstanceDetails instance={instance} check={checks.get(selected)} onClose={() => select('')} />
    </Page>
  );
}

const LOOPBACK = /^(?:localhost$|\[?::1\]?$|127\.)/;

/** Loopback is a fault only among several machines, which shows in the hosts of the instances, or in the address of this page. */
function LoopbackNotice({ instances }: { readonly instances: readonly ServiceInstance[] }): React.JSX.Element | null {
  const local = instances.filter(({ address }) => LOOPBACK.test(address));
  const hosts = new Set(instances.flatMap(({ host }) => host ?? []));
  if (local.length === 0 || (hosts.size < 2 && LOOPBACK.test(location.hostname))) return null;
  return (
    <Alert color="yellow" title="Callers on other hosts cannot reach a loopback address">
      {local[0]!.id} {local.length > 1 ? `and ${local.length - 1} more have` : 'has'} registered one. Let the service
      listen on all interfaces, and register an address that its callers can reach.
    </Alert>
  );
}

function UpCount({
  hasProblem,
  isStopped,
  total,
  up,
}: Record<'total' | 'up', number> & Record<'hasProblem' | 'isStopped', boolean>): React.JSX.Element {
  const isConfirmed = useIsConfirmed();
  const color = up === 0 ? 'red' : up < total || hasProblem ? 'yellow' : 'teal';
  return (
    <Badge variant="light" color={isStopped ? 'gray' : color} size="lg" tt="none">
      {isStopped && total === 0 ? 'stopped' : `${up} of ${total} ${isConfirmed ? '' : 'were '}healthy`}
    </Badge>
  );
}
