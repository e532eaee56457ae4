import type { ScopeStatus } from '@corral/live-config';
import { Alert, Button, Stack, Text } from '@mantine/core';
import { useMay } from '../../../common/access/identity.js';
import { Ago, useNowMs } from '../../../common/ui/ago.js';
import { describeDuration } from '../../../common/ui/time.js';
import { askToRollBack } from '../history/roll-back.js';
import { type Scope, subjectOf } from '../scope.js';

interface WatchNoticeProps {
  readonly scope: Scope;
  readonly watch: NonNullable<ScopeStatus['watch']>;
}

/** Says that the release in force is being watched, or what has got worse since. */
export function WatchNotice({ scope, watch }: WatchNoticeProps): React.JSX.Element | null {
  const [may, nowMs] = [useMay(), useNowMs()];
  const { base, endsAtMs, goingBack, reason, release, restores, result, rollbackError, status, suspectedAtMs } = watch;
  if (status === 'passed' || endsAtMs === undefined) return null;
  if (reason === undefined) {
    return (
      <Text size="sm" c="dimmed">
        Release {release} is watched for another {describeDuration(Math.max(0, endsAtMs - nowMs))}. If replicas crash,
        or routes, jobs or calls get worse, one replica goes back, and the others follow if that helps.
      </Text>
    );
  }
  return (
    <Alert color="red" title={`Release ${release} may be bad`}>
      <Stack gap="xs" align="flex-start">
        <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
          After the release, {reason} (<Ago atMs={suspectedAtMs ?? endsAtMs} />
          ).{result !== undefined && ` As a test, ${result}.`}
          {goingBack !== undefined &&
            ` Release ${goingBack.release} is being tried on ${goingBack.replicas.join(', ') || 'new processes'}.`}
          {rollbackError !== undefined && ` The automatic rollback failed with ${rollbackError}.`}
        </Text>
        {may('writer', subjectOf(scope)) && (
          <Button size="xs" color="red" onClick={() => askToRollBack(scope, restores ?? base, release)}>
            Roll back to release {restores ?? base} …
          </Button>
        )}
      </Stack>
    </Alert>
  );
}
