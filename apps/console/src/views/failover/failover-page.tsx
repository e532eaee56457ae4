import {
  Anchor,
  Badge,
  Group,
  Popover,
  SimpleGrid,
  Stack,
  Tabs,
  Text,
  type TextProps,
  UnstyledButton,
} from '@mantine/core';
import { useMemo } from 'react';
import { Link } from 'wouter';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { path } from '../../common/api/request.js';
import type { ContenderInfo, HoldersState } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import { shortenIds } from '../../common/ui/words.js';
import { CandidateBadge } from './candidate-badge.js';
import { causeOf } from './causes.js';
import { HOLDING_KINDS, type HoldingKind } from './holders.js';
import { obstacleIn, ReadinessSummary } from './readiness.js';

const TABS = ['groups', ...HOLDING_KINDS.map(({ name }) => name)];

/** What one process at a time does or has, and who is next. */
export function FailoverPage(): React.JSX.Element {
  const [tab, setTab] = useUrlState('tab', 'groups', TABS);
  return (
    <Page title="Failover and locks">
      <Tabs value={tab} onChange={(next) => setTab(next ?? 'groups')} keepMounted={false}>
        <Tabs.List mb="md">
          <Tabs.Tab value="groups">Failover groups</Tabs.Tab>
          {HOLDING_KINDS.map(({ name, title }) => (
            <Tabs.Tab key={name} value={name}>
              {title}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        <Tabs.Panel value="groups">
          <GroupList />
        </Tabs.Panel>
        {HOLDING_KINDS.map((kind) => (
          <Tabs.Panel key={kind.name} value={kind.name}>
            <HolderTable kind={kind} />
          </Tabs.Panel>
        ))}
      </Tabs>
    </Page>
  );
}

const REFRESH_MS = 3_000;

/** All failover groups: who is active, who would take over. */
function GroupList(): React.JSX.Element {
  const { data, problem, reload } = useAnswer('/v1/failover', { refreshMs: REFRESH_MS });
  if (data?.groups.length === 0) {
    return (
      <Empty
        title="No failover group yet"
        command="await new FailoverGroup(client, 'orders-db', { id: 'db-1' }).run(work);"
      >
        One candidate of a group is active, and another takes over if it fails.
      </Empty>
    );
  }
  return (
    <>
      <ProblemNotice problem={problem} retry={reload} />
      <SimpleGrid cols={{ base: 1, md: 2, xl: 3 }}>
        {data?.groups.map((group) => (
          <GroupCard key={group} group={group} />
        ))}
      </SimpleGrid>
    </>
  );
}

function GroupCard({ group }: { readonly group: string }): React.JSX.Element {
  const { data, problem } = useAnswer('/v1/failover/{group}', { path: { group }, refreshMs: REFRESH_MS });
  const last = data?.transitions.at(-1);
  const isConfirmed = useIsConfirmed();
  const obstacle = data && obstacleIn(data);
  const details = (
    <Anchor component={Link} href={path`/${group}`} size="sm" aria-label={`Details of ${group}`}>
      Details
    </Anchor>
  );
  return (
    <Card title={group} aside={details}>
      <Stack gap="xs">
        <ProblemNotice problem={problem} />
        <Group gap={6}>
          {data?.candidates.map((candidate) => (
            <CandidateBadge
              key={candidate.id}
              candidate={candidate}
              isActive={isConfirmed && candidate.id === data.active?.id && data.active.problem === undefined}
            />
          ))}
        </Group>
        {data !== undefined && data.active === undefined && (
          <Text size="sm" c="red" fw={600}>
            No candidate is active{obstacle !== undefined && `: ${obstacle}`}
          </Text>
        )}
        {data?.active !== undefined && <ReadinessSummary status={data} />}
        {data?.paused !== undefined && (
          <Text size="sm" fw={600}>
            Automatic failover is paused
          </Text>
        )}
        {last !== undefined && (
          <Text size="sm" c="dimmed">
            {shortenIds(last.to)} took over <Ago atMs={last.activeAtMs} />: {causeOf(last).text}
          </Text>
        )}
      </Stack>
    </Card>
  );
}

const HOLDER_TABLE_REFRESH_MS = 3_000;
/** The others are counted, and shown on a click. On a phone there is room for one. */
const NAMED_MAX = 2;

const keyOf = (name: string): string => name;

function columnsFor({ name: kind }: HoldingKind): readonly Column<string>[] {
  return [
    { name: 'name', title: 'Name', sortBy: keyOf, cell: keyOf },
    {
      name: 'holders',
      title: 'Held by',
      cell: (name) => <People name={name} kind={kind} pick={({ holders }) => holders} isHolding />,
    },
    {
      name: 'waiting',
      title: 'Waiting',
      cell: (name) => <People name={name} kind={kind} pick={({ waiting }) => waiting} />,
    },
  ];
}

/** All locks, semaphores or elections, with holders and waiters. */
function HolderTable({ kind }: { readonly kind: HoldingKind }): React.JSX.Element {
  const { data, problem, reload } = useAnswer(`/v1/${kind.name}`, {
    refreshMs: HOLDER_TABLE_REFRESH_MS,
  });
  const columns = useMemo(() => columnsFor(kind), [kind]);
  if (data?.names.length === 0) {
    return (
      <Empty title={`No ${kind.noun} is in use`} command={kind.command}>
        Programs use them with a library, over HTTP, or by this command.
      </Empty>
    );
  }
  return (
    <>
      <ProblemNotice problem={problem} retry={reload} />
      <Table
        label={kind.title}
        rows={data?.names ?? []}
        columns={columns}
        keyOf={keyOf}
        textOf={keyOf}
        sorting="name"
      />
    </>
  );
}

interface PeopleProps {
  readonly name: string;
  readonly kind: HoldingKind['name'];
  readonly pick: (holders: HoldersState) => readonly ContenderInfo[];
  readonly isHolding?: boolean;
}

/** Only rows that are seen ask for their holders, and the cells of a row share the answer. */
function People({ isHolding = false, kind, name, pick }: PeopleProps): React.JSX.Element | null {
  const { data } = useAnswer(`/v1/${kind}/{name}`, { path: { name }, refreshMs: HOLDER_TABLE_REFRESH_MS });
  if (data === undefined) return null;
  const all = pick(data);
  const revoked = ((isHolding && data.revoked) || []).slice(0, NAMED_MAX).map(({ id }) => (
    <Badge
      key={id}
      tt="none"
      variant="light"
      color="orange"
      title="Its token was revoked. It keeps its place until its lease has expired"
    >
      revoked {shortenIds(id)}
    </Badge>
  ));
  if (all.length === 0 && revoked.length > 0) return <>{revoked}</>;
  if (all.length === 0) {
    return (
      <Text size="sm" c="dimmed" component="span">
        {isHolding ? 'free' : 'none'}
      </Text>
    );
  }
  const color = isHolding ? 'teal' : 'gray';
  const first = all.slice(0, NAMED_MAX);
  return (
    <Popover position="bottom-start" shadow="md">
      <Popover.Target>
        <UnstyledButton maw="100%" aria-label={`${isHolding ? 'Held by' : 'Waiting'}: ${all.length}, show all`}>
          <Group gap={4} wrap="nowrap">
            {first.map(({ id, token }, i) => (
              <Badge key={token} tt="none" variant="light" color={color} {...(i > 0 && { visibleFrom: 'sm' })}>
                {shortenIds(id)}
              </Badge>
            ))}
            <More count={all.length - first.length} visibleFrom="sm" />
            <More count={all.length - 1} hiddenFrom="sm" />
            {revoked}
          </Group>
        </UnstyledButton>
      </Popover.Target>
      <Popover.Dropdown mah={320} maw="90vw" style={{ overflow: 'auto', overflowWrap: 'anywhere' }}>
        <Text size="sm" fw={600}>
          {name}
        </Text>
        {all.map(({ id, token }, i) => (
          <Text key={token} size="sm">
            {isHolding ? id : `${i + 1}. ${id}`}
            {isHolding && (
              <Text span size="xs" c="dimmed">
                {` fencing token ${token}`}
              </Text>
            )}
          </Text>
        ))}
      </Popover.Dropdown>
    </Popover>
  );
}

function More({ count, ...when }: { readonly count: number } & Pick<TextProps, 'hiddenFrom' | 'visibleFrom'>) {
  return count > 0 ? (
    <Text size="sm" c="dimmed" {...when}>
      +{count}
    </Text>
  ) : null;
}
