import { Alert, Loader, ScrollArea, Table, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { call } from '../../common/api/call.js';
import { asProblem } from '../../common/api/problem.js';
import type { GroupChange, LoadChange, Move } from '../../common/api/types.js';
import { useAction } from '../../common/api/use-action.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Form, openForm } from '../../common/ui/form.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { shortenIds } from '../../common/ui/words.js';

const MOVES_MAX = 200;

/** Shows what a change would do, and makes it if a person agrees. */
export function openPlan(group: string, title: string, change: GroupChange): void {
  openForm(title, (close) => <PlanPreview group={group} title={title} change={change} onDone={close} />, 'lg');
}

interface PlanPreviewProps {
  readonly group: string;
  readonly title: string;
  readonly change: GroupChange;
  readonly onDone: () => void;
}

function PlanPreview({ change, group, onDone, title }: PlanPreviewProps): React.JSX.Element {
  const { data, error, refetch } = useQuery({
    queryKey: ['plan', group, change],
    queryFn: ({ signal }) => call('post', '/v1/sharding/{group}/plan', { path: { group }, body: change, signal }),
    gcTime: 0,
    staleTime: 0,
  });
  const status = useAnswer('/v1/sharding/{group}', { path: { group } }).data;
  const isPaused = change.isPaused ?? status?.isPaused;
  const { isRunning, problem, run } = useAction(
    () => call('post', '/v1/sharding/{group}/apply', { path: { group }, body: { ...change, hash: data?.hash } }),
    {
      done: () =>
        `${title}: ${isPaused === true && !('isPaused' in change) ? 'waits until moves are resumed' : 'begun'}`,
      onDone,
      showsProblem: true,
    },
  );
  if (data === undefined) {
    return error === null ? <Loader aria-label="Planning" /> : <ProblemNotice problem={asProblem(error)} />;
  }
  return (
    <Form submit={title} onSubmit={() => run(undefined)} isRunning={isRunning}>
      <Text>
        {data.moves.length === 0
          ? 'No shard moves.'
          : `${count(data.moves)} move, ${isPaused === true ? 'but only once moves are resumed' : 'a few at a time'}.`}
      </Text>
      {data.loads.some(({ after, worker }) => after > 0 && [change['without']].flat().includes(worker)) && (
        <Alert color="yellow" title="The worker keeps its shards">
          No other worker can take them.
        </Alert>
      )}
      {data.shortages.length > 0 && (
        <Alert color="yellow" title={`${data.shortages.length} shards have too few replicas afterwards`}>
          {data.shortages[0]?.reason === 'capacity'
            ? 'The workers have no room for them.'
            : 'There are too few workers.'}
        </Alert>
      )}
      <Loads loads={data.loads} />
      {data.moves.length > 0 && <Moves moves={data.moves} />}
      <ProblemNotice problem={problem} {...(problem?.kind === 'conflict' && { retry: () => void refetch() })} />
    </Form>
  );
}

function count(moves: readonly Move[]): string {
  const shards = new Set(moves.map(({ shard }) => shard)).size;
  return shards === 1 ? 'One shard' : `${shards} shards`;
}

function Loads({ loads }: { readonly loads: readonly LoadChange[] }): React.JSX.Element {
  return (
    <Table verticalSpacing={4}>
      <Table.Thead>
        <Table.Tr>
          <Table.Th>Worker</Table.Th>
          <Table.Th ta="right">Load now</Table.Th>
          <Table.Th ta="right">Afterwards</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {loads.map(({ after, before, worker }) => (
          <Table.Tr key={worker}>
            <Table.Td>{shortenIds(worker)}</Table.Td>
            <Table.Td ta="right">{describeLoad(before)}</Table.Td>
            <Table.Td ta="right" fw={after === before ? 400 : 600}>
              {describeLoad(after)}
            </Table.Td>
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  );
}

const describeLoad = (load: number): string => String(Math.round(load * 10) / 10);

function Moves({ moves }: { readonly moves: readonly Move[] }): React.JSX.Element {
  return (
    <ScrollArea.Autosize mah={260} aria-label="Moves">
      <Table verticalSpacing={4}>
        <Table.Tbody>
          {moves.slice(0, MOVES_MAX).map(({ from, shard, to }) => (
            <Table.Tr key={`${shard} ${from?.worker ?? ''} ${to?.worker ?? ''}`}>
              <Table.Td w={100}>{shard}</Table.Td>
              <Table.Td>
                {from === undefined ? 'new' : shortenIds(from.worker)} →{' '}
                {to === undefined ? 'ends' : shortenIds(to.worker)}
              </Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
      {moves.length > MOVES_MAX && <Text size="sm">and {moves.length - MOVES_MAX} more</Text>}
    </ScrollArea.Autosize>
  );
}
