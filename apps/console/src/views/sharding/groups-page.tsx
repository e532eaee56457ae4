import { Anchor, Badge, Group, SimpleGrid, Text } from '@mantine/core';
import { Link } from 'wouter';
import { path } from '../../common/api/request.js';
import type { ShardGroup } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { countOf } from '../../common/ui/words.js';

const REFRESH_MS = 3_000;

/** All groups of shards. */
export function GroupsPage(): React.JSX.Element {
  const { data, problem, reload } = useAnswer('/v1/sharding', { refreshMs: REFRESH_MS });
  return (
    <Page title="Sharding">
      <ProblemNotice problem={problem} retry={reload} />
      {data?.groups.length === 0 && (
        <Empty title="No shard groups yet" command="corral shard create indexer 64">
          The workers of a group share out its shards. Each shard has one owner.
        </Empty>
      )}
      <SimpleGrid cols={{ base: 1, md: 2, xl: 3 }}>
        {data?.groups.map((group) => (
          <GroupCard key={group} group={group} />
        ))}
      </SimpleGrid>
    </Page>
  );
}

function GroupCard({ group }: { readonly group: string }): React.JSX.Element {
  const { data, problem } = useAnswer('/v1/sharding/{group}', { path: { group }, refreshMs: REFRESH_MS });
  const link = (
    <Anchor component={Link} href={path`/${group}`} size="sm" aria-label={`Details of ${group}`}>
      Details
    </Anchor>
  );
  return (
    <Card title={group} aside={link}>
      <ProblemNotice problem={problem} />
      {data !== undefined && (
        <Group gap="xs">
          <Text size="sm">{countOf(data.workers.length, 'worker')}</Text>
          <StateBadge status={data} />
        </Group>
      )}
    </Card>
  );
}

/** Whether all shards are served, where they are to be. */
export function StateBadge({ status }: { readonly status: ShardGroup }): React.JSX.Element {
  const [text, color] = describeState(status);
  return (
    <Badge tt="none" variant="light" size="lg" color={color}>
      {text}
    </Badge>
  );
}

function describeState({
  isPaused,
  maintenance,
  movingCount,
  unserved,
  workers,
}: ShardGroup): readonly [string, string] {
  if (unserved.length > 0) return [`${unserved.length} not served`, 'red'];
  if (maintenance !== undefined) return ['waits for lost workers', 'yellow'];
  const awayCount = workers.filter(({ awaySinceMs }) => awaySinceMs !== undefined).length;
  if (awayCount > 0) return [`${countOf(awayCount, 'worker')} unreachable`, 'yellow'];
  if (isPaused && movingCount > 0) return [`paused, ${movingCount} to move`, 'yellow'];
  if (movingCount > 0) return [`${movingCount} moving`, 'yellow'];
  return isPaused ? ['paused', 'gray'] : ['all served', 'teal'];
}
