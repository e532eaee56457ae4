import { Table, Text } from '@mantine/core';
import type { DocumentDiff } from '../../../common/api/types.js';
import { MASK } from '../leaves.js';
import { idOf } from '../scope.js';

const SHOWN_MAX = 500;

const nameOf = (pointer: string): string =>
  pointer.slice(1).replaceAll('/', '.').replaceAll('~1', '/').replaceAll('~0', '~');

const typeOf = (value: unknown): string =>
  typeof value === 'string' ? 'text' : value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value;

export interface ValueChangesProps {
  readonly documents: readonly DocumentDiff[];
  /** The titles of the two sides. */
  readonly titles?: readonly [string, string] | undefined;
}

/** Shows the values that a plan changes in full, and names the type of a value that is new or changes its type. */
export function ValueChanges({
  documents,
  titles = ['Now', 'After the release'],
}: ValueChangesProps): React.JSX.Element {
  const rows = documents.flatMap(({ flags = [], values, ...document }) => {
    const described = new Set(['', ...flags.flatMap(({ paths }) => paths)]);
    return [
      ...flags.map(({ after, before, name }) => ({
        before,
        after,
        path: `/flags/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`,
        isFlag: true,
      })),
      ...values.filter(({ path }) => !described.has(path)).map((change) => ({ ...change, isFlag: false })),
    ].map((row) => ({ ...row, id: idOf(document) }));
  });
  const others = documents.map(idOf).join(', ');
  if (rows.length === 0)
    return <Text size="sm">{others === '' ? 'No value changes.' : `The text of ${others} changes.`}</Text>;
  const cellOf = (value: unknown, other: unknown, color: string, isFlag: boolean): React.JSX.Element =>
    value === undefined ? (
      <Table.Td c="dimmed" fs="italic">
        not set here
      </Table.Td>
    ) : isFlag ? (
      <Table.Td bg={`var(--mantine-color-${color}-light)`}>{value as string}</Table.Td>
    ) : (
      <Table.Td ff="monospace" bg={`var(--mantine-color-${color}-light)`} style={{ whiteSpace: 'pre-wrap' }}>
        {typeof value === 'string' ? value : JSON.stringify(value)}
        {value === MASK && other === MASK && color === 'green' && ' (a new secret)'}
        {(value === '' || (value !== null && (other === undefined || typeOf(value) !== typeOf(other)))) && (
          <Text size="xs" c="dimmed">
            {value === '' ? 'empty text' : typeOf(value)}
          </Text>
        )}
      </Table.Td>
    );
  return (
    <Table aria-label="Changed values" layout="fixed" withTableBorder fz={13} style={{ overflowWrap: 'anywhere' }}>
      {rows.length > SHOWN_MAX && <Table.Caption>and {rows.length - SHOWN_MAX} more</Table.Caption>}
      <Table.Thead>
        <Table.Tr>
          <Table.Th w="40%">Key</Table.Th>
          <Table.Th>{titles[0]}</Table.Th>
          <Table.Th>{titles[1]}</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {rows.slice(0, SHOWN_MAX).map(({ after, before, id, isFlag, path }) => (
          <Table.Tr key={`${id} ${path} ${isFlag}`}>
            <Table.Td>
              <Text inherit ff="monospace">
                {nameOf(path)}
              </Text>
              <Text size="xs" c="dimmed">
                in {id}
              </Text>
            </Table.Td>
            {cellOf(before, after, 'red', isFlag)}
            {cellOf(after, before, 'green', isFlag)}
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  );
}
