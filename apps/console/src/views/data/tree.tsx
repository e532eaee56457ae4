import { Loader, Text } from '@mantine/core';
import { mdiChevronDown, mdiChevronRight } from '@mdi/js';
import { type KeyboardEvent, useEffect, useState } from 'react';
import type { ChildView } from '../../common/api/types.js';
import { useAnswer } from '../../common/api/use-answer.js';
import { Icon } from '../../common/ui/icon.js';
import { childPath, lineage, nameOf } from './paths.js';
import classes from './tree.module.css';

const REFRESH_MS = 10_000;
/** More are better looked through in their list, which has a search. */
const SHOWN_MAX = 100;

interface TreeProps {
  readonly selected: string;
  readonly onSelect: (path: string) => void;
}

/** The tree of znodes. Children are asked for when their parent is opened. */
export function Tree({ selected, onSelect }: TreeProps): React.JSX.Element {
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set(lineage(selected)));
  useEffect(() => setOpen((before) => new Set([...before, ...lineage(selected).slice(0, -1)])), [selected]);
  const toggle = (path: string, isOpen: boolean): void =>
    setOpen((before) => new Set(isOpen ? [...before, path] : [...before].filter((each) => each !== path)));
  const root: ChildView = { name: '/', childCount: 1, sizeBytes: 0, isEphemeral: false };
  return (
    <ul role="tree" aria-label="Znodes" className={classes['tree']} onKeyDown={moveFocus}>
      <Branch path="/" child={root} level={1} {...{ open, toggle, selected, onSelect }} />
    </ul>
  );
}

interface BranchProps extends TreeProps {
  readonly path: string;
  readonly child: ChildView;
  readonly level: number;
  readonly open: ReadonlySet<string>;
  readonly toggle: (path: string, isOpen: boolean) => void;
}

function Branch(props: BranchProps): React.JSX.Element {
  const { child, level, onSelect, open, path, selected, toggle } = props;
  const hasChildren = child.childCount > 0;
  const isOpen = hasChildren && open.has(path);
  return (
    <li role="none">
      <div
        role="treeitem"
        aria-level={level}
        aria-selected={path === selected}
        aria-expanded={hasChildren ? isOpen : undefined}
        tabIndex={path === selected ? 0 : -1}
        className={classes['item']}
        style={{ paddingLeft: 14 * (level - 1) }}
        onClick={() => onSelect(path)}
        onKeyDown={(event) => {
          if (event.key === 'Enter' || event.key === ' ') onSelect(path);
          else if (event.key === 'ArrowRight' && hasChildren) toggle(path, true);
          else if (event.key === 'ArrowLeft') toggle(path, false);
          else return;
          event.preventDefault();
          event.stopPropagation();
        }}
      >
        <span
          className={classes['toggle']}
          aria-hidden
          onClick={(event) => {
            event.stopPropagation();
            if (hasChildren) toggle(path, !isOpen);
          }}
        >
          {hasChildren && <Icon path={isOpen ? mdiChevronDown : mdiChevronRight} size={16} />}
        </span>
        <span className={classes['name']} data-ephemeral={child.isEphemeral} title={path}>
          {nameOf(path)}
        </span>
        {hasChildren && path !== '/' && <span className={classes['count']}>{child.childCount}</span>}
      </div>
      {isOpen && <Children {...props} />}
    </li>
  );
}

function Children(props: BranchProps): React.JSX.Element {
  const { level, onSelect, path } = props;
  const { data, problem } = useAnswer('/v1/znodes/children', {
query: { path, limit: SHOWN_MAX },
    refreshMs: REFRESH_MS,
  });
  const indent = { paddingLeft: 14 * level + 20 };
  if (data === undefined) {
    return <div style={indent}>{problem === undefined ? <Loader size={14} /> : <Text size="xs">{problem.message}</Text>}</div>;
  }
  const hidden = data.total - data.children.length;
  return (
    <ul role="group" className={classes['tree']}>
      {data.children.map((child) => (
        <Branch key={child.name} {...props} child={child} path={childPath(path, child.name)} level={level + 1} />
      ))}
      {hidden > 0 && (
        <li role="none" style={indent}>
          <button type="button" className={classes['more']} onClick={() => onSelect(path)}>
            {hidden.toLocaleString('en')} more
          </button>
        </li>
      )}
    </ul>
  );
}

/** Up and down go through the items that are shown. */
function moveFocus(event: KeyboardEvent): void {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  const items = [...event.currentTarget.querySelectorAll<HTMLElement>('[role=treeitem]')];
  const next = items.indexOf(event.target as HTMLElement) + (event.key === 'ArrowDown' ? 1 : -1);
  items[next]?.focus();
  event.preventDefault();
}
