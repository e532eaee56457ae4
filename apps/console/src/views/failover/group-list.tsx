import { Anchor, Group, SimpleGrid, Stack, Text } from '@mantine/core';
import { Link } from 'wouter';
import type { GroupStatus } from '@corral/failover';
import { path } from '../../common/api/request.js';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { shortenIds } from '../../common/ui/short-ids.js';
import { CandidateBadge } from './candidate-badge.js';
import { CAUSES } from './causes.js';
import { obstacleIn } from './obstacle.js';
import { ReadinessSummary } from './readiness.js';

const REFRESH_MS = 3_000;

/** All failover groups: who is active, who would take over. */
export function GroupList(): React.JSX.Element {
  const { data, problem, reload } = useAnswer<{ groups: readonly string[] }>('v1/failover', { refreshMs: REFRESH_MS });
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
  const { data, problem } = useAnswer<GroupStatus>(path`v1/failover/${group}`, { refreshMs: REFRESH_MS });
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
            {shortenIds(last.to)} took over <Ago atMs={last.activeAtMs} />: {CAUSES[last.cause].text}
          </Text>
        )}
      </Stack>
    </Card>
  );
}
