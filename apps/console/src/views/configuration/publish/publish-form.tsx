import type { NamespacePolicy } from '@corral/live-config';
import { Checkbox, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useIdentity } from '../../../common/access/identity.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer } from '../../../common/api/use-answer.js';
import { DiffView } from '../../../common/editor/lazy.js';
import { Form, openForm } from '../../../common/ui/form.js';
import { describeOutcome, releaseOrPropose } from '../approvals/release-or-propose.js';
import { changesOf, type Draft } from '../documents/drafts.js';
import { apiOf, idOf, nameOf, type Scope } from '../scope.js';
import { type Pace, PaceInput } from './pace-input.js';
import { PlanSummary } from './release-plan.js';
import { stagesOf } from './stages.js';

/** Shows what would change, and asks why and how fast. */
export function openPublishForm(scope: Scope, release: number, drafts: readonly Draft[], onDone: () => void): void {
  const form = (close: () => void): React.JSX.Element => (
    <PublishForm
      scope={scope}
      release={release}
      drafts={drafts}
      onDone={() => {
        close();
        onDone();
      }}
    />
  );
  openForm(`Publish ${nameOf(scope)}`, form, 'xl');
}

interface PublishFormProps {
  readonly scope: Scope;
  readonly release: number;
  readonly drafts: readonly Draft[];
  readonly onDone: () => void;
}

const AUTHOR_KEY = 'corral.author';

function PublishForm({ scope, release, drafts, onDone }: PublishFormProps): React.JSX.Element {
  const { isAuthenticated } = useIdentity();
  const [comment, setComment] = useState('');
  const [author, setAuthor] = useState(localStorage.getItem(AUTHOR_KEY) ?? '');
  const [pace, setPace] = useState<Pace>({ kind: 'canary', percents: '10, 50', minutes: 5, isManual: false });
  const [allowRefusals, setAllowRefusals] = useState(false);
  const policy = useAnswer<NamespacePolicy>(`/v1/config/namespaces/${encodeURIComponent(scope.namespace)}/policy`);
  const required = policy.data?.requiredStrategy;
  const choice = required === undefined ? choiceOf(pace) : {};
  const change = policy.isLoading ? undefined : choice && { changes: changesOf(drafts), ...choice };
  const { isRunning, problem, run } = useAction(
    () =>
      releaseOrPropose(`${apiOf(scope)}/releases`, {
        method: 'POST',
        body: { ...change, comment, ...(author !== '' && { author }), expectedRelease: release, allowRefusals },
      }),
    { done: describeOutcome, onDone, showsProblem: true },
  );
  const publish = (): void => {
    localStorage.setItem(AUTHOR_KEY, author);
    run(undefined);
  };
  return (
    <Form submit="Publish" onSubmit={publish} isRunning={isRunning} isValid={change !== undefined} problem={problem}>
      {drafts.map((draft) => (
        <DraftDiff key={idOf(draft)} draft={draft} />
      ))}
      <TextInput
        label="Reason"
        description="Shown in the history"
        value={comment}
        onChange={(event) => setComment(event.currentTarget.value)}
        data-autofocus
      />
      {!isAuthenticated && (
        <TextInput label="Your name" value={author} onChange={(event) => setAuthor(event.currentTarget.value)} />
      )}
      {required === undefined ? (
        <PaceInput pace={pace} onChange={setPace} />
      ) : (
        <Text size="sm">The namespace requires the strategy {required}.</Text>
      )}
      {change !== undefined && problem === undefined && <PlanSummary scope={scope} change={change} />}
      {pace.kind === 'canary' && (
        <Checkbox
          label="This change is meant to refuse more requests (4xx)"
          checked={allowRefusals}
          onChange={(event) => setAllowRefusals(event.currentTarget.checked)}
        />
      )}
    </Form>
  );
}

/** Returns the fields of a release that ask for this pace, or `undefined` while its stages are invalid. */
function choiceOf({ isManual, kind, minutes, percents }: Pace): object | undefined {
  if (kind !== 'gradual') return kind === 'canary' ? { strategy: 'canary' } : {};
  const stages = stagesOf(percents, minutes, isManual);
  return stages && { rollout: { stages } };
}

function DraftDiff({ draft }: { readonly draft: Draft }): React.JSX.Element {
  return (
    <div>
      <Text size="sm" fw={600} mb={4}>
        {idOf(draft)}
      </Text>
      <DiffView
        label={`Changes of ${idOf(draft)}`}
        before={draft.released ?? ''}
        after={draft.content ?? ''}
        format={draft.format}
      />
    </div>
  );
}
