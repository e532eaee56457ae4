import { SegmentedControl, Skeleton, Text } from '@mantine/core';
import { useElementSize } from '@mantine/hooks';
import type { TimelineEvent } from '../../common/api/types.js';
import { useEvents } from '../../common/events/event-list.js';
import { useNowMs } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { describeClock } from '../../common/ui/time.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { type HealthStep, healthSteps } from './health-steps.js';
import { MINUTE_MS, MINUTES, PERIODS } from './periods.js';

const KINDS = 'instance,check,release.published,release.rolled_back';
const EVENTS_MAX = 1000;
const FAILOVERS_MAX = 20;
const MARGIN_MS = 2000;

/** Healthy instances over time. Corral does not know which groups a service uses, so it marks the failovers of all. */
export function HealthCard({
  service,
  healthy,
  namespaces,
}: {
  readonly service: string;
  readonly healthy: number;
  /** The namespaces from which the service takes its configuration. */
  readonly namespaces: readonly string[];
}): React.JSX.Element {
  const [minutes, setMinutes] = useUrlState('minutes', '60', MINUTES);
  const periodMs = Number(minutes) * MINUTE_MS;
  const { data, problem } = useEvents({ service, periodMs, kinds: KINDS, expand: true, limit: EVENTS_MAX });
  const activations = useEvents({ periodMs, kinds: 'failover.activated', limit: FAILOVERS_MAX }).data?.events ?? [];
  const events = data?.events.toReversed() ?? [];
  const toMs = Math.max(useNowMs(), ...[...events, ...activations].map(({ atMs }) => atMs + MARGIN_MS));
  const first = events.find((event) => event.healthy !== undefined);
  // The chart begins where its knowledge does, or where the service did.
  const isShort = data?.hasMore === true || (first?.kind === 'instance.registered' && first.healthyBefore === 0);
  const fromMs = isShort ? (events[0]?.atMs ?? toMs) - MARGIN_MS : toMs - periodMs;
  const failovers = activations.filter(
    ({ atMs, kind, reason }) => kind !== 'timeline.gap' && reason !== 'first-start' && atMs >= fromMs,
  );
  const changes = events.filter(
    ({ healthy: count, subject }) =>
      count === undefined && (subject.kind !== 'application' || namespaces.includes(subject.name.split('/')[0]!)),
  );
  const marks = [...changes, ...failovers].sort((a, b) => b.atMs - a.atMs);
  const [failover] = failovers;
  return (
    <Card
      title="Healthy instances"
      aside={
        <SegmentedControl
          aria-label="Period"
          size="xs"
          data={PERIODS}
          value={minutes}
          onChange={setMinutes}
          style={{ flex: 'none' }}
        />
      }
    >
      <ProblemNotice problem={problem} />
      {data === undefined && problem === undefined && <Skeleton h={160} />}
      {data?.isRecording === false && <Text size="sm">Unknown: no platform is recording.</Text>}
      {data?.isRecording === true && problem === undefined && (
        <HealthChart steps={healthSteps(events, fromMs, healthy)} marks={marks} toMs={toMs} />
      )}
      {failover !== undefined && (
        <Text size="xs" c="dimmed">
          Failovers of all groups are marked. The last: {failover.subject.name}, {describeClock(failover.atMs)}.
        </Text>
      )}
    </Card>
  );
}

/** In pixels. */
const [HEIGHT, TOP, BOTTOM, LEFT, LABEL_WIDTH, LABEL_HEIGHT] = [160, 38, 138, 32, 76, 13];
const color = (name: string): string => `var(--mantine-color-${name})`;

interface HealthChartProps {
  readonly steps: readonly HealthStep[];
  /** The newest first. */
  readonly marks: readonly TimelineEvent[];
  readonly toMs: number;
}

/** Healthy instances as a step line, with a vertical line for each mark. */
function HealthChart({ marks, steps, toMs }: HealthChartProps): React.JSX.Element {
  const { ref, width } = useElementSize();
  const { atMs: fromMs, healthy: first } = steps[0]!;
  const max = Math.max(1, ...steps.map(({ healthy }) => healthy));
  const x = (atMs: number): number => LEFT + (Math.max(0, atMs - fromMs) / (toMs - fromMs)) * (width - LEFT);
  const y = (healthy: number): number => BOTTOM - (healthy / max) * (BOTTOM - TOP);
  const line = `M${LEFT} ${y(first)}${steps.map(({ atMs, healthy }) => `H${x(atMs)}V${y(healthy)}`).join('')}H${width}`;
  const counts = steps.slice(-10).map(({ healthy }) => healthy);
  // Labels take two rows, from the right. One without room is left to the tooltip.
  const freeUntil = [Infinity, Infinity];
  return (
    <div ref={ref}>
      <svg
        width="100%"
        height={HEIGHT}
        role="img"
        aria-label={`Healthy instances: ${counts.join(', then ')}`}
        fontSize={11}
        fill={color('dimmed')}
      >
        {[...new Set([0, Math.round(max / 2), max])].map((count) => (
          <g key={count}>
            <path d={`M${LEFT} ${y(count)}H${width}`} stroke={color('default-border')} />
            <text x={LEFT - 6} y={y(count) + 4} textAnchor="end">
              {count}
            </text>
          </g>
        ))}
        <path d={`${line}V${BOTTOM}H${LEFT}z`} fill={color('teal-light')} />
        <path d={line} fill="none" stroke={color('teal-filled')} strokeWidth={2} />
        {marks.map((mark) => {
          const at = x(mark.atMs);
          const end = at < LABEL_WIDTH ? at + LABEL_WIDTH : at;
          const row = freeUntil.findIndex((free) => end <= free);
          if (row >= 0) freeUntil[row] = end - LABEL_WIDTH;
          return (
            <g key={mark.id}>
              <title>{`${describeClock(mark.atMs)} ${mark.subject.name}: ${mark.text}`}</title>
              <path
                d={`M${at} ${row < 0 ? TOP - 6 : row * LABEL_HEIGHT}V${BOTTOM}`}
                stroke={color(mark.kind === 'timeline.gap' ? 'dimmed' : 'violet-5')}
                strokeWidth={2}
                strokeDasharray="4 3"
              />
              {row >= 0 && (
                <text
                  x={end > at ? at + 4 : at - 4}
                  y={10 + row * LABEL_HEIGHT}
                  textAnchor={end > at ? 'start' : 'end'}
                  fill={color('text')}
                >
                  {labelOf(mark)}
                </text>
              )}
            </g>
          );
        })}
        <text x={LEFT} y={HEIGHT - 4}>
          {describeClock(fromMs)}
        </text>
        <text x={width} y={HEIGHT - 4} textAnchor="end">
          now
        </text>
      </svg>
    </div>
  );
}

function labelOf({ kind, release, subject }: TimelineEvent): string {
  if (kind === 'release.published') return `${subject.name.endsWith('/_defaults') ? 'defaults' : 'release'} ${release}`;
  if (kind === 'release.rolled_back') return 'rollback';
  return kind === 'timeline.gap' ? 'gap' : 'failover';
}
