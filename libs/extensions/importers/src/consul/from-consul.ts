import {
  FILE_DOCUMENT,
  guessDataFormat,
  isLooseScope,
  isPropertyName,
  placeOfKey,
  PROPERTIES_DOCUMENT,
} from '@corral/consul';
import { propertiesText } from '@corral/live-config/internal';
import { formatOf } from '../files/format-of.js';
import { applicationOf, stemOf } from '../files/imported-document.js';
import { type Content, contentOf, inLayers, type Part, type Source } from '../files/source.js';
import { unconditionalYaml } from '../files/spring-documents.js';
import { type Place, placesOf } from '../files/spring-names.js';
import { ImportError, readSourceText } from '../import-error.js';
import type { ExportedKey } from './consul-export.js';

/** The values of `spring.cloud.consul.config.format`. */
export const CONSUL_FORMATS = ['key-value', 'yaml', 'properties', 'files'] as const;

export interface ConsulOptions {
  readonly applications?: readonly string[] | undefined;
  readonly format?: (typeof CONSUL_FORMATS)[number] | undefined;
}

/** A part knows the keys that it was made from, so that they can be linked to its document. */
export interface ConsulPart extends Part {
  readonly keys: readonly string[];
}

export interface ConsulSource extends Source {
  readonly parts: readonly ConsulPart[];
}

/** An entry with its name below the namespace. */
interface NamedKey extends ExportedKey {
  readonly name: string;
}

/** Where Spring Cloud Consul keeps a whole document. */
const DOCUMENT_KEY = 'data';

/**
 * Reads the keys of one namespace as Spring Cloud Consul does: `config/web/server/port` is a property of `web`, `config/web,eu/data` or
 * `config/web-eu.yml` is a document for its profile `eu`, and `config/application` is what all applications share. Keys that mean nothing
 * to Spring are left out. @throws ImportError if a document is invalid, or a name or the format is ambiguous
 */
export function fromConsul(keys: readonly ExportedKey[], options: ConsulOptions = {}): ConsulSource {
  const entries = keys
    .filter(({ key }) => isForSpring(key))
    .map((entry) => ({ ...entry, name: entry.key.slice(entry.key.indexOf('/') + 1) }));
  const hasContexts = entries.some(({ name }) => name.includes('/'));
  const isFiles = options.format === undefined ? !hasContexts : options.format === 'files';
  const parts = isFiles
    ? filesOf(
        entries.filter(({ name }) => !name.includes('/')),
        options,
      )
    : contextsOf(entries, options);
  return { parts, served: inLayers(parts), notes: [] };
}

function isForSpring(key: string): boolean {
  const { file, property, scope } = placeOfKey(key);
  return !isLooseScope(scope) && (file ?? property) !== undefined;
}

const textOf = ({ key, value }: ExportedKey): string => readSourceText(key, () => Buffer.from(value));

function filesOf(entries: readonly NamedKey[], { applications }: ConsulOptions): ConsulPart[] {
  const places = placesOf(
    entries.map(({ name }) => stemOf(name)).filter((stem) => !stem.includes(',')),
    { applications },
  );
  const rank = ({ name }: NamedKey): number =>
    ['.yml', '.yaml', '.properties'].findIndex((ending) => name.endsWith(ending));
  return entries
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((entry) => {
      // The separator of profiles is a comma by default; with files it is often set to a dash.
      const stem = stemOf(entry.name);
      const place = stem.includes(',') ? placeOf(stem) : places.get(stem);
      if (place === undefined) return [];
      const contents = documentsOf(formatOf(entry.name) === 'yaml' ? 'yaml' : 'properties', textOf(entry), entry.key);
      return contents.map((content) => ({
        ...content,
        application: place.application,
        profiles: [place.profile],
        name: FILE_DOCUMENT,
        keys: [entry.key],
      }));
    });
}

function contextsOf(entries: readonly NamedKey[], { format }: ConsulOptions): ConsulPart[] {
  const contexts = new Map<string, Map<string, ExportedKey>>();
  for (const entry of entries) {
    const [, context, name] = /^([^/]+)\/(.+)$/su.exec(entry.name) ?? [];
    if (context !== undefined && name !== undefined)
      contexts.set(context, (contexts.get(context) ?? new Map<string, ExportedKey>()).set(name, entry));
  }
  return [...contexts].flatMap(([context, keys]): ConsulPart[] => {
    const { application, profile } = placeOf(context);
    const place = { application, profiles: [profile] };
    const data = keys.get(DOCUMENT_KEY);
    if (format === undefined && data !== undefined && keys.size > 1) {
      throw new ImportError(
        `${context} has a document in "data" beside single keys, and a client reads only one kind; name it with --format`,
      );
    }
    if (format === 'key-value' || (format === undefined && data === undefined))
      return propertiesOf(context, [...keys.values()]).map((content) => ({ ...place, ...content }));
    if (data === undefined) return [];
    const text = textOf(data);
    const contents = documentsOf(
      format === 'yaml' || format === 'properties' ? format : guessDataFormat(text),
      text,
      data.key,
    );
    return contents.map((content) => ({ ...place, name: FILE_DOCUMENT, keys: [data.key], ...content }));
  });
}

/** If two keys stand for one property, as `log.level` and `log/level` do, the later one gets it. A binary value gets none. */
function propertiesOf(context: string, entries: readonly ExportedKey[]): Omit<ConsulPart, 'profiles'>[] {
  const byName = new Map<string, { key: string; text: string }>();
  for (const entry of entries) {
    const name = placeOfKey(entry.key).property!;
    try {
      if (isPropertyName(name)) byName.set(name, { key: entry.key, text: textOf(entry) });
    } catch (error) {
      if (!(error instanceof ImportError)) throw error;
    }
  }
  if (byName.size === 0) return [];
  const content = propertiesText(new Map([...byName].map(([name, { text }]) => [name, text])));
  const keys = [...byName.values()].map(({ key }) => key);
  return [{ name: PROPERTIES_DOCUMENT, keys, ...contentOf('properties', content, context) }];
}

function placeOf(context: string): Place {
  const [name = '', profile] = context.split(',');
  return { application: applicationOf(name), profile };
}

const documentsOf = (format: 'properties' | 'yaml', text: string, key: string): Content[] =>
  format === 'yaml' ? unconditionalYaml(text, key) : [contentOf(format, text, key)];
