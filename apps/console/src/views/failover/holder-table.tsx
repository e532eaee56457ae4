import type { ContenderInfo, HoldersState } from '@corral/platform/internal';
import { Badge, Group, Popover, Text, type TextProps, UnstyledButton } from '@mantine/core';
import { useMemo } from 'react';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Empty } from '../../common/ui/empty.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { shortenIds } from '../../common/ui/short-ids.js';
import type { HoldingKind } from './holders.js';

const REFRESH_MS = 3_000;
/** The others are counted, and shown on a click. On a phone there is room for one. */
const NAMED_MAX = 2;

const keyOf = (name: string): string => name;

function columnsFor({ name: kind }: HoldingKind): readonly Column<string>[] {
  const of = (name: string): string => path`v1/${kind}/${name}`;
  return [
    { name: 'name', title: 'Name', sortBy: keyOf, cell: keyOf },
    {
      name: 'holders',
      title: 'Held by',
      cell: (name) => <People name={name} from={of(name)} pick={({ holders }) => holders} isHolding />,
    },
    {
      name: 'waiting',
      title: 'Waiting',
      cell: (name) => <People name={name} from={of(name)} pick={({ waiting }) => waiting} />,
    },
  ];
}

/** All locks, semaphores or elections, with holders and waiters. */
export function HolderTable({ kind }: { readonly kind: HoldingKind }): React.JSX.Element {
  const { data, problem, reload } = useAnswer<{ names: readonly string[] }>(`v1/${kind.name}`, {
    refreshMs: REFRESH_MS,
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
  readonly from: string;
  readonly pick: (holders: HoldersState) => readonly ContenderInfo[];
  readonly isHolding?: boolean;
}

/** Only rows that are seen ask for their holders, and the cells of a row share the answer. */
function People({ from, isHolding = false, name, pick }: PeopleProps): React.JSX.Element | null {
  const { data } = useAnswer<HoldersState>(from, { refreshMs: REFRESH_MS });
  if (data === undefined) return null;
  const all = pick(data);
  const [revoked] = (isHolding && data.revoked) || [];
  if (all.length === 0 && revoked !== undefined)
    return (
      <Badge
        tt="none"
        variant="light"
        color="orange"
        title="Its token was revoked. It keeps its place until its lease has expired"
      >
        revoked {shortenIds(revoked.id)}
      </Badge>
    );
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
