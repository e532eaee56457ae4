/** What the list of jobs and the page of one job both show. */
import type { JobList } from '../../common/api/types.js';
import { useNowMs } from '../../common/ui/ago.js';
import { Dot } from '../../common/ui/dot.js';
import { describeDuration, describeTime } from '../../common/ui/time.js';

export type Job = JobList['jobs'][number];
export type Run = Job['runs'][number];

/** A period is shown in the largest unit that divides it, because a rounded one would be another schedule. */
function describePeriod(ms: number): string {
  const units = [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['min', 60_000],
    ['s', 1000],
    ['ms', 1],
  ] as const;
  const [name, unitMs] = units.find(([, each]) => ms % each === 0)!;
  return `${ms / unitMs} ${name}`;
}

export function describeSchedule({ schedule }: Job): string {
  if (schedule === undefined) return 'not declared';
  if (schedule.kind === 'cron') return `${schedule.cron} (${schedule.timeZone})`;
  if (schedule.kind === 'interval') return `every ${describePeriod(schedule.intervalMs!)}`;
  return schedule.kind === 'caller' ? 'its own scheduler' : 'on call';
}

/** When a job runs next, or why it does not. */
export function NextDue({ job: { nextDueAtMs, pause, problems } }: { readonly job: Job }): React.ReactNode {
  const nowMs = useNowMs();
  if (pause !== undefined) return <Dot color="yellow">paused</Dot>;
  if (problems?.some(({ kind }) => kind === 'overdue') === true) return <Dot color="red">overdue</Dot>;
  if (nextDueAtMs === undefined) return null;
  const inMs = nextDueAtMs - nowMs;
  const text = inMs > 1000 ? `in ${describeDuration(inMs)}` : `${describeDuration(Math.max(0, -inMs))} ago`;
  return <span title={describeTime(nextDueAtMs)}>{Math.abs(inMs) < 5000 ? 'now' : text}</span>;
}

export function describeRun({ error, missedSinceMs, requestedBy, stoppedBy }: Partial<Run>): string {
  const notes = [
    requestedBy === undefined ? undefined : `asked for by ${requestedBy}`,
    missedSinceMs === undefined ? undefined : `missed the firings since ${describeTime(missedSinceMs)}`,
    error ?? (stoppedBy === undefined ? undefined : `stopped by ${stoppedBy}`),
  ];
  return notes.filter((note) => note !== undefined).join('; ');
}
