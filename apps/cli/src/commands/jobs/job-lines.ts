/** Shows jobs and their runs in a terminal. */
import type { JobStatus, ListedRun } from '@corral/recipes/internal';
import { durationText } from '../../command-line/parsers.js';
import { tableOf } from '../../print-lines.js';

/** A list shows the beginning of an error, and the page of the job the whole. */
const LISTED_ERROR_LENGTH_MAX = 100;

export const timeOf = (ms: number): string =>
  (new Date(ms).toJSON() as string | null)?.replace(/\.\d+/, '') ?? String(ms);

/** Services choose these texts, so they must not reach a terminal as control characters. */
export const printable = (text: string): string => text.replaceAll(/\p{Cc}+/gu, ' ');

const durationOf = ({ beganAtMs, endedAtMs, process }: ListedRun): string =>
  endedAtMs === undefined || process === '' ? '' : `${((endedAtMs - beganAtMs) / 1000).toFixed(1)} s`;

function scheduleOf({ schedule }: JobStatus): string {
  switch (schedule?.kind) {
    case 'cron':
      return `${schedule.cron} (${schedule.timeZone})`;
    case 'interval':
      return `every ${durationText(schedule.intervalMs!)}`;
    case 'caller':
      return 'its own scheduler';
    case 'none':
      return 'on call';
    case undefined:
      return 'not declared';
  }
}

function nextOf({ nextDueAtMs, pause, problems = [] }: JobStatus): string {
  if (pause !== undefined) return pause.untilMs === undefined ? 'paused' : `paused until ${timeOf(pause.untilMs)}`;
  if (problems.some(({ kind }) => kind === 'overdue')) return 'overdue';
  return nextDueAtMs === undefined ? '' : timeOf(nextDueAtMs);
}

export function listLines(jobs: readonly JobStatus[]): string[] {
  if (jobs.length === 0) return ['no job is declared or has run'];
  const rows = jobs.map((job): string[] => {
    const first = [job.name, scheduleOf(job), nextOf(job)];
    const [run] = job.runs;
    if (run === undefined) return job.lastRunMs === 0 ? first : [...first, timeOf(job.lastRunMs), 'not recorded'];
    const error = run.error?.slice(0, LISTED_ERROR_LENGTH_MAX) ?? '';
    return [...first, timeOf(run.dueAtMs), run.state, run.process, durationOf(run), error];
  });
  const heading = ['job', 'schedule', 'next', 'last', 'state', 'process', 'took', 'error'];
  const overdue = jobs.flatMap(({ name, problems = [] }) =>
    problems.filter(({ kind }) => kind !== 'failed').map(({ text }) => printable(`${name}: ${text}`)),
  );
  return [...tableOf([heading, ...rows.map((row) => row.map(printable))]), ...overdue];
}

function noteOf({ error, missedSinceMs, requestedBy, stoppedBy }: ListedRun): string {
  const notes = [
    requestedBy === undefined ? undefined : `asked for by ${requestedBy}`,
    missedSinceMs === undefined ? undefined : `missed the firings since ${timeOf(missedSinceMs)}`,
    error ?? (stoppedBy === undefined ? undefined : `stopped by ${stoppedBy}`),
  ];
  return notes.filter((note) => note !== undefined).join('; ');
}

export function jobLines(job: JobStatus): string[] {
  const { missedSinceMs, pause, problems = [], runs } = job;
  const facts = [
    ['schedule', scheduleOf(job)],
    ['next', nextOf(job)],
    ['paused by', pause?.author ?? ''],
    ['missed', missedSinceMs === undefined ? '' : `the firings since ${timeOf(missedSinceMs)}`],
    ...problems.filter(({ kind }) => kind !== 'failed').map(({ text }) => ['problem', text]),
  ].filter(([, value]) => value !== '');
  const rows = runs.map((run) => [
    ...[timeOf(run.dueAtMs), run.state, run.process, run.host ?? ''],
    ...[String(run.attempt), durationOf(run), noteOf(run)],
  ]);
  const heading = ['due', 'state', 'process', 'host', 'attempt', 'took', 'note'];
  const stack = runs[0]?.stack?.split('\n') ?? [];
  return [
    ...facts.map(([name, value]) => printable(`${name}: ${value}`)),
    '',
    ...(runs.length === 0 ? ['no run is recorded'] : tableOf([heading, ...rows.map((row) => row.map(printable))])),
    ...(stack.length === 0 ? [] : ['', ...stack.map(printable)]),
  ];
}
