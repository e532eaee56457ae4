import type { Candidate, GroupStatus } from '@corral/failover';
import { Alert, Group, Loader, Table, Text } from '@mantine/core';
import { useIsConfirmed } from '../../common/api/freshness.js';
import { Ago } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { ProcessNote } from '../../common/ui/process-note.js';
import { shortenIds } from '../../common/ui/short-ids.js';
import { CandidateBadge } from './candidate-badge.js';
import { FenceNotice } from './fence-notice.js';
import { obstacleIn } from './obstacle.js';
import { MaintenanceNotice } from './maintenance-notice.js';
import { PauseButton, PauseNotice } from './pause.js';
import { ReadinessNotices } from './readiness.js';
import { SwitchoverButton } from './switchover.js';
import { TermLine } from './term-line.js';
import { TransitionList } from './transition-list.js';
import { useGroup } from './use-group.js';

/** Shows one failover group, and updates the page whenever the group changes. */
export function GroupPage({ group }: { readonly group: string }): React.JSX.Element {
  const { data, problem } = useGroup(group);
  const isConfirmed = useIsConfirmed();
  if (data === undefined) {
    return (
      <Page title={group} up="All groups">
        {problem === undefined ? <Loader aria-label="Loading" /> : <ProblemNotice problem={problem} />}
      </Page>
    );
  }
  const { active, candidates, transitions } = data;
  const servingId = isConfirmed && active?.problem === undefined ? active?.id : undefined;
  if (candidates.length === 0 && transitions.length === 0) {
    return (
      <Page title={group} up="All groups">
        <Empty
          title="No failover group of this name"
          command={`await new FailoverGroup(client, ${JSON.stringify(group)}, { id: '1' }).run(work);`}
        >
          Its first candidate creates it.
        </Empty>
      </Page>
    );
  }
  return (
    <Page
      title={group}
      up="All groups"
      info={active === undefined ? undefined : `${isConfirmed ? 'active is' : 'active was'} ${shortenIds(active.id)}`}
      actions={
        <>
          <PauseButton status={data} />
          <SwitchoverButton status={data} />
        </>
      }
    >
      <ActiveNotice status={data} />
      <MaintenanceNotice status={data} />
      <PauseNotice status={data} />
      <FenceNotice status={data} />
      <ReadinessNotices status={data} />
      <Card title="Candidates">
        <Table verticalSpacing={8}>
          <Table.Tbody>
            {candidates.map((candidate) => (
              <CandidateRow key={candidate.id} candidate={candidate} isActive={candidate.id === servingId} />
            ))}
          </Table.Tbody>
        </Table>
      </Card>
      {transitions.length > 0 && (
        <>
          <Card title="Active history">
            <TermLine status={data} />
          </Card>
          <Card title="Transitions">
            <TransitionList transitions={transitions} />
          </Card>
        </>
      )}
    </Page>
  );
}

function ActiveNotice({ status }: { readonly status: GroupStatus }): React.JSX.Element {
  const { active, candidates } = status;
  return (
    <>
      {active === undefined && (
        <Alert color="red" title="No candidate is active">
          {obstacleIn(status) ?? 'One becomes active as soon as it is healthy, and the old active is fenced.'}
        </Alert>
      )}
      {active !== undefined && !candidates.some(({ id }) => id === active.id) && (
        <Alert color="red" title={`The active, ${shortenIds(active.id)}, has fallen silent`}>
          A standby takes over when it is certain that the active has stopped.
        </Alert>
      )}
    </>
  );
}

function CandidateRow({
  candidate,
  isActive,
}: {
  readonly candidate: Candidate;
  readonly isActive: boolean;
}): React.JSX.Element {
  const { address, changedAtMs, ineligible, lag, priority, problem = ineligible, replication } = candidate;
  const position = replication?.position;
  return (
    <Table.Tr>
      <Table.Td>
        <Group gap="xs">
          <CandidateBadge candidate={candidate} isActive={isActive} />
          {problem !== undefined && <Text size="sm">{problem}</Text>}
        </Group>
        <ProcessNote of={candidate} />
      </Table.Td>
      <Table.Td>
        {address}
        {replication !== undefined && (
          <Text size="sm" c="dimmed">
            {[
              replication.role,
              position && `timeline ${position.timeline}, offset ${position.offset}`,
              lag !== undefined && `lag\u00a0${lag.toLocaleString('en-US')}`,
            ]
              .filter(Boolean)
              .join(' · ')}
          </Text>
        )}
      </Table.Td>
      <Table.Td visibleFrom="sm">priority&nbsp;{priority}</Table.Td>
      <Table.Td visibleFrom="sm" ta="right">
        <Text size="sm" c="dimmed">
          <Ago atMs={changedAtMs} />
        </Text>
      </Table.Td>
    </Table.Tr>
  );
}
