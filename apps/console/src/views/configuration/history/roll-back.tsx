import { Alert, Checkbox, Skeleton, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { call } from '../../../common/api/call.js';
import { Problem } from '../../../common/api/problem.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer, usePosted } from '../../../common/api/use-answer.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { ProblemNotice } from '../../../common/ui/problem-notice.js';
import { describeOutcome, type Outcome, releaseOrPropose } from '../approvals/release-or-propose.js';
import { savedAuthor } from '../publish/publish-form.js';
import { PlanSummary } from '../publish/release-plan.js';
import { ValueChanges } from '../publish/value-changes.js';
import { APPLICATION, type Scope } from '../scope.js';
import { ReleaseDiff } from './release-diff.js';

/** Shows what would change and asks why, then releases the documents of an earlier release once more. */
export function askToRollBack(scope: Scope, release: number, current: number): void {
  openForm(
    `Roll back to release ${release}`,
    (close) => <RollBackForm scope={scope} release={release} current={current} onDone={close} />,
    'xl',
  );
}

/** Does the same for the release that the platform takes for the previous one. */
export function askToGoBack(scope: Scope): void {
  openForm('Roll back the last change', (close) => <GoBack scope={scope} onDone={close} />, 'xl');
}

function GoBack({ scope, onDone }: { readonly scope: Scope; readonly onDone: () => void }): React.JSX.Element {
  // Only the plan of an emergency finds the previous release whatever the validation says, and the form then offers that way.
  const { data, problem } = usePosted(`${APPLICATION}/release-plan`, {
    path: scope,
    body: { rollback: {}, emergency: 'planned' },
  });
  if (data === undefined) return problem === undefined ? <Skeleton h={200} /> : <ProblemNotice problem={problem} />;
  if (data.documents.length > 0)
    return <RollBackForm scope={scope} release={data.rollbackOf ?? 0} current={data.base} onDone={onDone} />;
  return (
    <>
      {data.warnings.map((warning) => (
        <Alert key={warning} color="yellow" p="xs" mb="sm">
          {warning}
        </Alert>
      ))}
      <Text size="sm">
        Release {data.base} is in force, and the last change either changed no value or has been taken back. To go
        further back, choose a release under History.
      </Text>
    </>
  );
}

/** An emergency rollback expects no release, so it would undo a repair that the form does not show. */
async function checkIsShown(scope: Scope, shown: number): Promise<void> {
  // An emergency must not depend on this read.
  const status = await call('get', `${APPLICATION}/status`, { path: scope }).catch(() => undefined);
  if (status === undefined || status.release <= shown) return;
  const detail = `release ${status.release} was made meanwhile; close this form, and look at it under History`;
  throw new Problem(409, 'conflict', detail);
}

interface Target {
  readonly scope: Scope;
  readonly release: number;
  readonly current: number;
}

interface Choices {
  readonly comment: string;
  readonly isEmergency: boolean;
  readonly force: true | undefined;
  readonly withSecrets: true | undefined;
}

async function rollBack(
  { current, release, scope }: Target,
  { comment, isEmergency, ...flags }: Choices,
): Promise<Outcome> {
  const path = { ...scope, release };
  if (isEmergency) {
    await checkIsShown(scope, current);
    const body = { reason: comment, ...flags };
    return releaseOrPropose(call('post', `${APPLICATION}/releases/{release}/emergency-rollback`, { path, body }));
  }
  const body = { comment, author: savedAuthor(), ...(current > 0 && { expectedRelease: current }), ...flags };
  return releaseOrPropose(call('post', `${APPLICATION}/releases/{release}/rollback`, { path, body }));
}

function submitLabel(plan: { requiresApproval?: boolean; undoneEmergencies?: unknown } | undefined): string {
  if (plan?.requiresApproval === true) return 'Request approval';
  return plan?.undoneEmergencies === undefined ? 'Roll back' : 'Undo the emergency';
}

const describeRollback = (outcome: Outcome, release: number): string =>
  outcome === 'proposed' || outcome.release?.staged === true || outcome.isUnchanged === true
    ? describeOutcome(outcome)
    : `The values of release ${release} are in force. To go further back, choose a release under History`;

function RollBackForm({
  scope,
  release,
  current,
  onDone,
}: Target & { readonly onDone: () => void }): React.JSX.Element {
  const [comment, setComment] = useState(`back to release ${release}`);
  const [isEmergency, setEmergency] = useState(false);
  const [withSecrets, setWithSecrets] = useState<true>();
  const target = useAnswer(`${APPLICATION}/releases/{release}`, {
    path: { ...scope, release },
    isEnabled: release > 0,
  });
  const planned = usePosted(`${APPLICATION}/release-plan`, {
    path: scope,
    body: { rollback: { release, withSecrets }, ...(isEmergency && { emergency: 'planned' }) },
  });
  const { isRunning, problem, run } = useAction(
    () => {
      // The button has said so if it undoes an emergency.
      const force = planned.data?.undoneEmergencies && true;
      return rollBack({ scope, release, current }, { comment, isEmergency, force, withSecrets });
    },
    {
      done: (outcome) => describeRollback(outcome, release),
      onDone,
      showsProblem: true,
    },
  );
  return (
    <Form
      submit={submitLabel(planned.data)}
      onSubmit={() => run(undefined)}
      isRunning={isRunning}
      problem={problem ?? planned.problem}
    >
      <Text size="sm">
        This makes a new release with the documents of release {release}. The current release stays in the history.
      </Text>
      {target.data?.withdrawn !== undefined && (
        <Alert color="red" p="xs">
          Release {release} was withdrawn: {target.data.withdrawn}
        </Alert>
      )}
      {planned.data?.keptSecrets === undefined ? (
        <ReleaseDiff scope={scope} from={current} to={release} byKey />
      ) : (
        <ValueChanges documents={planned.data.documents} />
      )}
      <TextInput
        label="Reason"
        value={comment}
        onChange={(event) => setComment(event.currentTarget.value)}
        data-autofocus
      />
      {planned.data && <PlanSummary plan={planned.data} isEmergency={isEmergency} />}
      {(withSecrets ?? planned.data?.keptSecrets) !== undefined && (
        <Checkbox
          label="Also restore the earlier secrets"
          checked={withSecrets === true}
          onChange={(event) => setWithSecrets(event.currentTarget.checked || undefined)}
        />
      )}
      <Checkbox
        label="Emergency: skip approval and stages, and abort a running rollout"
        checked={isEmergency}
        onChange={(event) => setEmergency(event.currentTarget.checked)}
      />
    </Form>
  );
}
