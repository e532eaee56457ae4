import type { ScopeStatus } from '@corral/live-config';
import { Badge, Button, Loader, Tabs } from '@mantine/core';
import { useMay } from '../../common/access/identity.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { useLive } from '../../common/live/use-live.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { Acknowledgement } from './acknowledgement.js';
import { PendingApprovals } from './approvals/pending-approvals.js';
import { CompareTab } from './compare-tab.js';
import { askToDelete } from './delete-application.js';
import { DocumentsTab } from './documents/documents-tab.js';
import { type Effective, EffectiveTab } from './effective-tab.js';
import { HistoryTab } from './history/history-tab.js';
import { Rollout } from './rollout/rollout.js';
import { LastRollout } from './rollout/last-rollout.js';
import { SchemasTab } from './schemas-tab.js';
import { apiOf, nameOf, type Scope } from './scope.js';
import { SubscribersTab } from './subscribers-tab.js';

const REFRESH_MS = 3_000;
const TABS = ['documents', 'history', 'subscribers', 'effective', 'schemas', 'compare'];

/** One application: what it is configured with, how that came to be, and who has applied it. */
export function ApplicationPage({ scope }: { readonly scope: Scope }): React.JSX.Element {
  const [tab, setTab] = useUrlState('tab', 'documents', TABS);
  const { data: effective } = useLive<Effective>(`${apiOf(scope)}/watch?secrets=masked`);
  const { data: status, problem } = useAnswer<ScopeStatus>(`${apiOf(scope)}/status`, {
    refreshMs: REFRESH_MS,
    after: effective,
  });
  const info = status && (
    <Badge variant="light" size="lg" tt="none" color={status.release === 0 ? 'gray' : 'cyan'}>
      {status.removal !== undefined ? 'deleted' : status.release === 0 ? 'no release yet' : `release ${status.release}`}
    </Badge>
  );
  const may = useMay();
  const actions = status !== undefined &&
    status.release > 0 &&
    status.removal === undefined &&
    may('admin', { namespace: scope.namespace }) && (
      <Button variant="default" onClick={() => askToDelete(scope, status.release)}>
        Delete …
      </Button>
    );
  return (
    <Page actions={actions} title={nameOf(scope)} up="All configuration" info={info}>
      <ProblemNotice problem={status === undefined ? problem : undefined} />
      {status === undefined && problem === undefined && <Loader aria-label="Loading" />}
      <PendingApprovals {...scope} />
      {status?.rollout !== undefined && <Rollout scope={scope} rollout={status.rollout} />}
      {status !== undefined && <LastRollout status={status} />}
      {status !== undefined && <Acknowledgement scope={scope} status={status} />}
      <Tabs value={tab} onChange={(next) => setTab(next ?? 'documents')} keepMounted={false}>
        <Tabs.List mb="md">
          <Tabs.Tab value="documents">Documents</Tabs.Tab>
          <Tabs.Tab value="history">History</Tabs.Tab>
          <Tabs.Tab value="subscribers">Subscribers</Tabs.Tab>
          <Tabs.Tab value="effective">Effective</Tabs.Tab>
          <Tabs.Tab value="schemas">Schemas</Tabs.Tab>
          <Tabs.Tab value="compare">Compare</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="documents">
          {status !== undefined && <DocumentsTab scope={scope} status={status} />}
        </Tabs.Panel>
        <Tabs.Panel value="history">{status !== undefined && <HistoryTab scope={scope} status={status} />}</Tabs.Panel>
        <Tabs.Panel value="subscribers">
          <SubscribersTab scope={scope} />
        </Tabs.Panel>
        <Tabs.Panel value="effective">
          <EffectiveTab scope={scope} effective={effective} />
        </Tabs.Panel>
        <Tabs.Panel value="schemas">
          {status !== undefined && <SchemasTab scope={scope} release={status.release} />}
        </Tabs.Panel>
        <Tabs.Panel value="compare">
          <CompareTab scope={scope} revision={effective?.revision} />
        </Tabs.Panel>
      </Tabs>
    </Page>
  );
}
