import { Alert, Code, Skeleton, Text } from '@mantine/core';
import { Route } from 'wouter';
import { path } from '../../common/api/request.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Dot } from '../../common/ui/dot.js';
import { openForm } from '../../common/ui/form.js';
import { RowButton, RowLink } from '../../common/ui/link.js';
import { nameInPath } from '../../common/ui/name-in-path.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { describeTime } from '../../common/ui/time.js';
import { toView } from '../../common/ui/to-view.js';
import { JobActions } from './job-actions.js';
import { describeRun, describeSchedule, type Job, NextDue, type Run } from './job-words.js';

type Instance = NonNullable<Job['instances']>[number];
type Row = Partial<Run> & {
  readonly job: Job;
  readonly name: string;
  readonly dueAtMs: number;
  readonly instance: Instance | undefined;
};

const REFRESH_MS = 3_000;
const COLORS = {
  waiting: 'yellow',
  running: 'blue',
  interrupted: 'yellow',
  stopped: 'gray',
  finished: 'teal',
  failed: 'red',
  abandoned: 'red',
} as const;

/** A table cuts the error, and a phone has no room for it or for the host. */
function openFailure({ error, host, name, process }: Row): void {
  openForm(`A run of ${name}`, () => (
    <Text style={{ overflowWrap: 'anywhere' }}>
      It ran in {process}
      {host !== undefined && ` on ${host}`}, and ended with: {error}
    </Text>
  ));
}

const NAME: Column<Row> = {
  name: 'job',
  title: 'Job',
  sortBy: ({ name }) => name,
  cell: ({ name }) => (
    <RowLink to={path`/${name}`} isStrong>
      {name}
    </RowLink>
  ),
};

const RUN_COLUMNS: readonly Column<Row>[] = [
  {
    name: 'state',
    title: 'State',
    width: 110,
    sortBy: ({ state = '' }) => state,
    cell: (run) => {
      const { dueAtMs, error, state } = run;
      if (state === undefined) return dueAtMs === 0 ? 'no run yet' : 'not recorded';
      const dot = <Dot color={COLORS[state]}>{state}</Dot>;
      return error === undefined ? dot : <RowButton onClick={() => openFailure(run)}>{dot}</RowButton>;
    },
  },
  {
    name: 'due',
    title: 'Due',
    width: 100,
    sortBy: ({ dueAtMs }) => dueAtMs,
    cell: ({ dueAtMs }) => new Date(dueAtMs).getTime() > 0 && <Ago atMs={dueAtMs} />,
  },
  {
    name: 'process',
    title: 'Process',
    cell: ({ instance, process }) => (
      <span title={process}>
        {instance ? (
          <RowLink to={toView(path`/services/${instance.service}?instance=${instance.id}`)}>{process}</RowLink>
        ) : (
          process
        )}
      </span>
    ),
  },
  {
    name: 'host',
    title: 'Host',
    width: 120,
    isExtra: true,
    isIn: ({ host }) => host !== undefined,
    sortBy: ({ host }) => host,
    cell: ({ host, instance }) =>
      instance?.host === undefined ? host : <RowLink to={toView(path`/hosts/${instance.host}`)}>{host}</RowLink>,
  },
  { name: 'attempt', title: 'Attempt', width: 90, isExtra: true, cell: ({ attempt }) => attempt },
  {
    name: 'took',
    title: 'Took',
    width: 90,
    isExtra: true,
    cell: ({ beganAtMs = 0, endedAtMs }) =>
      endedAtMs !== undefined && `${((endedAtMs - beganAtMs) / 1000).toFixed(1)} s`,
  },
  {
    name: 'error',
    title: 'Note',
    width: '25%',
    isExtra: true,
    isIn: (run) => describeRun(run) !== '',
    cell: (run) => <span title={describeRun(run)}>{describeRun(run)}</span>,
  },
];

const runColumn = (wanted: string): Column<Row> => RUN_COLUMNS.find(({ name }) => name === wanted)!;

/** The list of jobs leaves the details of a run to the job's page. */
const JOB_COLUMNS: readonly Column<Row>[] = [
  NAME,
  { name: 'schedule', title: 'Schedule', isExtra: true, cell: ({ job }) => describeSchedule(job) },
  {
    name: 'next',
    title: 'Next',
    width: 100,
    sortBy: ({ job }) => job.nextDueAtMs ?? Infinity,
    cell: ({ job }) => <NextDue job={job} />,
  },
  { ...runColumn('state'), title: 'Last run' },
  { ...runColumn('due'), isExtra: true },
  {
    ...runColumn('error'),
    title: 'Error',
    isIn: ({ error }) => error !== undefined,
    cell: ({ error }) => <span title={error}>{error}</span>,
  },
];

function rowOf(job: Job, run: Run | undefined): Row {
  const instance = job.instances?.find(({ id }) => id === run?.process);
  return { job, name: job.name, dueAtMs: job.lastRunMs, ...run, instance, host: instance?.host ?? run?.host };
}

/** What an operator must know of a job before its runs. */
function JobNotices({ job: { missedSinceMs, pause, problems = [], runs } }: { readonly job: Job }): React.JSX.Element {
  const [last] = runs;
  const overdue = problems.find(({ kind }) => kind === 'overdue');
  return (
    <>
      {overdue !== undefined && <Alert color="red">This job is {overdue.text}.</Alert>}
      {pause !== undefined && (
        <Alert color="yellow" title="This job is paused">
          Paused by {pause.author} <Ago atMs={pause.sinceMs} />, until{' '}
          {pause.untilMs === undefined ? 'someone resumes it' : describeTime(pause.untilMs)}.
        </Alert>
      )}
      {missedSinceMs !== undefined && <Text>The firings since {describeTime(missedSinceMs)} were missed.</Text>}
      {last?.error !== undefined && <Text style={{ overflowWrap: 'anywhere' }}>Last error: {last.error}</Text>}
      {last?.stack !== undefined && <Code block>{last.stack}</Code>}
    </>
  );
}

/** All jobs with their last run, or all stored runs of one job. */
function JobsPage({ name }: { readonly name: string | undefined }): React.JSX.Element {
  const { data, problem } = useAnswer('/v1/jobs', { refreshMs: REFRESH_MS });
  const job = data?.jobs.find((each) => each.name === name);
  const runRows = data && (job?.runs.map((run) => rowOf(job, run)) ?? []);
  const rows = name === undefined ? data?.jobs.map((each) => rowOf(each, each.runs[0])) : runRows;
  const summary = job && (
    <>
      <Text c="dimmed">{describeSchedule(job)}</Text>
      <NextDue job={job} />
    </>
  );
  return (
    <Page
      title={name ?? 'Jobs'}
      up={name && 'All jobs'}
      info={name === undefined ? 'The schedule and the last run of each job.' : summary}
      actions={job && <JobActions job={job} />}
    >
      <ProblemNotice problem={problem} />
      {job !== undefined && <JobNotices job={job} />}
      {rows === undefined && problem === undefined && <Skeleton h={200} />}
      {rows?.length === 0 && (
        <Text c="dimmed">No run is recorded. {job === undefined && 'A job appears here when its service starts.'}</Text>
      )}
      {rows !== undefined && rows.length > 0 && (
        <Table
          label={name === undefined ? 'Jobs' : 'Runs'}
          rows={rows}
          columns={name === undefined ? JOB_COLUMNS : RUN_COLUMNS}
          keyOf={(row) => `${row.name} ${row.dueAtMs}`}
          textOf={(row) => [row.name, row.state, row.process, row.host, row.error].join(' ')}
          sorting={name === undefined ? 'job' : '-due'}
        />
      )}
    </Page>
  );
}

/** `/jobs` and `/jobs/{name}`. */
export default function JobsPages(): React.JSX.Element {
  return <Route path="/:job?">{({ job }) => <JobsPage key={job} name={job && nameInPath(job)} />}</Route>;
}
