import { Loader, Select } from '@mantine/core';
import { Route, Switch, useLocation } from 'wouter';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Empty } from '../../common/ui/empty.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { PendingApprovals } from '../configuration/approvals/pending-approvals.js';
import { ScheduledChanges } from '../configuration/approvals/scheduled-changes.js';
import { FlagList } from '../configuration/flags/flag-list.js';
import { LastRollout, Rollout } from '../configuration/rollout/rollout.js';
import { APPLICATION, DEFAULTS, nameOf, type Scope } from '../configuration/scope.js';
import { useApplications } from '../configuration/use-scopes.js';

const REFRESH_MS = 3_000;

const pathOf = ({ application, namespace }: Scope): string => path`/${namespace}/${application}`;

/** `/flags` and `/flags/{namespace}/{application}`. */
export default function FlagPages(): React.JSX.Element {
  return (
    <Switch>
      <Route path="/:namespace/:application">{(scope) => <FlagsPage chosen={scope} />}</Route>
      <Route>
        <FlagsPage />
      </Route>
    </Switch>
  );
}

function FlagsPage({ chosen }: { readonly chosen?: Scope }): React.JSX.Element {
  const [, navigate] = useLocation();
  const { data, problem, reload } = useApplications();
  const scopes = (data?.applications ?? []).map(({ application = DEFAULTS, namespace }) => ({
    namespace,
    application,
  }));
  const scope = chosen ?? scopes.find(({ application }) => application !== DEFAULTS) ?? scopes[0];
  const choices = new Map([...scopes, ...(scope ? [scope] : [])].map((each) => [pathOf(each), nameOf(each)]));
  const picker = scope && (
    <Select
      aria-label="Application"
      data={[...choices].map(([value, label]) => ({ value, label }))}
      value={pathOf(scope)}
      onChange={(next) => next !== null && navigate(next)}
      searchable
      w={240}
    />
  );
  return (
    <Page title="Flags" info={picker}>
      {scope !== undefined ? (
        <ApplicationFlags key={pathOf(scope)} scope={scope} />
      ) : data !== undefined ? (
        <Empty title="No application yet">A flag belongs to an application. Create one under Configuration.</Empty>
      ) : problem === undefined ? (
        <Loader aria-label="Loading" />
      ) : (
        <ProblemNotice problem={problem} retry={reload} />
      )}
    </Page>
  );
}

function ApplicationFlags({ scope }: { readonly scope: Scope }): React.JSX.Element {
  const { data: status } = useAnswer(`${APPLICATION}/status`, { path: scope, refreshMs: REFRESH_MS });
  return (
    <>
      <PendingApprovals {...scope} />
      <ScheduledChanges scope={scope} />
      {status?.rollout && <Rollout scope={scope} rollout={status.rollout} />}
      {status && <LastRollout status={status} />}
      <FlagList scope={scope} revision={`${status?.release} ${status?.rollout?.release}`} />
    </>
  );
}
