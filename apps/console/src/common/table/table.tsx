import { Text, TextInput } from '@mantine/core';
import { mdiMagnify } from '@mdi/js';
import { useWindowVirtualizer } from '@tanstack/react-virtual';
import { type KeyboardEvent, memo, type ReactNode, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import { Icon } from '../ui/icon.js';
import { useUrlState } from '../ui/use-url-state.js';
import classes from './table.module.css';

/** A column of a table. */
export interface Column<Row> {
  /** Names the column in the URL. */
  readonly name: string;
  readonly title: string;
  readonly cell: (row: Row) => ReactNode;
  /** Without it, the table cannot be sorted by this column. */
  readonly sortBy?: (row: Row) => SortValue;
  /** As CSS has it; columns without one share the rest. */
  readonly width?: number | string;
  readonly align?: 'right';
  /** Hidden on a phone. */
  readonly isExtra?: boolean;
  /** The column is left out while no row has anything for it. */
  readonly isIn?: (row: Row) => boolean;
}

/** A table of any number of rows. */
export interface TableProps<Row> {
  /** Names the table for screen readers. */
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly keyOf: (row: Row) => string;
  /** What the search looks at; without it, there is no search. */
  readonly textOf?: (row: Row) => string;
  /** The name of a column, with a minus before it for the other direction. */
  readonly sorting?: string;
  /** Beside the search. */
  readonly filters?: ReactNode;
  /** How many rows there are, while only the first of them have been loaded. */
  readonly total?: number;
  /** Called when the last row comes near: the moment to load more. */
  readonly onEnd?: () => void;
}

/** All rows have this height (table.module.css), so that none has to be measured while the table scrolls. */
const ROW_PX = 42;

/**
 * Rows with search and sorting, which are part of the URL. Only rows that are seen are in the page, so 10,000 of them scroll smoothly.
 * The arrow keys go from row to row.
 */
export function Table<Row>(props: TableProps<Row>): React.JSX.Element {
  const { filters, label, rows, sorting: initial = '', textOf, total = rows.length } = props;
  const columns = useMemo(
    () => props.columns.filter(({ isIn }) => isIn === undefined || rows.some(isIn)),
    [props.columns, rows],
  );
  const [search, setSearch] = useUrlState('search');
  const [sorting, setSorting] = useUrlState('sort', initial);
  const { column, isDescending } = readSorting(sorting);
  const shown = useMemo(() => {
    const found = textOf === undefined ? rows : searchRows(rows, search, textOf);
    const sortBy = columns.find(({ name }) => name === column)?.sortBy;
    return sortBy === undefined ? found : sortRows(found, sortBy, isDescending);
  }, [rows, search, textOf, columns, column, isDescending]);
  return (
    <div>
      <div className={classes['tools']}>
        {textOf !== undefined && (
          <TextInput
            aria-label={`Search ${label.toLowerCase()}`}
            placeholder="Search"
            leftSection={<Icon path={mdiMagnify} />}
            value={search}
            onChange={(event) => setSearch(event.currentTarget.value)}
            w={260}
          />
        )}
        {filters}
        <Text size="sm" c="dimmed" ml="auto" aria-live="polite">
          {shown.length === total
            ? total.toLocaleString('en')
            : `${shown.length.toLocaleString('en')} of ${total.toLocaleString('en')}`}
        </Text>
      </div>
      <table className={classes['table']} aria-label={label} aria-rowcount={shown.length}>
        <colgroup>
          {columns.map(({ name, width, isExtra }) => (
            <col key={name} style={{ width }} data-extra={isExtra} />
          ))}
        </colgroup>
        <thead>
          <tr>
            {columns.map(({ name, title, sortBy, align, isExtra }) => (
              <th
                key={name}
                scope="col"
                data-align={align}
                data-extra={isExtra}
                aria-sort={name !== column ? undefined : isDescending ? 'descending' : 'ascending'}
              >
                {sortBy === undefined ? (
                  title
                ) : (
                  <button type="button" onClick={() => setSorting(nextSorting(sorting, name))}>
                    {title}
                  </button>
                )}
              </th>
            ))}
          </tr>
        </thead>
        <Rows {...props} columns={columns} rows={shown} />
      </table>
    </div>
  );
}

function Rows<Row>({ rows, columns, keyOf, onEnd }: TableProps<Row>): React.JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const [scrollMargin, setScrollMargin] = useState(0);
  useLayoutEffect(() => {
    const measure = (): void => {
      if (body.current !== null) setScrollMargin(Math.round(body.current.getBoundingClientRect().top + window.scrollY));
    };
    measure();
    // Cards above the table grow when their data arrives.
    const observer = new ResizeObserver(measure);
    observer.observe(document.body);
    return () => observer.disconnect();
  }, []);
  const virtualizer = useWindowVirtualizer({
    count: rows.length,
    estimateSize: () => ROW_PX,
    overscan: 12,
    scrollMargin,
  });
  const items = virtualizer.getVirtualItems();
  const isAtEnd = (items.at(-1)?.index ?? 0) >= rows.length - 1;
  useEffect(() => {
    if (isAtEnd) onEnd?.();
  }, [isAtEnd, onEnd, rows.length]);
  const abovePx = (items[0]?.start ?? scrollMargin) - scrollMargin;
  const belowPx = virtualizer.getTotalSize() - ((items.at(-1)?.end ?? scrollMargin) - scrollMargin);
  return (
    <tbody ref={body} onKeyDown={goToNeighbour}>
      {abovePx > 0 && <tr aria-hidden style={{ height: abovePx }} />}
      {items.map(({ index }) => {
        const row = rows[index];
        if (row === undefined) return null;
        return <TableRow key={keyOf(row)} row={row} index={index} columns={columns} />;
      })}
      {belowPx > 0 && <tr aria-hidden style={{ height: belowPx }} />}
    </tbody>
  );
}

interface TableRowProps<Row> {
  readonly row: Row;
  readonly index: number;
  readonly columns: readonly Column<Row>[];
}

/** Made again only when the row changes: while a table scrolls, most of its rows stay. */
const TableRow = memo(function TableRow<Row>({ row, index, columns }: TableRowProps<Row>) {
  return (
    <tr aria-rowindex={index + 1}>
      {columns.map(({ name, cell, align, isExtra }) => (
        <td key={name} data-align={align} data-extra={isExtra}>
          {cell(row)}
        </td>
      ))}
    </tr>
  );
}) as <Row>(props: TableRowProps<Row>) => React.JSX.Element;

/** Moves the focus to the same control of the next or the previous row, which is in the page even when it is not seen. */
function goToNeighbour(event: KeyboardEvent): void {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  const focused = event.target as HTMLElement;
  const row = focused.closest('tr');
  const neighbour = event.key === 'ArrowDown' ? row?.nextElementSibling : row?.previousElementSibling;
  const control = neighbour?.querySelector<HTMLElement>('a, button');
  if (control == null || focused.matches('input, textarea, [role=combobox]')) return;
  event.preventDefault();
  control.focus();
}

// Which rows a table shows, and in which order.

/** A value that rows are sorted by. */
type SortValue = number | string | undefined;

/** The order of a table: a column and a direction. In the URL it is the name of the column, with a minus before it for the other direction. */
interface Sorting {
  readonly column: string;
  readonly isDescending: boolean;
}

function readSorting(text: string): Sorting {
  const isDescending = text.startsWith('-');
  return { column: isDescending ? text.slice(1) : text, isDescending };
}

/** What a click on the head of a column leads to. */
function nextSorting(text: string, column: string): string {
  return text === column ? `-${column}` : column;
}

const collator = new Intl.Collator('en', { numeric: true });

/** Sorted by a value; rows without one come last. Equal rows keep their order. */
function sortRows<Row>(rows: readonly Row[], valueOf: (row: Row) => SortValue, isDescending: boolean): Row[] {
  const direction = isDescending ? -1 : 1;
  return rows
    .map((row) => ({ row, value: valueOf(row) }))
    .sort(({ value: a }, { value: b }) => {
      if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
      const order = typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b));
      return order * direction;
    })
    .map(({ row }) => row);
}

/** The rows whose text has every word of the search, in any case. */
export function searchRows<Row>(rows: readonly Row[], search: string, textOf: (row: Row) => string): readonly Row[] {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return rows;
  return rows.filter((row) => {
    const text = textOf(row).toLowerCase();
    return words.every((word) => text.includes(word));
  });
}
