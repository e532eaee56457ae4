import { Alert, Skeleton, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useIdentity, useMay } from '../../../common/access/identity.js';
import { type BodyOf, call } from '../../../common/api/call.js';
import { asProblem, Problem } from '../../../common/api/problem.js';
import type { KeyEdit, ReleasePlan, ScheduledChange } from '../../../common/api/types.js';
import { useAction } from '../../../common/api/use-action.js';
import { useAnswer, usePosted } from '../../../common/api/use-answer.js';
import { DiffView } from '../../../common/editor/lazy.js';
import { Form, openForm, Option } from '../../../common/ui/form.js';
import { describeOutcome, type Outcome, releaseOrPropose } from '../approvals/release-or-propose.js';
import { changesOf, type Draft, hasSecret } from '../documents/drafts.js';
import { MASK } from '../leaves.js';
import { APPLICATION, idOf, nameOf, type Scope, subjectOf } from '../scope.js';
import { choiceOf, FIRST_PACE, PaceInput } from './pace-input.js';
import { PlanSummary } from './release-plan.js';
import { AT_ONCE, dueTimeOf, TimeInput } from './time-input.js';
import { ValueChanges } from './value-changes.js';

interface PublishFormProps {
  readonly scope: Scope;
  /** The release on which the documents were edited. */
  readonly release: number;
  readonly documents: readonly Draft[];
  readonly edits: readonly KeyEdit[];
  /** Whether another release has come since one of the edits was made. */
  readonly isBehind?: boolean;
  readonly promotedFrom?: string;
  readonly onDone: () => void;
}

/** Shows the platform's plan for a change, and asks why and how fast. */
export function openPublishForm(props: PublishFormProps): void {
  const form = (close: () => void): React.JSX.Element => (
    <>
      {props.isBehind && (
        <Alert color="yellow" mb="md">
          There has been another release since you began this draft. Check the values under Now, which yours replace.
        </Alert>
      )}
      <PublishForm
        {...props}
        onDone={() => {
          close();
          props.onDone();
          // The progress of the release appears at the top of the page.
          scrollTo({ top: 0 });
        }}
      />
    </>
  );
  openForm(`Publish ${nameOf(props.scope)}`, form, 'xl');
}

const FORCE = 'Force: publish although it seems unable to take effect';
const MORE_REFUSALS = 'This change is meant to refuse more requests (4xx)';
const SLOWER = 'This change is meant to make requests slower';
const EMERGENCY = 'Emergency: skip approval and stages, and abort a running rollout';
const AUTHOR_KEY = 'corral.author';
const PLAN = `${APPLICATION}/release-plan` as const;
const RELEASES = `${APPLICATION}/releases` as const;
const SCHEDULE = `${APPLICATION}/scheduled-changes` as const;

/** The name that a person has given on a server without sign-in. */
export const savedAuthor = (): string | undefined => localStorage.getItem(AUTHOR_KEY) || undefined;

function PublishForm({ scope, release, documents, edits, promotedFrom, onDone }: PublishFormProps): React.JSX.Element {
  const [comment, setComment] = useState('');
  // A flag has a gradual rollout of its own, and its users would get both answers from canaries and their peers.
  const [pace, setPace] = useState(edits.some(({ flag }) => flag) ? { ...FIRST_PACE, kind: '_all' } : FIRST_PACE);
  const [isEmergency, setEmergency] = useState(false);
  const [allowRefusals, setAllowRefusals] = useState(false);
  const [allowSlower, setAllowSlower] = useState(false);
  const [isInsisting, setInsisting] = useState(false);
  const [chosenTime, setTime] = useState(AT_ONCE);
  const time = isEmergency ? { ...chosenTime, isLater: false } : chosenTime;
  const atMs = dueTimeOf(time);
  const choices = useAnswer(`${APPLICATION}/release-choices`, { path: scope });
  const mayForce = useMayForce(scope, choices.data?.emergencyRole === 'writer');
  const choice = isEmergency ? { emergency: 'planned' } : choices.data && choiceOf(pace, choices.data);
  const force = isInsisting || undefined;
  const change = choice && { changes: changesOf(documents), ...(edits.length > 0 && { edits }), force, ...choice };
  const planned = usePosted(PLAN, change && { path: scope, body: change });
  const plan = planned.data;
  const hasOnlyEdits = documents.length === 0;
  // An edit of a key fits any release, so it only has to be the one that the plan has shown.
  const base = hasOnlyEdits ? plan?.base : release;
  const note = isEmergency ? { emergency: comment } : { comment, allowRefusals, allowSlower };
  // The form cannot be sent before its change has a plan.
  const body = { ...change!, ...note, promotedFrom, forMs: time.forMs };
  const schedule = (): Promise<ScheduledChange> =>
    scheduleChange(scope, { ...body, atMs: atMs!, expectedRelease: hasOnlyEdits ? undefined : release });
  const publish = (): Promise<Outcome> =>
    publishAsPlanned(scope, { change: change!, body, base }, hasOnlyEdits ? plan : undefined).catch(
      (error: unknown) => {
        planned.reload();
        throw error;
      },
    );
  const submit = (): Promise<Outcome | ScheduledChange> => (time.isLater ? schedule() : publish());
  const { isRunning, problem, run } = useAction(submit, { done: describeOutcome, onDone, showsProblem: true });
  const mayGoNow = isEmergency ? comment.trim() !== '' : plan?.rollingOut === undefined;
  const isValid = plan !== undefined && (time.isLater ? atMs !== undefined : mayGoNow);
  const timeInput = <TimeInput time={time} mayBeLater={!isEmergency} onChange={setTime} />;
  const hasTime = time.isLater || time.forMs !== undefined;
  // This is also how a release looks whose answer was lost.
  if (plan?.documents.length === 0 && plan.rollingOut === undefined && !isRunning && !hasTime)
    return (
      <Form submit="Done" onSubmit={onDone}>
        <Text size="sm">Release {plan.base} already has these values, so there is nothing to publish now.</Text>
        {timeInput}
      </Form>
    );
  return (
    <Form
      submit={plan?.requiresApproval ? 'Request approval' : time.isLater ? 'Schedule' : 'Publish'}
      onSubmit={() => run(undefined)}
      isRunning={isRunning}
      isValid={isValid}
      problem={planned.problem ?? problem ?? choices.problem}
      {...(isEmergency && { color: 'red' })}
    >
      <Differences documents={documents} edits={edits} planned={planned} />
      <NoteInputs comment={comment} isRequired={isEmergency} onChange={setComment} />
      {timeInput}
      {!isEmergency && choices.data && <PaceInput pace={pace} choices={choices.data} onChange={setPace} />}
      {plan && <PlanSummary plan={plan} isEmergency={isEmergency} />}
      {plan?.stages && <Option label={MORE_REFUSALS} isOn={allowRefusals} set={setAllowRefusals} />}
      {plan?.stages && <Option label={SLOWER} isOn={allowSlower} set={setAllowSlower} />}
      {(planned.problem ?? force) && <Option label={FORCE} isOn={isInsisting} set={setInsisting} />}
      {mayForce && <Option label={EMERGENCY} isOn={isEmergency} set={setEmergency} />}
    </Form>
  );
}

function useMayForce(scope: Scope, isOpenToWriters: boolean): boolean {
  const may = useMay();
  return isOpenToWriters ? may('editor', subjectOf(scope)) : may('admin', { namespace: scope.namespace });
}

const scheduleChange = (scope: Scope, body: BodyOf<'post', typeof SCHEDULE>): Promise<ScheduledChange> =>
  call('post', SCHEDULE, { path: scope, body: { ...body, author: savedAuthor() } });

interface DifferencesProps extends Pick<PublishFormProps, 'documents' | 'edits'> {
  readonly planned: { readonly data: ReleasePlan | undefined; readonly isLoading: boolean; readonly problem: unknown };
}

function Differences({ documents, edits, planned }: DifferencesProps): React.JSX.Element {
  const plan = planned.data;
  const showsTexts = mayShowTexts(documents, plan, planned.problem !== undefined);
  return (
    <>
      {showsTexts && documents.map((draft) => <DraftDiff key={idOf(draft)} draft={draft} />)}
      {documents.length > 0 && edits.length > 0 && (
        <Text size="sm">These are the values that result. An edit of a key wins over the text of its document.</Text>
      )}
      {(edits.length > 0 || !showsTexts) &&
        (plan ? <ValueChanges documents={plan.documents} /> : planned.isLoading && <Skeleton h={88} />)}
    </>
  );
}

/** Only the plan masks exactly what the platform encrypts, so its values replace the texts wherever those may show a secret. */
function mayShowTexts(documents: readonly Draft[], plan: ReleasePlan | undefined, isRefused: boolean): boolean {
  if (documents.some(hasSecret)) return false;
  const changes = plan?.documents.flatMap(({ values }) => values);
  return changes === undefined ? isRefused : changes.every(({ after, before }) => after !== MASK && before !== MASK);
}

/** Publishes on `base`. If a release of other keys came first and `shown` is still the plan, it publishes on that one. */
async function publishAsPlanned(
  scope: Scope,
  {
    change,
    body,
    base,
  }: {
    readonly change: BodyOf<'post', typeof PLAN>;
    readonly body: BodyOf<'post', typeof RELEASES>;
    readonly base: number | undefined;
  },
  shown: ReleasePlan | undefined,
): Promise<Outcome> {
  try {
    return await releaseOrPropose(
      call('post', RELEASES, { path: scope, body: { ...body, expectedRelease: base, author: savedAuthor() } }),
    );
  } catch (error) {
    if (shown === undefined || asProblem(error).kind !== 'conflict') throw error;
    const now = await call('post', PLAN, { path: scope, body: change });
    if (now.base === base) throw error;
    if (JSON.stringify(now.documents) !== JSON.stringify(shown.documents)) {
      const { author } = await call('get', `${RELEASES}/{release}`, { path: { ...scope, release: now.base } });
      const detail = `${author} has made release ${now.base} meanwhile, and one of your keys has changed. "Now" shows its value, which publishing replaces`;
      throw new Problem(409, 'conflict', detail);
    }
    return publishAsPlanned(scope, { change, body, base: now.base }, shown);
  }
}

function NoteInputs({
  comment,
  isRequired,
  onChange,
}: {
  readonly comment: string;
  readonly isRequired: boolean;
  readonly onChange: (comment: string) => void;
}): React.JSX.Element {
  const { isAuthenticated } = useIdentity();
  return (
    <>
      <TextInput
        label="Reason"
        description="Shown in the history"
        value={comment}
        onChange={(event) => onChange(event.currentTarget.value)}
        required={isRequired}
        data-autofocus
      />
      {!isAuthenticated && (
        <TextInput
          label="Your name"
          defaultValue={localStorage.getItem(AUTHOR_KEY) ?? ''}
          onChange={(event) => localStorage.setItem(AUTHOR_KEY, event.currentTarget.value)}
        />
      )}
    </>
  );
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
