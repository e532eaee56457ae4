import { Badge, Button, Checkbox, Loader, Tabs, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import type { EffectiveConfiguration, ScopeStatus } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { useLive } from '../../common/live/use-live.js';
import { Form, openForm } from '../../common/ui/form.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { countOf } from '../../common/ui/words.js';
import { Acknowledgement } from './acknowledgement.js';
import { PendingApprovals } from './approvals/pending-approvals.js';
import { ScheduledChanges } from './approvals/scheduled-changes.js';
import { describeOutcome, releaseOrPropose } from './approvals/release-or-propose.js';
import { CompareTab } from './compare/compare-tab.js';
import { IncomingPromotion } from './compare/incoming-promotion.js';
import { DocumentsTab } from './documents/documents-tab.js';
import { EffectiveDefaults, EffectiveTab } from './effective-tab.js';
import { HistoryTab } from './history/history-tab.js';
import { askToGoBack, askToRollBack } from './history/roll-back.js';
import { KeysTab } from './keys/keys-tab.js';
import { openPolicy } from './policy-form.js';
import { DraftBar } from './publish/draft-bar.js';
import { LastRollout, Rollout, WatchNotice } from './rollout/rollout.js';
import { SchemasTab } from './schemas-tab.js';
import { APPLICATION, DEFAULTS, nameOf, type Scope, subjectOf } from './scope.js';
import { SubscribersTab } from './subscribers-tab.js';

const REFRESH_MS = 3_000;
const TABS = {
  keys: 'Keys',
  documents: 'Documents',
  compare: 'Compare and promote',
  history: 'History',
  subscribers: 'Subscribers',
  effective: 'Effective',
  schemas: 'Schemas',
};

/** One application: what it is configured with, how that came to be, and who has applied it. */
export function ApplicationPage({ scope }: { readonly scope: Scope }): React.JSX.Element {
  const { data: effective } = useLive(
    `${APPLICATION}/watch`,
    scope.application === DEFAULTS ? undefined : { path: scope, query: { secrets: 'masked' } },
  );
  const { data: status, problem } = useAnswer(`${APPLICATION}/status`, {
    path: scope,
    refreshMs: REFRESH_MS,
    after: effective,
  });
  const info = status && (
    <Badge variant="light" size="lg" tt="none" color={status.release === 0 ? 'gray' : 'cyan'}>
      {status.removal !== undefined ? 'deleted' : status.release === 0 ? 'no release yet' : `release ${status.release}`}
    </Badge>
  );
  return (
    <Page
      actions={status && <Actions scope={scope} status={status} />}
      title={nameOf(scope)}
      up="All configuration"
      info={info}
    >
      <ProblemNotice problem={status === undefined ? problem : undefined} />
      {status === undefined && problem === undefined && <Loader aria-label="Loading" />}
      <PendingApprovals {...scope} />
      <ScheduledChanges scope={scope} />
      {status !== undefined && (
        <>
          {status.rollout !== undefined && <Rollout scope={scope} rollout={status.rollout} />}
          {status.watch !== undefined && <WatchNotice scope={scope} watch={status.watch} />}
          <LastRollout status={status} />
          <Acknowledgement scope={scope} status={status} />
          <IncomingPromotion scope={scope}>
            <ScopeTabs scope={scope} status={status} effective={effective} />
          </IncomingPromotion>
        </>
      )}
    </Page>
  );
}

interface ScopeProps {
  readonly scope: Scope;
  readonly status: ScopeStatus;
}

function Actions({ scope, status: { release, removal, rollout } }: ScopeProps): React.JSX.Element {
  const may = useMay();
  const { namespace } = scope;
  return (
    <>
      {may('viewer', { namespace }) && (
        <Button variant="default" onClick={() => openPolicy(namespace)}>
          Policy
        </Button>
      )}
      {removal !== undefined && may('editor', subjectOf(scope)) && (
        <Button variant="default" onClick={() => askToRollBack(scope, removal.release, release)}>
          Restore …
        </Button>
      )}
      {release > 1 && rollout === undefined && may('editor', subjectOf(scope)) && (
        <Button variant="default" onClick={() => askToGoBack(scope)}>
          Roll back …
        </Button>
      )}
      {release > 0 && removal === undefined && may('admin', { namespace }) && (
        <Button variant="default" onClick={() => askToDelete(scope, release)}>
          Delete …
        </Button>
      )}
    </>
  );
}

function ScopeTabs({
  scope,
  status,
  effective,
}: ScopeProps & { readonly effective: EffectiveConfiguration | undefined }): React.JSX.Element {
  // A link that names a document opens its editor.
  const [document] = useUrlState('document');
  const [tab, setTab] = useUrlState('tab', document === '' ? 'keys' : 'documents', Object.keys(TABS));
  const revision = `${status.release} ${status.rollout?.release} ${effective?.revision}`;
  return (
    <>
      <Tabs value={tab} onChange={(next) => setTab(next ?? 'keys')} keepMounted={false}>
        <Tabs.List mb="md">
          {Object.entries(TABS).map(([value, title]) => (
            <Tabs.Tab key={value} value={value}>
              {title}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        <Tabs.Panel value="keys">
          <KeysTab scope={scope} revision={revision} />
        </Tabs.Panel>
        <Tabs.Panel value="documents">
          <DocumentsTab scope={scope} status={status} />
        </Tabs.Panel>
        <Tabs.Panel value="compare">
          <CompareTab scope={scope} revision={revision} />
        </Tabs.Panel>
        <Tabs.Panel value="history">
          <HistoryTab scope={scope} status={status} />
        </Tabs.Panel>
        <Tabs.Panel value="subscribers">
          <SubscribersTab scope={scope} />
        </Tabs.Panel>
        <Tabs.Panel value="effective">
          {scope.application === DEFAULTS ? (
            <EffectiveDefaults scope={scope} revision={revision} />
          ) : (
            <EffectiveTab scope={scope} effective={effective} />
          )}
        </Tabs.Panel>
        <Tabs.Panel value="schemas">
          <SchemasTab scope={scope} release={status.release} />
        </Tabs.Panel>
      </Tabs>
      {(tab === 'keys' || tab === 'documents') && <DraftBar scope={scope} release={status.release} />}
    </>
  );
}

interface DeleteFormProps {
  readonly scope: Scope;
  readonly release: number;
  readonly onDone: () => void;
}

/** Asks for the name of the application, then removes its configuration. */
function askToDelete(scope: Scope, release: number): void {
  openForm(`Delete ${nameOf(scope)}`, (close) => <DeleteForm scope={scope} release={release} onDone={close} />);
}

function DeleteForm({ scope, release, onDone }: DeleteFormProps): React.JSX.Element {
  const [typed, setTyped] = useState('');
  const [force, setForce] = useState(false);
  const { data } = useAnswer(`${APPLICATION}/subscribers`, { path: scope });
  const count = data?.subscribers.length ?? 0;
  const { isRunning, problem, run } = useAction(
    () => releaseOrPropose(call('delete', APPLICATION, { path: scope, query: { expectedRelease: release, force } })),
    {
      done: (outcome) => (outcome === 'proposed' ? describeOutcome(outcome) : `Deleted ${nameOf(scope)}`),
      onDone,
      showsProblem: true,
    },
  );
  const isValid = typed === scope.application && (count === 0 || force);
  return (
    <Form submit="Delete" color="red" onSubmit={() => run(undefined)} {...{ isRunning, isValid, problem }}>
      <Text size="sm">
        This removes all documents of the application. Its history is kept, and a rollback restores it.
      </Text>
      {count > 0 && (
        <Checkbox
          label={`Delete it although it has ${countOf(count, 'subscriber')}`}
          checked={force}
          onChange={(event) => setForce(event.currentTarget.checked)}
        />
      )}
      <TextInput
        label={`Type ${scope.application} to confirm`}
        value={typed}
        onChange={(event) => setTyped(event.currentTarget.value)}
        data-autofocus
      />
    </Form>
  );
}
