import { Badge, Table, Text } from '@mantine/core';
import type { RolloutState } from './rollout-buttons.js';
import { type Comparison, RouteTable } from './route-table.js';

const VERDICTS: Record<Comparison['result'], { readonly color: string; readonly text: string }> = {
  fail: { color: 'red', text: 'worse' },
  idle: { color: 'gray', text: 'no traffic' },
  pass: { color: 'teal', text: 'no worse' },
  unknown: { color: 'gray', text: 'undecided' },
};

/** Shows the failed requests of the canaries beside those of their peers, while a gate counts them. */
export function RequestComparison({ rollout }: { readonly rollout: RolloutState }): React.JSX.Element | null {
  const { requests, stage } = rollout;
  if (requests?.stage !== stage || requests.groups.length === 0) return null;
  return (
    <>
      <Table.ScrollContainer minWidth={520}>
        <Table aria-label="Failed requests">
          <Table.Thead>
            <Table.Tr>
              <Table.Th>Group</Table.Th>
              <Table.Th>Canaries failed</Table.Th>
              <Table.Th>Others failed</Table.Th>
              <Table.Th>Verdict</Table.Th>
            </Table.Tr>
          </Table.Thead>
          <Table.Tbody>
            {requests.groups.map(({ before, canaries, group, isUncounted, others, result }) => (
              <Table.Tr key={group}>
                <Table.Td>{group}</Table.Td>
                <Table.Td>
                  <Failures counts={canaries} />
                </Table.Td>
                <Table.Td>
                  <Failures counts={before ?? others} note={before && ' before the release'} />
                </Table.Td>
                <Table.Td>
                  <Badge color={VERDICTS[result].color} variant="light" tt="none">
                    {isUncounted === true ? 'not counted' : VERDICTS[result].text}
                  </Badge>
                </Table.Td>
              </Table.Tr>
            ))}
          </Table.Tbody>
        </Table>
      </Table.ScrollContainer>
      {requests.groups.map((comparison) => (
        <RouteTable key={comparison.group} comparison={comparison} />
      ))}
    </>
  );
}

function Failures({
  counts: { failed, refused = 0, total },
  note,
}: {
  readonly counts: Comparison['canaries'];
  readonly note?: string | undefined;
}): React.JSX.Element {
  return (
    <>
      {total > 0 && `${((100 * failed) / total).toFixed(1)} % `}
      <Text component="span" size="sm" c="dimmed">
        {total === 0 ? 'no requests' : `of ${total.toLocaleString('en')} requests`}
        {note}
        {refused > 0 && `, ${refused.toLocaleString('en')} refused`}
      </Text>
    </>
  );
}
