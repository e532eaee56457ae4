import type { InstanceState } from '@corral/serving/rules';
import { INSTANCE_STATES } from './instance-state.js';
import classes from './instances-bar.module.css';
import { CONDITION_COLORS, type ServiceStatus } from './summary.js';

const STATES = Object.keys(INSTANCE_STATES).toReversed() as InstanceState[];

/** How many of a service's instances take work, as figures and as a bar. */
export function InstancesBar({ summary }: { readonly summary: ServiceStatus }): React.JSX.Element {
  const { condition, instances, up } = summary;
  return (
    <span className={classes['bar']}>
      <b data-trouble={condition && CONDITION_COLORS[condition.state]}>
        {up}/{instances}
      </b>
      <span className={classes['parts']} aria-hidden>
        {STATES.filter((state) => summary[state] > 0).map((state) => (
          <span
            key={state}
            style={{ flex: summary[state], background: `var(--mantine-color-${INSTANCE_STATES[state].color}-filled)` }}
          />
        ))}
      </span>
    </span>
  );
}
