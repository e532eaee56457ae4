import { stateOf } from '@corral/serving/rules';
import { Alert, Badge, SimpleGrid, Skeleton, Stack, Text } from '@mantine/core';
import { useMemo } from 'react';
import { targetOf } from '../../common/api/call.js';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { path } from '../../common/api/request.js';
import type { CheckResult, ServiceInstance, SubscriberList } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { EventList, EventsCard, useEvents } from '../../common/events/event-list.js';
import { useLive } from '../../common/live/use-live.js';
import { CONDITION_COLORS, useConditions } from '../../common/registry/summary.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { Lines } from '../../common/ui/lines.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { countOf } from '../../common/ui/words.js';
import { CallersCard, DependenciesCard } from './callers-card.js';
import { HealthCard } from './health-card.js';
import { InstanceDetails } from './instance-details.js';
import { InstanceTable } from './instance-table.js';
import { foldInstances } from './instances.js';
import { PreviewsCard } from './previews-card.js';
import { TimeLine } from './time-line.js';
import { TrafficCard } from './traffic-card.js';
import { type ServiceConfiguration, useConfiguration } from './use-configuration.js';

/** One service: its health, events, dependencies, callers, configuration and instances. */
export function ServicePage({ service }: { readonly service: string }): React.JSX.Element {
  const { data, problem } = useLive('/v1/registry/services/{service}/watch', { path: { service } }, foldInstances);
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
          <PreviewsCard service={service} />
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

const SHOWN_MAX = 10;
const ENDINGS = 'instance.lost,instance.revoked,instance.gone,instance.left';

/**
 * Shows how the last instances of a service ended. If the timeline has no such events, it shows the command that registers an instance
 * instead.
 */
function NoInstances({
  service,
  isStopped,
}: {
  readonly service: string;
  readonly isStopped: boolean;
}): React.JSX.Element {
  const { data, problem } = useEvents({ service, kinds: ENDINGS, expand: true, limit: 10 * SHOWN_MAX });
  if (data === undefined && problem === undefined) return <Skeleton h={120} />;
  // Gap events pass every filter but say nothing about this service, so they are left out.
  const events = data?.events.filter(({ kind }) => kind !== 'timeline.gap').slice(0, SHOWN_MAX) ?? [];
  if (data === undefined || events.length === 0) {
    const url = new URL(targetOf('/v1/registry/services/{service}/instances', { path: { service } }), document.baseURI)
      .href;
    return (
      <Empty
        title={isStopped ? 'All instances have deregistered' : 'No instance is registered'}
        command={`curl -H 'Content-Type: application/json' -d '{"address": "127.0.0.1", "port": 8080, "ttlMs": 60000}' ${url}`}
      >
        Calls to the service fail. This registers one for a minute:
      </Empty>
    );
  }
  return (
    <Card title={isStopped ? 'All instances have deregistered' : 'No instance is left'}>
      <Text size="sm" c="dimmed" mb="xs">
        Calls to the service fail. Its last instances ended like this:
      </Text>
      <EventList data={{ ...data, events }} problem={problem} />
    </Card>
  );
}

const REFRESH_MS = 10_000;

/** The last results by instance. They are asked for only where there are checks. */
function useChecks(service: string, instances: readonly ServiceInstance[]): ReadonlyMap<string, CheckResult> {
  const isChecked = instances.some(({ checks, health }) => health !== 'unknown' || checks !== undefined);
  const countOf = (wanted: string): number => instances.filter(({ health }) => health === wanted).length;
  const { data } = useAnswer('/v1/registry/services/{service}/checks', {
    path: { service },
    isEnabled: isChecked,
    refreshMs: REFRESH_MS,
    after: `${countOf('failing')} ${countOf('warning')}`,
  });
  return useMemo(() => new Map(data?.checks.map((check) => [check.id, check])), [data]);
}

/** The current release of each application that has the name of the service. */
function ConfigurationCard({ applications, lists }: ServiceConfiguration): React.JSX.Element {
  return (
    <Card title="Configuration">
      {applications?.length === 0 && (
        <Text size="sm" c="dimmed">
          No application that you may read has the name of this service.
        </Text>
      )}
      <Lines columns="minmax(0, 1fr)">
        {applications?.map(({ application, last, namespace }, at) => (
          <li key={namespace}>
            <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
              <RowLink to={toView(path`/configuration/${namespace}/${application}?tab=history`)} isStrong>
                {namespace}/{application}
              </RowLink>
              {last !== undefined && (
                <>
                  {` release ${last.release} by ${last.author}, `}
                  <Ago atMs={last.createdAtMs} />
                  {last.comment && `: ${last.comment}`}
                </>
              )}
              <Text span display="block" size="xs" c="dimmed">
                {lists[at] && spreadOf(lists[at])}
              </Text>
            </Text>
          </li>
        ))}
      </Lines>
    </Card>
  );
}

function spreadOf({ release, subscribers }: SubscriberList): string {
  const running = subscribers.filter((each) => each.release === release && each.unconfirmed !== true).length;
  const rejecting = subscribers.filter(({ failed }) => failed !== undefined).length;
  const rejections = rejecting === 0 ? '' : `; ${rejecting} rejected a release`;
  return `Release ${release} runs in ${running} of ${countOf(subscribers.length, 'subscriber')}${rejections}`;
}
