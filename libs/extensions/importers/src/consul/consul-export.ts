import { isUint64, type KeyValue, keyValueOf } from '@corral/consul';
import type { SourceFile } from '../files/imported-document.js';
import { some } from '../files/source.js';
import { ImportError } from '../import-error.js';

/** One entry of `consul kv export`. */
export interface ExportedKey {
  readonly key: string;
  readonly flags: string;
  readonly value: KeyValue;
}

export interface KeySelection {
  /** Only the keys below the prefix are imported, and this name takes the place of the prefix. */
  readonly namespace?: string | undefined;
  readonly prefix?: string | undefined;
}

const DEFAULT_PREFIX = 'config';

/** Returns the keys of exports. If several have the same key, the last one counts. @throws ImportError */
export function readExports(files: readonly SourceFile[]): ExportedKey[] {
  return [...new Map(files.flatMap(keysOf).map((entry) => [entry.key, entry])).values()];
}

/** Returns the keys to import, under the names that they get, and the names of the others. @throws ImportError */
export function selectKeys(
  all: readonly ExportedKey[],
  { namespace, prefix: given }: KeySelection,
): { selected: ExportedKey[]; skipped: string[]; prefix: string } {
  const folder = given ?? (namespace === undefined ? undefined : prefixOf(all, namespace));
  const prefix = folder === undefined ? '' : `${folder.replace(/^\/|\/$/gu, '')}/`;
  const renamed = (key: string): string => (namespace === undefined ? key : `${namespace}/${key.slice(prefix.length)}`);
  return {
    selected: all.filter(({ key }) => key.startsWith(prefix)).map((entry) => ({ ...entry, key: renamed(entry.key) })),
    skipped: all.map(({ key }) => key).filter((key) => !key.startsWith(prefix)),
    prefix,
  };
}

function prefixOf(entries: readonly ExportedKey[], namespace: string): string {
  const names = entries.filter(({ key }) => !key.endsWith('/')).flatMap(({ key }) => /^[^/]+(?=\/)/u.exec(key) ?? []);
  const prefixes = [...new Set(names)];
  if (prefixes.length <= 1) return prefixes[0] ?? namespace;
  const found = [DEFAULT_PREFIX, namespace].find((name) => prefixes.includes(name));
  if (found !== undefined) return found;
  throw new ImportError(
    `the export has the prefixes ${some(prefixes)}; name one with --prefix, or omit --namespace to import them all`,
  );
}

function keysOf({ path, text }: SourceFile): ExportedKey[] {
  const failure = (): Error => new ImportError(`${path} is not the output of "consul kv export"`);
  let entries: unknown;
  try {
    // Flags may be too large for a double, so they are read as text.
    entries = JSON.parse(text.replaceAll(/(?<!\\)("flags"\s*:\s*)(\d+)/gu, '$1"$2"'));
  } catch {
    throw failure();
  }
  if (!Array.isArray(entries)) throw failure();
  return entries.map((entry) => {
    const { flags = '0', key, value } = (entry ?? {}) as Record<string, unknown>;
    if (typeof key !== 'string' || key === '' || typeof value !== 'string') throw failure();
    if (typeof flags !== 'string' || !isUint64(flags)) throw failure();
    return { key, flags, value: keyValueOf(Buffer.from(value, 'base64')) };
  });
}
