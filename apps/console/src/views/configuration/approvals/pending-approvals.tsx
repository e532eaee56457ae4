import { Alert, Button, Group, Skeleton, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../../common/access/identity.js';
import { call } from '../../../common/api/call.js';
import type { Approval } from '../../../common/api/types.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { Ago, useNowMs } from '../../../common/ui/ago.js';
import { openForm } from '../../../common/ui/form.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { describeDuration } from '../../../common/ui/time.js';
import { KeyDiffs } from '../history/release-diff.js';
import { PlanSummary } from '../publish/release-plan.js';
import { describeZonedTime } from '../publish/time-input.js';
import { DEFAULTS, idOf, nameOf } from '../scope.js';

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
  // A role on one application shows only that its proposals wait, which their author must be able to see.
  const mayReview = useMay()('viewer', { namespace });
  const own = useAnswer('/v1/config/approvals', { refreshMs: REFRESH_MS, isEnabled: !mayReview });
  const all = useAnswer('/v1/config/namespaces/{namespace}/approvals', {
    path: { namespace },
    refreshMs: REFRESH_MS,
    isEnabled: mayReview,
  });
  const { data } = mayReview ? all : own;
  const nowMs = useNowMs();
  const shown = (data?.approvals ?? []).filter(
    ({ atMs, decision, forMs, scope, status }) =>
      scope.namespace === namespace &&
      (status === 'rejected' ? nowMs - decision!.atMs < REJECTED_SHOWN_MS : status !== 'approved') &&
      // The list of scheduled changes reports the end of a proposal that has a time.
      !(status === 'outdated' && (atMs ?? forMs) !== undefined) &&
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
            {mayReview && (
              <Button size="xs" variant="default" flex="none" onClick={() => openReview(approval)}>
                {approval.status === 'rejected' ? 'Show …' : 'Review …'}
              </Button>
            )}
          </Group>
        ))}
      </Stack>
    </Alert>
  );
}

const isTimed = ({ atMs, forMs }: Approval): boolean => (atMs ?? forMs) !== undefined;

function summaryOf({ kind, comment, changes, schemas }: Approval): string {
  if (kind === 'removal') return 'delete the application';
  return (
    comment ||
    [...changes.map((change) => `${change.kind} ${idOf(change)}`), ...schemas.map((name) => `schema ${name}`)].join(
      ', ',
    )
  );
}

/** Shows what a proposal would change, and takes the decision. */
function openReview(approval: Approval): void {
  const { namespace, application = DEFAULTS } = approval.scope;
  openForm(
    `Proposal for ${nameOf({ namespace, application })}`,
    (close) => <Review approval={approval} onDone={close} />,
    'xl',
  );
}

function Review({ approval, onDone }: { readonly approval: Approval; readonly onDone: () => void }): React.JSX.Element {
  const { namespace } = approval.scope;
  const route = '/v1/config/namespaces/{namespace}/approvals/{id}';
  const path = { namespace, id: approval.id };
  const mayDecide = useMay()('writer', { namespace });
  const read = useAnswer(route, { path });
  const [reason, setReason] = useState('');
  const { isRunning, problem, run } = useAction(
    (decision: 'approve' | 'reject') =>
      decision === 'reject'
        ? call('post', `${route}/reject`, { path, body: { reason } })
        : call('post', `${route}/approve`, { path }),
    {
      done: (_, decision) =>
        decision === 'reject'
          ? 'Rejected the proposal'
          : isTimed(approval)
            ? 'Approved and scheduled'
            : read.data?.stages
              ? 'Approved; its rollout has begun'
              : 'Approved and released',
      onDone,
      showsProblem: true,
    },
  );
  const { status } = read.data ?? approval;
  return (
    <Stack>
      <Heading approval={read.data ?? approval} />
      {read.data === undefined ? (
        read.problem === undefined && <Skeleton h={120} />
      ) : (
        <KeyDiffs
          documents={[
            ...read.data.documents,
            ...read.data.schemaDiffs.map((diff) => ({ ...diff, name: `schema of ${diff.name}`, values: [] })),
          ]}
        />
      )}
      {read.data && (read.data.stages ?? read.data.strategySkipped ?? read.data.warnings) && (
        <PlanSummary plan={read.data} />
      )}
      <ProblemNotice problem={problem ?? read.problem} />
      {read.data?.isOwn && <Alert p="xs">This is your own proposal, so another person must approve it.</Alert>}
      {mayDecide && status !== 'rejected' && (
        <Group align="flex-end">
          <TextInput
            label="Reason for rejecting"
            flex="1 1 200px"
            value={reason}
            onChange={(event) => setReason(event.currentTarget.value)}
          />
          <Button variant="default" disabled={reason === '' || isRunning} onClick={() => run('reject')}>
            Reject
          </Button>
          <Button
            disabled={status !== 'pending' || read.data === undefined || read.data.isOwn === true}
            loading={isRunning}
            onClick={() => run('approve')}
          >
            {approval.atMs === undefined ? 'Approve and release' : 'Approve'}
          </Button>
        </Group>
      )}
    </Stack>
  );
}

function Heading({ approval }: { readonly approval: Approval }): React.JSX.Element {
  const { atMs, author, base, comment, forMs, kind, promotedFrom, status } = approval;
  return (
    <>
      {' '}
      <Text size="sm">
        {author} proposed {kind === 'removal' ? 'to delete the application' : 'this change'} on release {base}
        {promotedFrom && `, promoted from ${promotedFrom}`}
        {comment !== '' && `: ${comment}`}
      </Text>
      {atMs !== undefined && <Text size="sm">It is due at {describeZonedTime(atMs)}.</Text>}
      {forMs !== undefined && <Text size="sm">It is reverted after {describeDuration(forMs)}.</Text>}
      {status === 'outdated' && (
        <Alert color="yellow">A later release conflicts with this proposal. Reject it, and make a new one.</Alert>
      )}
    </>
  );
}
