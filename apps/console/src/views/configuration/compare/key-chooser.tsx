import { Button, Text } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { type Column, searchRows, Table } from '../../../common/table/table.js';
import { useUrlState } from '../../../common/ui/use-url-state.js';
import { KeyName } from '../keys/cells.js';
import { ActionBar } from '../publish/action-bar.js';

interface KeyChooserProps<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  /** The columns after the name. */
  readonly columns: readonly Column<Row>[];
  /** Tells whether a key may be chosen together with all others, only by itself, or not at all. */
  readonly choiceOf: (row: Row) => 'alone' | 'any' | 'none';
  readonly isPreselected?: boolean;
  /** Without an action, the keys are only shown. */
  readonly action: ((chosen: readonly Row[]) => ReactNode) | undefined;
}

const nameOf = ({ name }: { readonly name: string }): string => name;

/** A table of keys with a checkbox for each, and what to do with the chosen ones. */
export function KeyChooser<Row extends { readonly name: string }>(props: KeyChooserProps<Row>): React.JSX.Element {
  const { action, choiceOf, isPreselected = false, label, rows } = props;
  const [search] = useUrlState('search');
  const ordinary = searchRows(rows, search, nameOf)
    .filter((row) => choiceOf(row) === 'any')
    .map(nameOf);
  const [names, setNames] = useState<ReadonlySet<string>>(() => new Set(isPreselected ? ordinary : []));
  const toggle = (name: string): void =>
    setNames(new Set(names.has(name) ? [...names].filter((each) => each !== name) : [...names, name]));
  const columns: readonly Column<Row>[] = [
    {
      name: 'chosen',
      title: '',
      width: 42,
      isIn: () => action !== undefined,
      cell: (row) => (
        <input
          type="checkbox"
          aria-label={`Promote ${row.name}`}
          checked={names.has(row.name)}
          disabled={choiceOf(row) === 'none'}
          onChange={() => toggle(row.name)}
          style={{ display: 'block', width: 17, height: 17, margin: 0 }}
        />
      ),
    },
    { name: 'key', title: 'Key', sortBy: nameOf, cell: ({ name }) => <KeyName name={name} /> },
    ...props.columns,
  ];
  const chosen = rows.filter(({ name }) => names.has(name));
  const selectAll = action && (
    <Button variant="default" onClick={() => setNames(new Set(chosen.length === 0 ? ordinary : []))}>
      {chosen.length === 0 ? 'Select all ordinary keys' : 'Select none'}
    </Button>
  );
  return (
    <>
      <Table label={label} rows={rows} columns={columns} keyOf={nameOf} textOf={nameOf} filters={selectAll} />
      {action && (
        <ActionBar label="Promotion">
          {action(chosen)}
          <Text size="sm" c="dimmed">
            {chosen.length === 0 ? 'Tick the keys to promote.' : 'You see the plan before anything is released.'}
          </Text>
        </ActionBar>
      )}
    </>
  );
}
