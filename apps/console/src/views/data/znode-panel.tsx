import type { ZnodeState } from '@corral/platform/internal';
import { Loader, Tabs } from '@mantine/core';
import { path as apiPath } from '../../common/api/request.js';
import { useLive } from '../../common/live/use-live.js';
import { Empty } from '../../common/ui/empty.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { ChildList } from './child-list.js';
import { DataCard } from './data-card.js';
import { StatTable } from './stat-table.js';

const TABS = ['data', 'children', 'stat'];

/** One znode, live: its data, its children, its stat. */
export function ZnodePanel({
  path,
  onSelect,
}: {
  readonly path: string;
  readonly onSelect: (path: string) => void;
}): React.JSX.Element {
  const { data, problem } = useLive<ZnodeState>(apiPath`v1/znodes/watch?path=${path}`);
  const isFolder = data?.stat !== undefined && data.stat.sizeBytes === 0 && data.stat.childCount > 0;
  const [tab, setTab] = useUrlState('tab', '', TABS);
  if (data === undefined) return problem === undefined ? <Loader aria-label="Loading" /> : <ProblemNotice problem={problem} />;
  const { stat } = data;
  if (stat === undefined) return <Empty title="There is no znode at this path">It was deleted, or never there.</Empty>;
  return (
    <Tabs value={tab || (isFolder ? 'children' : 'data')} onChange={(next) => setTab(next ?? '')} keepMounted={false}>
      <Tabs.List mb="md">
        <Tabs.Tab value="data">Data</Tabs.Tab>
        <Tabs.Tab value="children">Children ({stat.childCount.toLocaleString('en')})</Tabs.Tab>
        <Tabs.Tab value="stat">Stat, ACL, watchers</Tabs.Tab>
      </Tabs.List>
      <Tabs.Panel value="data" keepMounted>
        <DataCard znode={data} stat={stat} />
      </Tabs.Panel>
      <Tabs.Panel value="children">
        <ChildList path={path} stat={stat} onSelect={onSelect} />
      </Tabs.Panel>
      <Tabs.Panel value="stat">
        <StatTable znode={data} stat={stat} />
      </Tabs.Panel>
    </Tabs>
  );
}
