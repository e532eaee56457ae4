import { Alert, Text } from '@mantine/core';
import { useIsConfirmed } from '../../common/api/freshness.js';
import type { Evacuation } from '../../common/api/types.js';
import { Dot } from '../../common/ui/dot.js';
import { Lines } from '../../common/ui/lines.js';

const STATES = {
  planned: { color: 'blue', title: 'Nothing blocks this plan' },
  blocked: { color: 'red', title: 'Blocked: do not switch the host off' },
  evacuating: { color: 'yellow', title: 'Evacuating: do not switch the host off yet' },
  safe: { color: 'teal', title: 'The host can be switched off' },
} as const;
const STEP_COLORS = { pending: 'gray', waiting: 'yellow', blocked: 'red', done: 'teal' } as const;

/** The plan or the progress of an evacuation. */
export function EvacuationSteps({ state, steps, warnings }: Evacuation): React.JSX.Element {
  if (!useIsConfirmed())
    return <Alert color="gray" title="Unknown: do not switch the host off" role="status" my="xs" />;
  return (
    <div>
      <Alert {...STATES[state]} role="status" my="xs">
        {warnings.length > 0 && warnings.map((warning) => <div key={warning}>{warning}</div>)}
      </Alert>
      <Lines columns="90px minmax(0, 1fr)">
        {steps.map((step) => (
          <li key={`${step.kind} ${step.name}`}>
            <Dot color={STEP_COLORS[step.state]}>{step.state}</Dot>
            <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
              {step.kind.replace('-', ' ')} <b>{step.name}</b>: {step.detail}
            </Text>
          </li>
        ))}
      </Lines>
    </div>
  );
}
