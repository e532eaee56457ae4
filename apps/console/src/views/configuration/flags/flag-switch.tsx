import { type ConfigValue, settingsOf } from '@corral/serving/rules';
import type { KeyEdit, ListedFlag } from '../../../common/api/types.js';
import { Toggle } from '../keys/cells.js';
import { openPublishForm } from '../publish/publish-form.js';
import type { Scope } from '../scope.js';

/** The scope whose flags are shown, and what the user may do there. */
export interface FlagTarget {
  readonly scope: Scope;
  readonly release: number;
  readonly mayWrite: boolean;
  /** Called when a change has been published. */
  readonly onDone: () => void;
}

export const valueOf = (flag: ListedFlag | undefined): ConfigValue | undefined =>
  flag?.value as ConfigValue | undefined;

/** Opens the form with which every change is published. A flag changes in the profile that sets it. */
export function publishFlag(
  { onDone, release, scope }: FlagTarget,
  { name, profile }: Pick<ListedFlag, 'name' | 'profile'>,
  change: Omit<KeyEdit, 'name'>,
): void {
  openPublishForm({ scope, release, documents: [], edits: [{ name: `flags.${name}`, profile, ...change }], onDone });
}

/** A flag whose value is a number or a text has no switch. */
export function FlagSwitch({
  flag,
  target,
}: {
  readonly flag: ListedFlag;
  readonly target: FlagTarget;
}): React.JSX.Element | null {
  const isOn = settingsOf(valueOf(flag))?.isOn;
  if (isOn === undefined) return null;
  return (
    <Toggle
      aria-label={`flags.${flag.name}`}
      checked={isOn}
      disabled={!target.mayWrite}
      onChange={() => publishFlag(target, flag, { flag: { isOn: !isOn } })}
    />
  );
}
