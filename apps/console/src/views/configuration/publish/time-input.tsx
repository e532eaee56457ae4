import { Group, NativeSelect, TextInput } from '@mantine/core';
import { describeTime } from '../../../common/ui/time.js';

/** When a change begins, and how long it lasts. */
export interface ChangeTime {
  readonly isLater: boolean;
  /** The value of a `datetime-local` input, which is in the browser's time zone. */
  readonly local: string;
  readonly forMs: number | undefined;
}

export const AT_ONCE: ChangeTime = { isLater: false, local: '', forMs: undefined };

const HOUR_MS = 3_600_000;
const DURATIONS = [
  { label: 'Until it is changed', value: '' },
  { label: 'For 15 minutes', value: String(HOUR_MS / 4) },
  { label: 'For 1 hour', value: String(HOUR_MS) },
  { label: 'For 2 hours', value: String(2 * HOUR_MS) },
  { label: 'For 8 hours', value: String(8 * HOUR_MS) },
  { label: 'For 1 day', value: String(24 * HOUR_MS) },
  { label: 'For 3 days', value: String(72 * HOUR_MS) },
  { label: 'For 7 days', value: String(168 * HOUR_MS) },
];

const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Returns a moment with the reader's time zone, because colleagues may be in others. */
export const describeZonedTime = (atMs: number): string => `${describeTime(atMs)} (${ZONE})`;

/** Returns the due time, or `undefined` unless a time in the future has been chosen. */
export function dueTimeOf({ isLater, local }: ChangeTime): number | undefined {
  const atMs = new Date(local).getTime();
  return isLater && atMs > Date.now() ? atMs : undefined;
}

export function TimeInput({
  time,
  mayBeLater,
  onChange,
}: {
  readonly time: ChangeTime;
  readonly mayBeLater: boolean;
  readonly onChange: (time: ChangeTime) => void;
}): React.JSX.Element {
  const atMs = dueTimeOf(time);
  return (
    <Group align="flex-start" gap="sm">
      {mayBeLater && (
        <NativeSelect
          label="When"
          flex="1 1 120px"
          data={['Now', 'Later']}
          value={time.isLater ? 'Later' : 'Now'}
          onChange={(event) => onChange({ ...time, isLater: event.currentTarget.value === 'Later' })}
        />
      )}
      {time.isLater && (
        <TextInput
          type="datetime-local"
          label={`Time in ${ZONE}`}
          flex="2 1 220px"
          value={time.local}
          description={atMs === undefined ? undefined : describeZonedTime(atMs)}
          inputWrapperOrder={['label', 'input', 'description', 'error']}
          error={time.local !== '' && atMs === undefined ? 'must be in the future' : undefined}
          onChange={(event) => onChange({ ...time, local: event.currentTarget.value })}
          required
        />
      )}
      <NativeSelect
        label="How long"
        flex="1 1 180px"
        data={DURATIONS}
        value={String(time.forMs ?? '')}
        description={time.forMs === undefined ? undefined : 'Then the earlier values return.'}
        inputWrapperOrder={['label', 'input', 'description']}
        onChange={(event) => onChange({ ...time, forMs: Number(event.currentTarget.value) || undefined })}
      />
    </Group>
  );
}
