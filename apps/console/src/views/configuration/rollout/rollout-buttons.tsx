import { Button, Group, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useEditsAllOf, useIdentity } from '../../../common/access/identity.js';
import { call } from '../../../common/api/call.js';
import type { ScopeStatus } from '../../../common/api/types.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { savedAuthor } from '../publish/publish-form.js';
import { APPLICATION, type Scope, subjectOf } from '../scope.js';

/** A gradual release that is on its way. */
export type RolloutState = NonNullable<ScopeStatus['rollout']>;

interface RolloutButtonsProps {
  readonly scope: Scope;
  readonly rollout: RolloutState;
}

/** The ways on and back of a gradual release, for those who may change all its keys. */
export function RolloutButtons({ scope, rollout }: RolloutButtonsProps): React.JSX.Element | null {
  const mayDecide = useEditsAllOf(subjectOf(scope));
  const { release, stage, stages } = rollout;
  const isLast = stage + 1 === stages.length;
  const promotion = useAction(
    () => call('post', `${APPLICATION}/rollout/promote`, { path: scope, body: { release, stage } }),
    { done: () => (isLast ? `All instances get release ${release}` : 'The next stage has begun') },
  );
  const choices = useAnswer(`${APPLICATION}/release-choices`, { path: scope }).data;
  const isWaiting = rollout.status === 'awaiting-promotion';
  const mayPromote = isWaiting || (choices && choices.requiredStrategy === undefined);
  if (!mayDecide) return null;
  const abort = (): void =>
    openForm(`Abort release ${release}`, (close) => <AbortForm scope={scope} rollout={rollout} onDone={close} />);
  return (
    <Group gap="xs">
      <Button size="xs" variant="default" onClick={abort}>
        Abort …
      </Button>
      {mayPromote && (
        <Button
          size="xs"
          variant={isWaiting ? 'filled' : 'subtle'}
          loading={promotion.isRunning}
          onClick={() => promotion.run(undefined)}
        >
          {isWaiting ? 'Promote' : 'Skip the canary: promote'} to {isLast ? 'all instances' : 'next stage'}
        </Button>
      )}
    </Group>
  );
}

function AbortForm({
  scope,
  rollout: { base, release },
  onDone,
}: RolloutButtonsProps & { readonly onDone: () => void }): React.JSX.Element {
  const [reason, setReason] = useState('');
  const { isAuthenticated, name } = useIdentity();
  const author = isAuthenticated ? name : savedAuthor();
  // An outcome has no author of its own.
  const body = { reason: author === undefined ? reason : `${reason} (aborted by ${author})` };
  const { isRunning, problem, run } = useAction(
    () => call('post', `${APPLICATION}/rollout/abort`, { path: scope, body }),
    { done: () => `All instances go back to release ${base}`, onDone, showsProblem: true },
  );
  return (
    <Form
      submit="Abort"
      color="red"
      onSubmit={() => run(undefined)}
      isRunning={isRunning}
      isValid={reason.trim() !== ''}
      problem={problem}
    >
      <Text size="sm">
        Instances that have release {release} go back to release {base}.
      </Text>
      <TextInput
        label="Reason"
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
        required
        data-autofocus
      />
    </Form>
  );
}
