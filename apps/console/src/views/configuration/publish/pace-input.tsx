import { Group, NumberInput, SegmentedControl, Stack, Switch, TextInput } from '@mantine/core';
import { stagesOf } from './stages.js';

/** How fast a release reaches instances. */
export interface Pace {
  readonly kind: 'all' | 'canary' | 'gradual';
  /** Of each stage: `10, 50`. */
  readonly percents: string;
  /** Of each stage. */
  readonly minutes: number;
  /** A person promotes each stage. */
  readonly isManual: boolean;
}

/** Asks whether all instances get a release at once, or some of them first. */
export function PaceInput({
  pace,
  onChange,
}: {
  readonly pace: Pace;
  readonly onChange: (pace: Pace) => void;
}): React.JSX.Element {
  const { isManual, kind, minutes, percents } = pace;
  const isValid = stagesOf(percents, minutes, isManual) !== undefined;
  return (
    <Stack gap="sm">
      <SegmentedControl
        aria-label="Release strategy"
        data={[
          { value: 'canary', label: 'Canary first' },
          { value: 'all', label: 'All instances at once' },
          { value: 'gradual', label: 'Staged rollout' },
        ]}
        value={kind}
        onChange={(next) => onChange({ ...pace, kind: next })}
      />
      {kind === 'gradual' && (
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
