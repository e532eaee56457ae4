import { Anchor, Badge, Group, Progress, SimpleGrid, Stack, Text } from '@mantine/core';
import { mdiAlert, mdiCrown, mdiDatabase, mdiEye } from '@mdi/js';
import { useMemo } from 'react';
import { Link } from 'wouter';
import { useSees } from '../../common/access/identity.js';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { path } from '../../common/api/request.js';
import type { EnsembleSeries, MemberView, RolloutList } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { EventsCard } from '../../common/events/event-list.js';
import { useLive } from '../../common/live/use-live.js';
import { Plot, type PlotProps } from '../../common/plot/plot.js';
import { InstancesBar } from '../../common/registry/instances-bar.js';
import { type ServiceStatus, useSummary } from '../../common/registry/summary.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { REGISTERING } from '../../common/registry/registering.js';
import { Command } from '../../common/ui/command.js';
import { Icon } from '../../common/ui/icon.js';
import { Lines } from '../../common/ui/lines.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { countOf } from '../../common/ui/words.js';
import classes from './ensemble-picture.module.css';
import { inOrder, leads } from './ensemble.js';
import { Verdict } from './verdict.js';

const REFRESH_MS = 5_000;
const PROBLEMS_MS = 2_500;

/** Is everything all right? */
export function OverviewPage(): React.JSX.Element {
  const sees = useSees();
  const ensemble = useLive('/v1/ensemble/watch', {});
  const summary = useSummary();
  const { data: rollouts } = useAnswer('/v1/config/rollouts', { refreshMs: REFRESH_MS });
  const found = useAnswer('/v1/overview/problems', { refreshMs: PROBLEMS_MS });
  // In an outage, the last known problems stay, and the verdict says that they are not confirmed.
  const isConfirmed = useIsConfirmed();
  const isChecked = found.data !== undefined || found.problem !== undefined;
  const members = ensemble.data?.members ?? [];
  const services = summary.data?.services ?? [];
  return (
    <Page title="Overview">
      <ProblemNotice problem={ensemble.data === undefined ? ensemble.problem : undefined} />
      {ensemble.data !== undefined && summary.data !== undefined && isChecked && (
        <Verdict
          members={members}
          services={services}
          problems={found.problem === undefined || !isConfirmed ? found.data?.problems : undefined}
        />
      )}
      <Approvals />
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Stack>
          <Card title="Ensemble">
            <EnsemblePicture members={members} />
          </Card>
          {sees(['services']) && <ServiceTiles services={services} isReady={summary.data !== undefined} />}
        </Stack>
        <Stack>
          <Traffic />
          <Rollouts rollouts={rollouts?.rollouts ?? []} />
          <EventsCard />
        </Stack>
      </SimpleGrid>
    </Page>
  );
}

const APPROVALS_REFRESH_MS = 15_000;
const SHOWN_MAX = 20;

/** Lists the proposals that wait for a second person. Nothing is shown if there are none. */
function Approvals(): React.JSX.Element | null {
  const { data } = useAnswer('/v1/config/approvals', {
    refreshMs: APPROVALS_REFRESH_MS,
  });
  if (data === undefined || data.approvals.length === 0) return null;
  return (
    <Card title="Awaiting approval" aside={<Badge variant="default">{data.approvals.length}</Badge>}>
      <Lines columns="minmax(0, 1fr) minmax(0, 2fr)">
        {data.approvals
          .slice(0, SHOWN_MAX)
          .map(({ author, comment, createdAtMs, id, scope: { application, namespace } }) => (
            <li key={id}>
              <Anchor
                component={Link}
                href={path`/configuration/${namespace}/${application ?? '_defaults'}`}
                size="sm"
                fw={600}
                style={{ overflowWrap: 'anywhere' }}
              >
                {application === undefined ? `${namespace}, defaults` : `${namespace}/${application}`}
              </Anchor>
              <Text size="sm" c="dimmed" lineClamp={2}>
                {author}, <Ago atMs={createdAtMs} />
                {comment !== '' && `: ${comment}`}
              </Text>
            </li>
          ))}
      </Lines>
    </Card>
  );
}

/** The members: the leader, and what follows it, each with how far it is behind. */
function EnsemblePicture({ members }: { readonly members: readonly MemberView[] }): React.JSX.Element {
  const all = inOrder(members);
  const leader = all.find(leads);
  const others = all.filter((member) => member !== leader);
  return (
    <div className={classes['ensemble']} data-led={leader !== undefined}>
      {leader !== undefined && <MemberCard member={leader} />}
      {others.length > 0 && (
        <ul className={classes['learners']}>
          {others.map((member) => (
            <li key={`${member.id} ${member.address}`}>
              <MemberCard member={member} />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}

function MemberCard({ member }: { readonly member: MemberView }): React.JSX.Element {
  const { address, connections, id, lag, state, trouble, version } = member;
  const icon =
    trouble !== undefined ? mdiAlert : leads(member) ? mdiCrown : state === 'observer' ? mdiEye : mdiDatabase;
  return (
    <div className={classes['member']} data-trouble={trouble !== undefined} data-leads={leads(member)}>
      <Group gap={8} wrap="nowrap" justify="space-between">
        <Group gap={8} wrap="nowrap">
          <Icon path={icon} />
          <Text fw={600} size="sm">
            {id === undefined ? state : `${state} ${id}`}
          </Text>
        </Group>
        {!leads(member) && lag !== undefined && (
          <Badge variant="light" color={trouble === undefined ? 'teal' : 'red'} tt="none">
            {lag === 0 ? 'in sync' : `${lag} behind`}
          </Badge>
        )}
      </Group>
      <Text size="xs" c="dimmed" truncate title={`${address}, ${version ?? 'unknown version'}`}>
        {trouble ??
          [address, connections === undefined ? '' : countOf(connections, 'client')].filter(Boolean).join(' · ')}
      </Text>
    </div>
  );
}

/** Gradual releases on their way; nothing when there are none. */
function Rollouts({ rollouts }: RolloutList): React.JSX.Element | null {
  if (rollouts.length === 0) return null;
  return (
    <Card title="Rollouts in progress">
      <Stack gap="sm">
        {rollouts.map(({ scope: { application = '_defaults', namespace }, rollout }) => {
          if (rollout === undefined) return null;
          const { release, stage, stages, startedAtMs, status } = rollout;
          return (
            <div key={`${namespace}/${application}`}>
              <Group justify="space-between" gap="xs">
                <Anchor component={Link} href={path`/configuration/${namespace}/${application}`} size="sm">
                  {namespace}/{application}, release {release}
                </Anchor>
                <Text size="xs" c="dimmed">
                  {stages[stage]?.name ?? `stage ${stage + 1}`} of {stages.length},{' '}
                  {status === 'soaking' ? 'soaking' : 'awaiting promotion'}, <Ago atMs={startedAtMs} />
                </Text>
              </Group>
              <Progress value={(100 * (stage + 1)) / (stages.length + 1)} size="sm" mt={6} aria-label="Stages" />
            </div>
          );
        })}
      </Stack>
    </Card>
  );
}

const SERVICE_TILES_SHOWN_MAX = 10;
const SEVERITY: Readonly<Record<string, number>> = { unserved: 0, degraded: 1 };

/** The services that most need a look, then the largest. */
function ServiceTiles({
  services,
  isReady,
}: {
  readonly services: readonly ServiceStatus[];
  readonly isReady: boolean;
}): React.JSX.Element {
  const severityOf = ({ condition }: ServiceStatus): number => SEVERITY[condition?.state ?? ''] ?? 2;
  const shown = [...services]
    .sort((a, b) => severityOf(a) - severityOf(b) || b.instances - a.instances)
    .slice(0, SERVICE_TILES_SHOWN_MAX);
  const all = (
    <Anchor component={Link} href="/services" size="sm">
      All {services.length}
    </Anchor>
  );
  return (
    <Card title="Services" aside={services.length > 0 && all}>
      {isReady && services.length === 0 && (
        <Stack gap="xs" align="flex-start">
          <Text size="sm" c="dimmed">
            No service is registered. This registers one:
          </Text>
          <Command>{REGISTERING}</Command>
        </Stack>
      )}
      <Lines>
        {shown.map((summary) => (
          <li key={summary.service}>
            <Anchor component={Link} href={path`/services/${summary.service}`} truncate size="sm">
              {summary.service}
            </Anchor>
            <InstancesBar summary={summary} />
          </li>
        ))}
      </Lines>
    </Card>
  );
}

const TRAFFIC_REFRESH_MS = 10_000;
const POINTS_MIN = 2;

/** Requests and latency of the ensemble in the last 15 minutes. */
function Traffic(): React.JSX.Element {
  const { data } = useAnswer('/v1/ensemble/series', { refreshMs: TRAFFIC_REFRESH_MS });
  const points = data?.points ?? NO_POINTS;
  return (
    <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="md">
      <Chart title="Corral's requests per second" points={points} pick={requestsOf} format={formatRate} color="cyan" />
      <Chart title="Corral's latency" points={points} pick={latencyOf} format={formatMs} color="grape" />
    </SimpleGrid>
  );
}

type Points = EnsembleSeries['points'];

const NO_POINTS: Points = [];
const requestsOf = ({ requestsPerSecond }: Points[number]): number | undefined => requestsPerSecond;
const latencyOf = ({ latencyMs }: Points[number]): number | undefined => latencyMs;

interface ChartProps extends Pick<PlotProps, 'color' | 'format'> {
  readonly title: string;
  readonly points: Points;
  readonly pick: (point: Points[number]) => number | undefined;
}

function Chart({ title, points, pick, format, color }: ChartProps): React.JSX.Element {
  const times = useMemo(() => points.map(({ atMs }) => atMs), [points]);
  const values = useMemo(() => points.map(pick), [points, pick]);
  const latest = values.at(-1);
  return (
    <Card
      title={title}
      aside={
        latest !== undefined && (
          <Text fw={600} style={{ whiteSpace: 'nowrap' }}>
            {format(latest)}
          </Text>
        )
      }
    >
      {points.length < POINTS_MIN ? (
        <Text size="sm" c="dimmed" h={120}>
          Data appears within 30 seconds.
        </Text>
      ) : (
        <Plot label={`${title}, last 15 minutes`} times={times} values={values} format={format} color={color} />
      )}
    </Card>
  );
}

const formatRate = (value: number): string =>
  value >= 1_000 ? `${(value / 1_000).toFixed(1)}k` : value >= 10 ? value.toFixed(0) : value.toFixed(1);
const formatMs = (value: number): string => `${value >= 10 ? value.toFixed(0) : value.toFixed(1)} ms`;
