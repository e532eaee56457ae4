import { Anchor, NativeSelect, Skeleton, Tabs } from '@mantine/core';
import type { MeshStatus } from '@corral/platform/internal';
import { Link } from 'wouter';
import { useIdentity, wholeNamespacesOf } from '../../common/access/identity.js';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { Authorities } from './authorities.js';
import { ProxyList } from './proxy-list.js';
import { RuleList } from './rule-list.js';

const REFRESH_MS = 3_000;
const TABS = ['proxies', 'rules', 'authority'];

/** `/mesh`: the proxies and rules of one namespace, and the certificate authority. */
export default function MeshPage(): React.JSX.Element {
  const [tab, setTab] = useUrlState('tab', 'proxies', TABS);
  const granted = wholeNamespacesOf(useIdentity());
  const first = granted.includes('*') ? 'default' : (granted[0] ?? 'default');
  const [namespace, setNamespace] = useUrlState('namespace', first);
  const known = useAnswer<{ namespaces: readonly string[] }>('v1/config/namespaces').data?.namespaces ?? [];
  const { data, problem, reload } = useAnswer<MeshStatus>(path`v1/mesh/namespaces/${namespace}`, {
    refreshMs: REFRESH_MS,
  });
  const release = data && (
    <Anchor component={Link} href={toView(path`/configuration/${namespace}/mesh`)}>
      {data.release === 0 ? 'No policies yet' : `Release ${data.release}`}
      {data.rolloutRelease !== undefined && `, rolling out ${data.rolloutRelease}`}
    </Anchor>
  );
  const namespaces = (
    <NativeSelect
      aria-label="Namespace"
      data={[...new Set([first, namespace, ...known])].sort()}
      value={namespace}
      onChange={(event) => setNamespace(event.currentTarget.value)}
    />
  );
  const loading = problem === undefined && <Skeleton h={200} />;
  return (
    <Page title="Mesh" info={release} actions={namespaces}>
      <ProblemNotice problem={problem} retry={reload} />
      <Tabs value={tab} onChange={(next) => setTab(next ?? 'proxies')} keepMounted={false}>
        <Tabs.List mb="md">
          <Tabs.Tab value="proxies">Proxies</Tabs.Tab>
          <Tabs.Tab value="rules">Rules</Tabs.Tab>
          <Tabs.Tab value="authority">Certificate authority</Tabs.Tab>
        </Tabs.List>
        <Tabs.Panel value="proxies">{data ? <ProxyList proxies={data.proxies} /> : loading}</Tabs.Panel>
        <Tabs.Panel value="rules">{data ? <RuleList status={data} /> : loading}</Tabs.Panel>
        <Tabs.Panel value="authority">
          <Authorities />
        </Tabs.Panel>
      </Tabs>
    </Page>
  );
}
