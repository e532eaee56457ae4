import type { Approval } from '@corral/live-config';
import { Alert, Button, Group, Stack, Text } from '@mantine/core';
import { path } from '../../../common/api/request.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { Ago, useNowMs } from '../../../common/ui/ago.js';
import { DEFAULTS, idOf } from '../scope.js';
import { openReview } from './review.js';

const REFRESH_MS = 5_000;
/** The author learns here why a proposal was rejected, and finds what it had changed. */
const REJECTED_SHOWN_MS = 3 * 86_400_000;

/** The proposals of a namespace or of one application that wait for a decision, or were rejected lately; nothing when there are none. */
export function PendingApprovals({
  namespace,
  application,
}: {
  readonly namespace: string;
  readonly application?: string;
}): React.JSX.Element | null {
  const { data } = useAnswer<{ approvals: readonly Approval[] }>(path`v1/config/namespaces/${namespace}/approvals`, {
    refreshMs: REFRESH_MS,
  });
  const nowMs = useNowMs();
  const shown = (data?.approvals ?? []).filter(
    ({ decision, scope, status }) =>
      (status === 'rejected' ? nowMs - decision!.atMs < REJECTED_SHOWN_MS : status !== 'approved') &&
      (application === undefined || application === (scope.application ?? DEFAULTS)),
  );
  if (shown.length === 0) return null;
  const title = shown.every(({ status }) => status === 'rejected') ? 'Rejected proposals' : 'Awaiting approval';
  return (
    <Alert color="blue" title={title} mb={application === undefined ? 'sm' : 0}>
      <Stack gap="xs">
        {shown.map((approval) => (
          <Group key={approval.id} justify="space-between" wrap="nowrap">
            <Text size="sm" style={{ overflowWrap: 'anywhere' }}>
              <b>{approval.scope.application ?? 'Defaults'}</b>: {summaryOf(approval)}, by {approval.author}{' '}
              <Ago atMs={approval.createdAtMs} />
              {approval.status === 'outdated' && ' (outdated)'}
              {approval.status === 'rejected' && (
                <b>
                  . Rejected by {approval.decision?.by.replace(/^token:/, '')}: {approval.decision?.reason}
                </b>
              )}
            </Text>
            <Button size="xs" variant="default" flex="none" onClick={() => openReview(approval)}>
              {approval.status === 'rejected' ? 'Show …' : 'Review …'}
            </Button>
          </Group>
        ))}
      </Stack>
    </Alert>
  );
}

function summaryOf({ kind, comment, changes, schemas }: Approval): string {
  if (kind === 'removal') return 'delete the application';
  return (
    comment ||
    [...changes.map((change) => `${change.kind} ${idOf(change)}`), ...schemas.map((name) => `schema ${name}`)].join(
      ', ',
    )
  );
}
