import { Alert, Button, Code, Group, Loader, Table, Text } from '@mantine/core';
import { modals } from '@mantine/modals';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import { useIsConfirmed } from '../../common/api/freshness.js';
import type { Candidate, FailoverGroup, Transition } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { Ago, useNowMs } from '../../common/ui/ago.js';
import { Card } from '../../common/ui/card.js';
import { Empty } from '../../common/ui/empty.js';
import { Lanes } from '../../common/ui/lanes.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { ProcessNote } from '../../common/ui/process-note.js';
import { describeDuration } from '../../common/ui/time.js';
import { shortenIds } from '../../common/ui/words.js';
import { CandidateBadge } from './candidate-badge.js';
import { causeOf, termsOf } from './causes.js';
import { obstacleIn, ReadinessNotices } from './readiness.js';
import { SwitchoverButton } from './switchover.js';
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

function ActiveNotice({ status }: { readonly status: FailoverGroup }): React.JSX.Element {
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

/** A takeover that waits because the old active could not be fenced: only a person can know that it does no more harm. */
function FenceNotice({ status: { candidates, group } }: { readonly status: FailoverGroup }): React.JSX.Element | null {
  const may = useMay();
  const { isRunning, run } = useAction(() => call('post', '/v1/failover/{group}/confirm-fenced', { path: { group } }), {
    done: () => 'Another candidate may become active',
  });
  const stuck = candidates.find(({ fencingError }) => fencingError !== undefined);
  if (stuck === undefined) return null;
  const ask = (): void => {
    modals.openConfirmModal({
      title: 'Is the old active fenced?',
      children:
        'Make sure that it is off, or cut off from its data. If it still writes, two processes act at the same time.',
      labels: { confirm: 'It is fenced', cancel: 'Cancel' },
      confirmProps: { color: 'red' },
      onConfirm: () => run(undefined),
    });
  };
  return (
    <Alert color="red" title={`${stuck.id} cannot take over: the old active could not be fenced`}>
      <Group justify="space-between">
        <Text size="sm">{stuck.fencingError}</Text>
        {may('admin', { failover: group }) && (
          <Button size="xs" color="red" loading={isRunning} onClick={ask}>
            Confirm that it is fenced …
          </Button>
        )}
      </Group>
    </Alert>
  );
}

function MaintenanceNotice({
  status: { group, maintenance },
}: {
  readonly status: FailoverGroup;
}): React.JSX.Element | null {
  if (maintenance === undefined) return null;
  return (
    <Alert color="yellow" title="Maintenance mode">
      Started by {maintenance.askedBy} <Ago atMs={maintenance.sinceMs} />. The agents only watch their databases until
      someone runs <Code>corral failover maintenance end {group}</Code>.
    </Alert>
  );
}

function PauseButton({ status: { group, paused } }: { readonly status: FailoverGroup }): React.JSX.Element | null {
  const may = useMay();
  const isPaused = paused !== undefined;
  const { isRunning, run } = useAction(
    async (pause: boolean) => {
      await call('post', pause ? '/v1/failover/{group}/pause' : '/v1/failover/{group}/resume', { path: { group } });
      return pause;
    },
    { done: (pause) => (pause ? 'Automatic failover is paused' : 'Automatic failover is resumed') },
  );
  if (!may('writer', { failover: group })) return null;
  return (
    <Button variant="default" loading={isRunning} onClick={() => run(!isPaused)}>
      {isPaused ? 'Resume failover' : 'Pause failover'}
    </Button>
  );
}

function PauseNotice({ status: { paused } }: { readonly status: FailoverGroup }): React.JSX.Element | null {
  if (paused === undefined) return null;
  return (
    <Alert color="yellow" title="Automatic failover is paused">
      Paused by {paused.askedBy} <Ago atMs={paused.sinceMs} />. If the active fails, no standby takes over.
    </Alert>
  );
}

const SHOWN_MAX = 20;

/** A line for each candidate, with the times in which it was active. A term that a failure began has a red edge. */
function TermLine({ status }: { readonly status: FailoverGroup }): React.JSX.Element {
  const nowMs = useNowMs();
  const terms = termsOf(status, nowMs).slice(-SHOWN_MAX);
  const names = [...new Set([...status.candidates.map(({ id }) => id), ...terms.map(({ candidate }) => candidate)])];
  const lanes = names.map((id) => ({
    id,
    name: <span title={id}>{shortenIds(id)}</span>,
    spans: terms
      .filter(({ candidate }) => candidate === id)
      .map(({ began, fromMs, toMs }) => {
        const { isFailure, text } = causeOf(began);
        return { fromMs, toMs, isFailure, text: `active (${text})` };
      }),
  }));
  return <Lanes lanes={lanes} fromMs={terms[0]?.fromMs ?? nowMs} nowMs={nowMs} />;
}

const TRANSITION_SHOWN_MAX = 50;

/** What happened to the active, newest first. */
function TransitionList({ transitions }: { readonly transitions: readonly Transition[] }): React.JSX.Element {
  return (
    <Table verticalSpacing={8}>
      <Table.Tbody>
        {[...transitions]
          .reverse()
          .slice(0, TRANSITION_SHOWN_MAX)
          .map((transition) => ({ ...transition, ...causeOf(transition) }))
          .map(({ activeAtMs, askedBy, from, gapMs, isFailure, oldActive, text, to }) => (
            <Table.Tr key={activeAtMs}>
              <Table.Td>
                <Text size="sm">
                  <b>{shortenIds(from === undefined || from === to ? to : `${from} → ${to}`)}</b>{' '}
                  <Text span inherit c={isFailure ? 'red' : 'dimmed'}>
                    {text}
                  </Text>
                </Text>
                <Text size="xs" c="dimmed">
                  {[
                    askedBy === undefined ? undefined : `by ${askedBy}`,
                    oldActive === undefined
                      ? undefined
                      : `the old active was ${oldActive === 'unfenced' ? 'not fenced' : oldActive}`,
                    gapMs === undefined || gapMs === 0
                      ? undefined
                      : `nothing was active for ${describeDuration(gapMs)}`,
                  ]
                    .filter(Boolean)
                    .join(', ')}
                </Text>
              </Table.Td>
              <Table.Td ta="right">
                <Ago atMs={activeAtMs} />
              </Table.Td>
            </Table.Tr>
          ))}
      </Table.Tbody>
    </Table>
  );
}
