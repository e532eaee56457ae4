import { Group, NumberInput, Radio, Stack, Switch, Text, TextInput } from '@mantine/core';
import type { BodyOf } from '../../../common/api/call.js';
import type { ReleaseChoices } from '../../../common/api/types.js';
import type { APPLICATION } from '../scope.js';
import { stagesOf } from './stages.js';

/** How fast a release reaches instances. */
export interface Pace {
  /** The name of a strategy, or `_all` or `_gradual`, which no strategy can be called. */
  readonly kind: string;
  /** The share of the instances in each stage, such as `10, 50`. */
  readonly percents: string;
  /** How long each stage lasts. */
  readonly minutes: number;
  /** A person promotes each stage. */
  readonly isManual: boolean;
}

export const FIRST_PACE: Pace = { kind: 'canary', percents: '10, 50', minutes: 5, isManual: false };

/** Returns the fields of a release that ask for this pace, or `undefined` while its stages are invalid. */
export function choiceOf(
  { isManual, kind, minutes, percents }: Pace,
  { requiredStrategy }: ReleaseChoices,
): Pick<BodyOf<'post', `${typeof APPLICATION}/release-plan`>, 'rollout' | 'strategy'> | undefined {
  if (requiredStrategy !== undefined || kind === '_all') return {};
  if (kind !== '_gradual') return { strategy: kind };
  const stages = stagesOf(percents, minutes, isManual);
  return stages && { rollout: { stages } };
}

/** Asks whether all instances get a release at once, or some of them first. */
export function PaceInput({
  pace,
  choices: { requiredStrategy, strategies },
  onChange,
}: {
  readonly pace: Pace;
  readonly choices: ReleaseChoices;
  readonly onChange: (pace: Pace) => void;
}): React.JSX.Element {
  const { isManual, kind, minutes, percents } = pace;
  const isValid = stagesOf(percents, minutes, isManual) !== undefined;
  if (requiredStrategy !== undefined)
    return <Text size="sm">The namespace requires the strategy {requiredStrategy}.</Text>;
  return (
    <Stack gap="sm">
      <Radio.Group label="Strategy" value={kind} onChange={(next) => onChange({ ...pace, kind: next })}>
        <Group mt={6}>
          {strategies.map((name) => (
            <Radio key={name} value={name} label={name === 'canary' ? 'Canary first' : name} />
          ))}
          <Radio value="_all" label="All instances at once" />
          <Radio value="_gradual" label="Staged rollout" />
        </Group>
      </Radio.Group>
      {kind === '_gradual' && (
        <Group align="flex-start" grow preventGrowOverflow={false}>
          <TextInput
            label="Percent of the instances"
            description="One value per stage; all instances follow the last"
            value={percents}
            error={isValid ? undefined : 'must be increasing numbers up to 100, such as 10, 50'}
            onChange={(event) => onChange({ ...pace, percents: event.currentTarget.value })}
          />
          <NumberInput
            label="Minutes per stage"
            description="Rolls back if an instance rejects it"
            value={minutes}
            min={0}
            onChange={(next) => onChange({ ...pace, minutes: Number(next) })}
          />
          <Switch
            mt={30}
            label="Promote each stage manually"
            checked={isManual}
            onChange={(event) => onChange({ ...pace, isManual: event.currentTarget.checked })}
          />
        </Group>
      )}
    </Stack>
  );
}
