import { diffArrays } from 'diff';

/** One line of a difference between two texts. */
export interface LineChange {
  readonly kind: 'same' | 'added' | 'removed';
  readonly text: string;
}

/** The search takes time that grows with the square of this. Beyond it, what differs is shown as replaced whole. */
const EDITS_MAX = 1000;
/** Unchanged lines shown around a change. */
const CONTEXT_LINES = 3;

/** The lines of both texts in one list: a shortest difference, or, for large texts that differ all over, one block against the other. */
export function diffLines(before: string, after: string): LineChange[] {
  const old = linesOf(before);
  const fresh = linesOf(after);
  let head = 0;
  while (head < old.length && head < fresh.length && old[head] === fresh[head]) head += 1;
  let tail = 0;
  while (tail < Math.min(old.length, fresh.length) - head && old.at(-1 - tail) === fresh.at(-1 - tail)) tail += 1;
  return [
    ...tagged('same', old.slice(0, head)),
    ...diffMiddle(old.slice(head, old.length - tail), fresh.slice(head, fresh.length - tail)),
    ...tagged('same', old.slice(old.length - tail)),
  ];
}

function diffMiddle(old: string[], fresh: string[]): LineChange[] {
  const parts = diffArrays(old, fresh, { maxEditLength: EDITS_MAX });
  if (parts === undefined) return [...tagged('removed', old), ...tagged('added', fresh)];
  return parts.flatMap(({ added, removed, value }) => tagged(added ? 'added' : removed ? 'removed' : 'same', value));
}

/** As `diff -u` shows it, without the heading of file names. Empty when nothing differs. */
export function unifiedDiff(before: string, after: string): string {
  const changes = diffLines(before, after);
  const near = changes.map((_, i) =>
    changes.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some(({ kind }) => kind !== 'same'),
  );
  const shown: string[] = [];
  let oldLine = 1;
  let newLine = 1;
  changes.forEach(({ kind, text }, i) => {
    if (near[i] === true) {
      if (near[i - 1] !== true) shown.push(`@@ -${oldLine} +${newLine} @@`);
      shown.push(`${{ same: ' ', added: '+', removed: '-' }[kind]}${text}`);
    }
    if (kind !== 'added') oldLine += 1;
    if (kind !== 'removed') newLine += 1;
  });
  return shown.join('\n');
}

function tagged(kind: LineChange['kind'], lines: readonly string[]): LineChange[] {
  return lines.map((text) => ({ kind, text }));
}

function linesOf(text: string): string[] {
  if (text === '') return [];
  return (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
}
