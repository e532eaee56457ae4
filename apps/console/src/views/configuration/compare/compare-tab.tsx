import { Group, Select, Skeleton, Stack, Text, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useAnswer } from '../../common/api/use-answer.js';
import { type Column, Table } from '../../common/table/table.js';
import { Empty } from '../../common/ui/empty.js';
import { ProblemNotice } from '../../common/ui/problem-notice.js';
import { useUrlState } from '../../common/ui/use-url-state.js';
import type { Effective } from './effective-tab.js';
import { type Difference, differencesOf, MASK } from './leaves.js';
import { apiOf, type Scope } from './scope.js';
import { useApplications } from './use-applications.js';

const TYPING_MS = 400;

/** How the effective values of the application differ from those in another namespace. */
export function CompareTab({
  scope,
  revision,
}: {
  readonly scope: Scope;
  readonly revision: string | undefined;
}): React.JSX.Element {
  const { data } = useApplications();
  const others = (data?.applications ?? [])
    .filter(({ application, namespace }) => application === scope.application && namespace !== scope.namespace)
    .map(({ namespace }) => namespace);
  const [chosen, choose] = useUrlState('with');
  const [typed, setProfiles] = useUrlState('profiles');
  const [profiles] = useDebouncedValue(typed.replaceAll(' ', ''), TYPING_MS);
  const other = others.includes(chosen) ? chosen : others[0];
  const query = new URLSearchParams({ secrets: 'masked', ...(profiles !== '' && { profiles }) });
  const left = useAnswer<Effective>(`${apiOf(scope)}/effective?${query}`, { after: revision });
  const right = useAnswer<Effective>(other && `${apiOf({ ...scope, namespace: other })}/effective?${query}`);
  if (data === undefined) return <Skeleton h={200} />;
  if (other === undefined) return <Empty title="No other namespace has this application" />;
  const differences = left.data && right.data && differencesOf(left.data.values, right.data.values);
  const columns: readonly Column<Difference>[] = [
    { name: 'path', title: 'Path', sortBy: ({ path }) => path, cell: ({ path }) => path },
    { name: 'left', title: scope.namespace, cell: (each) => <Value json={each.left} /> },
    { name: 'right', title: other, cell: (each) => <Value json={each.right} /> },
  ];
  return (
    <Stack gap="sm">
      <Group>
        <Select
          label="Compare with"
          data={others}
          value={other}
          onChange={(next) => choose(next ?? '')}
          allowDeselect={false}
        />
        <TextInput
          label="Profiles"
          placeholder="eu, canary"
          value={typed}
          onChange={(event) => setProfiles(event.currentTarget.value)}
        />
      </Group>
      <ProblemNotice problem={left.problem ?? right.problem} />
      {differences?.length === 0 && <Text c="dimmed">The values are the same.</Text>}
      {differences !== undefined && differences.length > 0 && (
        <Table
          label="Differences"
          rows={differences}
          columns={columns}
          keyOf={({ path }) => path}
          textOf={({ path }) => path}
          sorting="path"
        />
      )}
    </Stack>
  );
}

function Value({ json }: { readonly json: string | undefined }): React.JSX.Element {
  if (json !== undefined && json !== JSON.stringify(MASK)) return <span title={json}>{json}</span>;
  return (
    <Text span inherit c="dimmed" fs="italic">
      {json === undefined ? 'not set' : 'secret, not compared'}
    </Text>
  );
}
