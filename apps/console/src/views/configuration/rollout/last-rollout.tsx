import type { ScopeStatus } from '@corral/live-config';
import { Alert, Text } from '@mantine/core';
import { Ago } from '../../../common/ui/ago.js';

/** Says how the rollout of the newest release has ended: why it was taken back, or on which evidence it has passed. */
export function LastRollout({ status }: { readonly status: ScopeStatus }): React.JSX.Element | null {
  const { lastRelease, lastRollout, release } = status;
  // A release that came later is the news.
  if (lastRollout?.release !== lastRelease) return null;
  if (lastRollout.outcome === 'completed') {
    const { evidence = [], unproven } = lastRollout;
    if (unproven !== undefined) {
      return (
        <Alert
          color="yellow"
          title={`Release ${lastRollout.release} went to all replicas, although its canaries could not show everything`}
        >
          {evidence.join('. ')}.
        </Alert>
      );
    }
    return evidence.length === 0 ? null : (
      <Text size="sm" c="dimmed">
        Evidence of the canaries: {evidence.join('. ')}.
      </Text>
    );
  }
  return (
    <Alert color="yellow" title={`Release ${lastRollout.release} was rolled back`}>
      {lastRollout.reason}, <Ago atMs={lastRollout.atMs} />. Release {release} is in force again.
    </Alert>
  );
}
