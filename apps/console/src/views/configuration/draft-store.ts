import { useCallback, useSyncExternalStore } from 'react';
import { useIdentity } from '../../common/access/identity.js';
import { nameOf, type Scope } from './scope.js';

/** The unreleased changes of one kind in one scope. */
export interface DraftList<Entry> {
  readonly entries: ReadonlyMap<string, Entry>;
  /** Whether a reload would lose an entry, because it has a secret or does not fit into the browser's storage. */
  readonly isVolatile: boolean;
}

export type DraftChange<Entry> = (edit: (entries: Map<string, Entry>) => void) => void;

const lists = new Map<string, DraftList<unknown>>();
const listeners = new Set<() => void>();

addEventListener('beforeunload', (event) => {
  if ([...lists.values()].some(({ isVolatile }) => isVolatile)) event.preventDefault();
});

const subscribe = (listener: () => void): (() => void) => {
  listeners.add(listener);
  return () => listeners.delete(listener);
};

function load<Entry>(key: string): DraftList<Entry> {
  if (!lists.has(key))
    lists.set(key, {
      entries: new Map(JSON.parse(sessionStorage.getItem(key) ?? '[]') as [string, Entry][]),
      isVolatile: false,
    });
  return lists.get(key) as DraftList<Entry>;
}

function save<Entry>(key: string, entries: ReadonlyMap<string, Entry>, hasSecret: (entry: Entry) => boolean): void {
  const storable = [...entries].filter(([, entry]) => !hasSecret(entry));
  let isVolatile = storable.length < entries.size;
  sessionStorage.removeItem(key);
  try {
    if (storable.length > 0) sessionStorage.setItem(key, JSON.stringify(storable));
  } catch {
    isVolatile = true;
  }
  lists.set(key, { entries, isVolatile });
  for (const listener of listeners) listener();
}

/** Keeps a draft for its user as long as the browser's tab is open. Browsers write that storage to disk, so secrets stay in memory. */
export function useDraftList<Entry>(
  kind: string,
  scope: Scope,
  hasSecret: (entry: Entry) => boolean,
): [DraftList<Entry>, DraftChange<Entry>] {
  const key = `corral.draft ${JSON.stringify([document.baseURI, useIdentity().name, nameOf(scope), kind])}`;
  const list = useSyncExternalStore(subscribe, () => load<Entry>(key));
  const change: DraftChange<Entry> = useCallback(
    (edit) => {
      const entries = new Map(load<Entry>(key).entries);
      edit(entries);
      save(key, entries, hasSecret);
    },
    [hasSecret, key],
  );
  return [list, change];
}
