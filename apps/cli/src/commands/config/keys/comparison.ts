/** Compares two scopes, each of which may lie in a context of its own. The target decides what differs and what is held back. */
import type { ConfigApi } from '@corral/api';
import type { KeyComparison, KeyDifference, KeyTable } from '@corral/live-config';
import { checkScope } from '@corral/live-config/internal';
import { portableKeyOf } from '@corral/serving/rules';
import { UsageError } from '../../../command.js';
import { chooseContext } from '../../../contexts/choose-context.js';
import { tableOf } from '../../../print-lines.js';
import { printWarnings } from '../document-options.js';
import { requireReleases, type StoreOptions, withStore } from '../with-store.js';

const CELL_LENGTH_MAX = 60;
const CONNECTION_FLAGS = ['url', 'server', 'tokenFile', 'authFile', 'caFile', 'certFile', 'keyFile'] as const;

export const HELD_BACK: Readonly<Record<NonNullable<KeyDifference['heldBack']>, string>> = {
  environment: 'belongs to its environment',
  inherited: 'comes from the defaults',
  removal: 'only in the target',
  secret: 'secret, not compared',
};

/** A scope with the options that reach it. */
export interface Side<Options extends StoreOptions = StoreOptions> {
  readonly scope: string;
  readonly options: Options;
}

/** Reads `CONTEXT:SCOPE` or `SCOPE`. The connection flags apply only to a scope without a context. @throws UsageError */
export function sidesOf<Options extends StoreOptions>(texts: readonly string[], given: Options): Side<Options>[] {
  if (texts.every((text) => text.includes(':')) && CONNECTION_FLAGS.some((flag) => given[flag] !== undefined))
    throw new UsageError('each scope names its context, so leave out the flags for an address and credentials');
  const cleared = Object.fromEntries(CONNECTION_FLAGS.map((flag) => [flag, undefined]));
  return texts.map((text) => {
    const colon = text.indexOf(':');
    const options = colon < 0 ? given : { ...given, ...cleared, context: text.slice(0, colon) };
    return { scope: text.slice(colon + 1), options: { ...options, chosenContext: chooseContext(options) } };
  });
}

export const labelOf = ({ options: { chosenContext }, scope }: Side): string =>
  chosenContext === undefined ? scope : `${chosenContext.name}:${scope}`;

export function readKeys({ options, scope }: Side, profiles: readonly string[] | undefined): Promise<KeyTable> {
  return withStore(options, async (store) => {
    const table = await store.keys({ ...checkScope(scope), profiles });
    if (table.keys.length === 0 && table.declared === undefined) await requireReleases(store, scope);
    const others = table.profiles.filter((profile) => profiles?.includes(profile) !== true);
    if (profiles === undefined && others.length > 0)
      console.error(`corral: ${scope} also has values for ${others.join(', ')}; --profiles includes them`);
    printWarnings([
      ...(table.release === 0 && table.keys.length > 0
        ? [`${scope} has no release, so these are only the defaults of its namespace`]
        : []),
      ...(table.rollingOut === undefined
        ? []
        : [`release ${table.rollingOut} of ${scope} is still being rolled out, so its values are left out`]),
      ...table.otherDocuments.map((id) => `the document ${id} of ${scope} has no readable keys, and is left out`),
    ]);
    return table;
  });
}

export async function compareSides(
  from: Side,
  to: Side,
  profiles: readonly string[] | undefined,
): Promise<KeyComparison & { readonly source: KeyTable }> {
  const source = await readKeys(from, profiles);
  const comparison = await withStore(to.options, (store) => compareWith(store, to, source, profiles));
  if (comparison.release === 0) printWarnings([`${labelOf(to)} has no release yet`]);
  return { ...comparison, source };
}

export async function compareWith(
  store: ConfigApi,
  { scope }: Side,
  { keys }: KeyTable,
  profiles: readonly string[] | undefined,
): Promise<KeyComparison> {
  return store.compareKeys({ ...checkScope(scope), profiles, source: keys.map(portableKeyOf) });
}

/** Shortens a long value. With `other`, it keeps the part in which the two begin to differ. */
export function cellOf(text: string | undefined, other = ''): string {
  if (text === undefined || text.length <= CELL_LENGTH_MAX) return text ?? '(not set)';
  let same = 0;
  while (same < text.length && text[same] === other[same]) same += 1;
  const start = Math.max(0, same - CELL_LENGTH_MAX / 2);
  const end = start + CELL_LENGTH_MAX;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}

export function differenceLines(from: Side, to: Side, differences: readonly KeyDifference[]): string[] {
  if (differences.length === 0) return ['the values are the same'];
  return tableOf([
    ['key', labelOf(from), labelOf(to), 'note'],
    ...differences.map(({ heldBack, isNestedDifferently, name, source, target }) => [
      name,
      cellOf(source, target),
      cellOf(target, source),
      [heldBack && HELD_BACK[heldBack], isNestedDifferently && 'nested differently'].filter(Boolean).join(', '),
    ]),
  ]);
}
