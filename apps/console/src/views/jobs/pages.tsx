import { Skeleton, Text } from '@mantine/core';
import { Route } from 'wouter';
import { path } from '../../common/api/request.js';
import type { JobList } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Ago } from '../../common/ui/ago.js';
import { Dot } from '../../common/ui/dot.js';
import { RowLink } from '../../common/ui/link.js';
import { Page } from '../../common/ui/page.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { toView } from '../../common/ui/to-view.js';

type Job = JobList['jobs'][number];
type Instance = NonNullable<Job['instances']>[number];
type Row = Partial<Job['runs'][number]> & {
  readonly name: string;
  readonly dueAtMs: number;
  readonly instance: Instance | undefined;
};

const REFRESH_MS = 3_000;
const COLORS = { running: 'blue', interrupted: 'yellow', finished: 'teal', failed: 'red', abandoned: 'red' } as const;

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
    cell: ({ state }) => (state === undefined ? 'not recorded' : <Dot color={COLORS[state]}>{state}</Dot>),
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
    isIn: ({ instance }) => instance?.host !== undefined,
    sortBy: ({ instance }) => instance?.host,
    cell: ({ instance: { host } = {} }) => host && <RowLink to={toView(path`/hosts/${host}`)}>{host}</RowLink>,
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
    title: 'Error',
    width: '25%',
    isExtra: true,
    isIn: ({ error }) => error !== undefined,
    cell: ({ error }) => <span title={error}>{error}</span>,
  },
];
/** The list of jobs gives the room of the attempt to the name, and on a phone that of the process too. */
const JOB_COLUMNS = [
  NAME,
  ...RUN_COLUMNS.filter(({ name }) => name !== 'attempt').map((each) =>
    each.name === 'process' ? { ...each, isExtra: true } : each,
  ),
];

/** All jobs with their last run, or all stored runs of one job. */
function JobsPage({ job }: { readonly job: string | undefined }): React.JSX.Element {
  const { data, problem } = useAnswer('/v1/jobs', { refreshMs: REFRESH_MS });
  const rows = data?.jobs.flatMap(({ instances, lastRunMs, name, runs }): Row[] => {
    const rowOf = (run: Job['runs'][number] | undefined): Row => ({
      name,
      dueAtMs: lastRunMs,
      ...run,
      instance: instances?.find(({ id }) => id === run?.process),
    });
    if (job === undefined) return [rowOf(runs[0])];
    return name === job ? runs.map(rowOf) : [];
  });
  return (
    <Page
      title={job ?? 'Jobs'}
      up={job && 'All jobs'}
      info={job === undefined ? 'The last run of each scheduled job.' : undefined}
    >
      <ProblemNotice problem={problem} />
      {job !== undefined && rows?.[0]?.error !== undefined && (
        <Text style={{ overflowWrap: 'anywhere' }}>Last error: {rows[0].error}</Text>
      )}
      {rows === undefined && problem === undefined && <Skeleton h={200} />}
      {rows?.length === 0 && <Text c="dimmed">No run is recorded. A job appears here when it first fires.</Text>}
      {rows !== undefined && rows.length > 0 && (
        <Table
          label={job === undefined ? 'Jobs' : 'Runs'}
          rows={rows}
          columns={job === undefined ? JOB_COLUMNS : RUN_COLUMNS}
          keyOf={({ dueAtMs, name }) => `${name} ${dueAtMs}`}
          textOf={({ error, instance, name, process, state }) =>
            [name, state, process, instance?.host, error].join(' ')
          }
          sorting={job === undefined ? 'job' : '-due'}
        />
      )}
    </Page>
  );
}

/** `/jobs` and `/jobs/{name}`. The router leaves the colons of a name encoded. */
export default function JobsPages(): React.JSX.Element {
  return <Route path="/:job?">{({ job }) => <JobsPage key={job} job={job?.replaceAll('%3A', ':')} />}</Route>;
}
