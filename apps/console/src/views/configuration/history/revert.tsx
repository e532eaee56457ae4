import { Checkbox, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { call } from '../../../common/api/call.js';
import { useAction } from '../../../common/api/use-action.js';
import { usePosted } from '../../../common/api/use-answer.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { describeOutcome, releaseOrPropose } from '../approvals/release-or-propose.js';
import { savedAuthor } from '../publish/publish-form.js';
import { PlanSummary } from '../publish/release-plan.js';
import { ValueChanges } from '../publish/value-changes.js';
import { APPLICATION, type Scope } from '../scope.js';

/** Shows what would change and asks why, then gives the keys of one release their earlier values. */
export function askToRevert(scope: Scope, release: number): void {
  openForm(`Revert release ${release}`, (close) => <RevertForm scope={scope} release={release} onDone={close} />, 'xl');
}

interface RevertFormProps {
  readonly scope: Scope;
  readonly release: number;
  readonly onDone: () => void;
}

function RevertForm({ scope, release: revert, onDone }: RevertFormProps): React.JSX.Element {
  const [comment, setComment] = useState(`reverted release ${revert}`);
  const [isEmergency, setEmergency] = useState(false);
  const planned = usePosted(`${APPLICATION}/release-plan`, {
    path: scope,
    body: { revert, ...(isEmergency && { emergency: 'planned' }) },
  });
  const { isRunning, problem, run } = useAction(
    () => {
      const note = isEmergency ? { emergency: comment } : { comment };
      const body = { changes: [], revert, author: savedAuthor(), ...note };
      return releaseOrPropose(call('post', `${APPLICATION}/releases`, { path: scope, body }));
    },
    { done: describeOutcome, onDone, showsProblem: true },
  );
  return (
    <Form
      submit={planned.data?.requiresApproval ? 'Request approval' : 'Revert'}
      onSubmit={() => run(undefined)}
      isRunning={isRunning}
      problem={problem ?? planned.problem}
    >
      <Text size="sm">
        This gives the keys that release {revert} has changed their earlier values. All other changes stay.
      </Text>
      {planned.data && <ValueChanges documents={planned.data.documents} />}
      <TextInput
        label="Reason"
        value={comment}
        onChange={(event) => setComment(event.currentTarget.value)}
        data-autofocus
      />
      {planned.data && <PlanSummary plan={planned.data} isEmergency={isEmergency} />}
      <Checkbox
        label="Emergency: skip approval and stages, and abort a running rollout"
        checked={isEmergency}
        onChange={(event) => setEmergency(event.currentTarget.checked)}
      />
    </Form>
  );
}
