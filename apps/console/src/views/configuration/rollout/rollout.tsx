import type { ReleaseDiff } from '@corral/live-config/internal';
import { Group, Paper, Progress, Spoiler, Stack, Text } from '@mantine/core';
import { Ago, useNowMs } from '../../../common/ui/ago.js';
import { describeDuration } from '../../../common/ui/time.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { ValueChanges } from '../publish/value-changes.js';
import { apiOf, type Scope } from '../scope.js';
import { RequestComparison } from './request-comparison.js';
import { RolloutButtons, type RolloutState } from './rollout-buttons.js';

/** Shows a gradual release that is in progress, with its stages. */
export function Rollout({
  scope,
  rollout,
}: {
  readonly scope: Scope;
  readonly rollout: RolloutState;
}): React.JSX.Element {
  const nowMs = useNowMs();
  const { base, release, seats = [], stage, stages, startedAtMs } = rollout;
  const diff = useAnswer<ReleaseDiff>(`${apiOf(scope)}/diff?from=${base}&to=${release}`).data;
  return (
    <Paper withBorder p="md" component="section" aria-label="Rollout">
      <Stack gap="sm">
        <Group justify="space-between">
          <Text fw={600}>
            Rollout {release}, begun <Ago atMs={startedAtMs} />
          </Text>
          <RolloutButtons scope={scope} rollout={rollout} />
        </Group>
        <Progress.Root size={26} aria-label={`Stage ${stage + 1} of ${stages.length}`}>
          {[...stages.map(reachOf), 'all'].map((reach, i) => (
            <Progress.Section
              key={i}
              value={100 / (stages.length + 1)}
              color={i < stage ? 'teal' : i === stage ? 'blue' : 'gray.5'}
            >
              <Progress.Label>{reach}</Progress.Label>
            </Progress.Section>
          ))}
        </Progress.Root>
        <Text size="sm" c="dimmed">
          {describeStage(rollout, nowMs)} All other instances have release {base}.
        </Text>
        {seats.length > 0 && (
          <Text size="sm" lineClamp={3}>
            Canaries: {seats.map(({ name, state }) => `${name} (${state})`).join(', ')}
          </Text>
        )}
        {diff?.documents.some(({ values }) => values.length > 0) && (
          <Spoiler maxHeight={150} showLabel="Show all changes" hideLabel="Show fewer">
            <ValueChanges documents={diff.documents} />
          </Spoiler>
        )}
        <RequestComparison rollout={rollout} />
      </Stack>
    </Paper>
  );
}

function reachOf({ name, select }: RolloutState['stages'][number]): string {
  if (name !== undefined) return name;
  const share = 'percent' in select ? [`${select.percent} %`] : [];
  const labels = 'labels' in select ? [Object.values(select.labels).flat().join(', ')] : [];
  return [...share, ...labels].join(' of ');
}

function describeStage({ stage, stages, stageStartedAtMs, status }: RolloutState, nowMs: number): string {
  const place = `Stage ${stage + 1} of ${stages.length}`;
  if (status !== 'soaking') return `${place} waits for you to promote it.`;
  const { promote, soakMs } = stages[stage]!;
  const leftMs = stageStartedAtMs + soakMs - nowMs;
  const next = promote === 'manual' ? 'then waits for you' : 'then the next one begins';
  return leftMs > 0
    ? `${place} soaks for at least another ${describeDuration(leftMs)}, ${next}.`
    : `${place} ends once its instances have run the release for the whole soak time, and its gate passes.`;
}
