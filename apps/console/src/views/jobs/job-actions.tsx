import { Button, Menu } from '@mantine/core';
import { modals } from '@mantine/modals';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import { useAction } from '../../common/api/use-action.js';
import type { Job } from './job-words.js';

const HOUR_MS = 3_600_000;
const PAUSES = [
  { title: 'For an hour', forMs: HOUR_MS },
  { title: 'For a day', forMs: 24 * HOUR_MS },
  { title: 'Until it is resumed', forMs: undefined },
];

interface Props {
  readonly job: Job;
}

/** The buttons with which an operator runs, pauses and stops a job. */
export function JobActions({ job }: Props): React.JSX.Element | null {
  const may = useMay();
  if (!may('writer', { locks: job.name })) return null;
  const isOpen = ['interrupted', 'running', 'waiting'].includes(job.runs[0]?.state ?? '');
  const isUnattended = job.isLocked !== true && job.problems?.some(({ kind }) => kind === 'overdue') === true;
  return (
    <>
      {isUnattended && <ForgetButton job={job} />}
      {job.schedule !== undefined && job.schedule.kind !== 'none' && <PauseButton job={job} />}
      {isOpen && <StopButton job={job} />}
      {!isOpen && job.schedule?.isRunnable === true && <RunButton job={job} />}
    </>
  );
}

function RunButton({ job: { name } }: Props): React.JSX.Element {
  const { isRunning, run } = useAction(() => call('post', '/v1/jobs/{name}/run', { path: { name } }), {
    done: () => `Asked for a run of ${name}`,
  });
  const ask = (): void => {
    modals.openConfirmModal({
      title: `Run ${name} now?`,
      children: 'One replica runs the job once. Its schedule stays as it is.',
      labels: { confirm: 'Run', cancel: 'Cancel' },
      onConfirm: () => run(undefined),
    });
  };
  return (
    <Button loading={isRunning} onClick={ask}>
      Run now …
    </Button>
  );
}

/** A run that has ignored its stop is offered the forced one. */
function StopButton({ job: { name, runs } }: Props): React.JSX.Element {
  const isIgnored = runs[0]?.stoppedBy !== undefined;
  const { isRunning, run } = useAction(
    (force: boolean) => call('post', '/v1/jobs/{name}/stop', { path: { name }, body: { force } }),
    { done: () => 'Told the run to stop' },
  );
  const ask = (): void => {
    modals.openConfirmModal({
      title: isIgnored ? 'Give this run up?' : 'Stop this run?',
      children: isIgnored
        ? 'The job has not returned since it was told to stop. Later firings will run although it may still be working.'
        : 'The signal of the job aborts, and the run is not repeated.',
      labels: { confirm: 'Stop', cancel: 'Cancel' },
      confirmProps: { color: 'red' },
      onConfirm: () => run(isIgnored),
    });
  };
  return (
    <Button color="red" loading={isRunning} onClick={ask}>
      {isIgnored ? 'Stop by force …' : 'Stop …'}
    </Button>
  );
}

function PauseButton({ job: { name, pause } }: Props): React.JSX.Element {
  const pausing = useAction(
    (forMs: number | undefined) => call('post', '/v1/jobs/{name}/pause', { path: { name }, body: { forMs } }),
    { done: () => `Paused ${name}` },
  );
  const resuming = useAction(() => call('post', '/v1/jobs/{name}/resume', { path: { name } }), {
    done: () => `Resumed ${name}`,
  });
  const isRunning = pausing.isRunning || resuming.isRunning;
  if (pause !== undefined)
    return (
      <Button variant="default" loading={isRunning} onClick={() => resuming.run(undefined)}>
        Resume
      </Button>
    );
  return (
    <Menu>
      <Menu.Target>
        <Button variant="default" loading={isRunning}>
          Pause …
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {PAUSES.map(({ forMs, title }) => (
          <Menu.Item key={title} onClick={() => pausing.run(forMs)}>
            {title}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

function ForgetButton({ job: { name } }: Props): React.JSX.Element {
  const { isRunning, run } = useAction(() => call('post', '/v1/jobs/{name}/forget', { path: { name } }), {
    done: () => `Removed the schedule of ${name}`,
  });
  const ask = (): void => {
    modals.openConfirmModal({
      title: 'Has a deployment removed this job?',
      children: 'Corral forgets its schedule, and the firing that was missed does not run.',
      labels: { confirm: 'Forget', cancel: 'Cancel' },
      onConfirm: () => run(undefined),
    });
  };
  return (
    <Button variant="default" loading={isRunning} onClick={ask}>
      Forget …
    </Button>
  );
}
