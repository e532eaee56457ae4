import type { InstanceState } from '@corral/serving/rules';
import { Dot } from '../ui/dot.js';
import { INSTANCE_STATES } from './instance-state.js';

/** The state of an instance, with what it means as its tooltip. */
export function StateBadge({ state }: { readonly state: InstanceState }): React.JSX.Element {
  const { color, meaning } = INSTANCE_STATES[state];
  return (
    <Dot color={color} title={meaning}>
      {state}
    </Dot>
  );
}
