import type { RequestInput } from '@corral/platform-client';
import { Code, Group, Loader, Tabs, Text, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { mdiFileOutline, mdiFolderOutline, mdiMagnify } from '@mdi/js';
import { useVirtualizer } from '@tanstack/react-virtual';
import { useRef, useState } from 'react';
import { path as apiPath } from '../../common/api/request.js';
import type { ChildView, ZnodeStat, ZnodeState } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { useLive } from '../../common/live/use-live.js';
import { Ago } from '../../common/ui/ago.js';
import { Empty } from '../../common/ui/empty.js';
import { Facts } from '../../common/ui/facts.js';
import { Icon } from '../../common/ui/icon.js';
import { RowLink } from '../../common/ui/link.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { countOf } from '../../common/ui/words.js';
import { describeSize } from './bytes.js';
import classes from './child-list.module.css';
import { DataCard } from './data-card.js';
import { EditForm } from './edit-form.js';
import { childPath } from './paths.js';

const TABS = ['data', 'children', 'stat'];

/** One znode, live: its data, its children, its stat. */
export function ZnodePanel({
  path,
  onSelect,
}: {
  readonly path: string;
  readonly onSelect: (path: string) => void;
}): React.JSX.Element {
  const { data, problem } = useLive('/v1/znodes/watch', { query: { path } });
  const isFolder = data?.stat !== undefined && data.stat.sizeBytes === 0 && data.stat.childCount > 0;
  const [tab, setTab] = useUrlState('tab', '', TABS);
  // The editor outlasts the znode, so that its text survives a client that deletes and creates it again.
  const [editedText, edit] = useState<string>();
  if (data === undefined) return problem === undefined ? <Loader aria-label="Loading" /> : <ProblemNotice problem={problem} />;
  const { stat } = data;
  if (editedText !== undefined) return <EditForm znode={data} stat={stat} initial={editedText} onEnd={() => edit(undefined)} />;
  if (stat === undefined) return <Empty title="There is no znode at this path">It was deleted, or never there.</Empty>;
  return (
    <Tabs value={tab || (isFolder ? 'children' : 'data')} onChange={(next) => setTab(next ?? '')} keepMounted={false}>
      <Tabs.List mb="md">
        <Tabs.Tab value="data">Data</Tabs.Tab>
        <Tabs.Tab value="children">Children ({stat.childCount.toLocaleString('en')})</Tabs.Tab>
        <Tabs.Tab value="stat">Stat, ACL, watchers</Tabs.Tab>
      </Tabs.List>
      <Tabs.Panel value="data">
        <DataCard znode={data} stat={stat} onEdit={edit} />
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

const ROW_PX = 36;
const PAGE = 100;
const TYPING_MS = 250;

interface ChildListProps {
  readonly path: string;
  readonly stat: ZnodeStat;
  readonly onSelect: (path: string) => void;
}

/** Any number of children. Only the pages that are seen are asked for. */
function ChildList({ path, stat, onSelect }: ChildListProps): React.JSX.Element {
  const [search, setSearch] = useState('');
  const [contains] = useDebouncedValue(search, TYPING_MS);
  const pageAt = (page: number): ChildQuery => ({ path, limit: PAGE, offset: page * PAGE, contains: contains || undefined });
  const first = useAnswer('/v1/znodes/children', { query: pageAt(0), refreshMs: 10_000 });
  const box = useRef<HTMLDivElement>(null);
  const total = first.data?.total ?? 0;
  const virtualizer = useVirtualizer({
    count: total,
    estimateSize: () => ROW_PX,
    getScrollElement: () => box.current,
    overscan: 10,
  });
  if (stat.childCount === 0) return <Empty title="No children" />;
  return (
    <>
      <ProblemNotice problem={first.problem} />
      <div className={classes['tools']}>
        <TextInput
          aria-label="Search children"
          placeholder="Search"
          leftSection={<Icon path={mdiMagnify} />}
          value={search}
          onChange={(event) => setSearch(event.currentTarget.value)}
        />
        <Text size="sm" c="dimmed" aria-live="polite">
          {total.toLocaleString('en')}
          {contains !== '' && ` of ${stat.childCount.toLocaleString('en')}`}
        </Text>
      </div>
      <div ref={box} className={classes['box']} tabIndex={0} role="group" aria-label="Children">
        <div style={{ height: virtualizer.getTotalSize(), position: 'relative' }}>
          {virtualizer.getVirtualItems().map(({ index, start }) => (
            <div key={index} className={classes['row']} style={{ transform: `translateY(${start}px)`, height: ROW_PX }}>
              <Row from={pageAt(Math.floor(index / PAGE))} at={index % PAGE} parent={path} onSelect={onSelect} />
            </div>
          ))}
        </div>
      </div>
    </>
  );
}

type ChildQuery = NonNullable<RequestInput<'get', '/v1/znodes/children'>['query']>;

interface RowProps {
 readonly from: ChildQuery;
  readonly at: number;
  readonly parent: string;
  readonly onSelect: (path: string) => void;
}

/** Rows of a page share its answer. */
function Row({ at, from, onSelect, parent }: RowProps): React.JSX.Element {
  const { data } = useAnswer('/v1/znodes/children', { query: from });
  const child: ChildView | undefined = data?.children[at];
  if (child === undefined) return <span className={classes['placeholder']} />;
  return (
    <button type="button" onClick={() => onSelect(childPath(parent, child.name))}>
      <Icon path={child.childCount > 0 ? mdiFolderOutline : mdiFileOutline} size={16} />
      <span className={classes['name']}>{child.name}</span>
      {child.isEphemeral && <small>ephemeral</small>}
      {child.childCount > 0 && <small>{countOf(child.childCount, 'child', 'children')}</small>}
      {child.sizeBytes > 0 && <small>{describeSize(child.sizeBytes)}</small>}
    </button>
  );
}

const REFRESH_MS = 5_000;

/** The metadata of a znode, who may do what with it, and who watches it. */
function StatTable({
  znode: { acl, path },
  stat,
}: {
  readonly znode: ZnodeState;
  readonly stat: ZnodeStat;
}): React.JSX.Element {
  return (
    <Facts
      facts={[
        ['created', <Moment key="created" atMs={stat.createdAtMs} zxid={stat.createdZxid} />],
        ['data changed', <Moment key="changed" atMs={stat.changedAtMs} zxid={stat.changedZxid} />],
        ['children changed', <Code key="children">{stat.childrenZxid}</Code>],
        ['versions', `data ${stat.version}, children ${stat.childrenVersion}, ACL ${stat.aclVersion}`],
        ['size', describeSize(stat.sizeBytes)],
        ['children', stat.childCount.toLocaleString('en')],
        ['ephemeral of', stat.session && <SessionLink key="owner" id={stat.session} />],
        [
          'ACL',
          <Group key="acl" gap={6}>
            {acl?.map((entry) => <Code key={entry}>{entry}</Code>) ?? 'hidden from the platform'}
          </Group>,
        ],
        ['watched by', <Watchers key="watchers" path={path} />],
      ]}
    />
  );
}

/** The clients that hear of changes, beside the platform that this page comes from. */
function Watchers({ path }: { readonly path: string }): React.JSX.Element | null {
  const { data, problem } = useAnswer('/v1/znodes/watchers', { query: { path }, refreshMs: REFRESH_MS });
  if (data === undefined) return problem === undefined ? null : <>{problem.message}</>;
  const { sessions, silent, total } = data;
  const hidden = total - sessions.length;
  return (
    <>
      <Group gap="xs">
        {total === 0 ? 'no client' : `${countOf(total, 'client')}:`}
        {sessions.map((id) => (
          <SessionLink key={id} id={id} />
        ))}
        {hidden > 0 && `and ${hidden} more`}
      </Group>
      {silent.map((member) => (
        <Text key={member.address} size="xs" c="dimmed">
          The clients of {member.address} are not known: it {member.problem}
        </Text>
      ))}
    </>
  );
}

const SessionLink = ({ id }: { readonly id: string }): React.JSX.Element => (
  <RowLink to={toView(apiPath`/sessions?session=${id}`)}>{id}</RowLink>
);

function Moment({ atMs, zxid }: { readonly atMs: number; readonly zxid: string }): React.JSX.Element {
  return (
    <Group gap="xs">
      <Ago atMs={atMs} />
      <Code>{zxid}</Code>
    </Group>
  );
}
