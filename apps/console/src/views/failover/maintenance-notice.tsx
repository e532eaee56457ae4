import type { GroupStatus } from '@corral/failover';
import { Alert, Code } from '@mantine/core';
import { Ago } from '../../common/ui/ago.js';

export function MaintenanceNotice({
  status: { group, maintenance },
}: {
  readonly status: GroupStatus;
}): React.JSX.Element | null {
  if (maintenance === undefined) return null;
  return (
    <Alert color="yellow" title="Maintenance mode">
      Started by {maintenance.askedBy} <Ago atMs={maintenance.sinceMs} />. The agents only watch their databases until
      someone runs <Code>corral failover maintenance end {group}</Code>.
    </Alert>
  );
}
