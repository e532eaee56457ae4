import { propertiesText } from '@corral/live-config/internal';
import { CommandFailedError } from '../command.js';
import { formatOf } from './format-of.js';
import { applicationOf, type SourceFile, stemOf } from './imported-document.js';
import { decodeText } from './read-text-file.js';
import { type Content, contentOf, inLayers, noteOn, type Part, some, type Source } from './source.js';
import { unconditionalYaml } from './spring-documents.js';
import { type Place, placesOf } from './spring-names.js';

/** The values of `spring.cloud.consul.config.format`. */
export const CONSUL_FORMATS = ['key-value', 'yaml', 'properties', 'files'] as const;

export interface ConsulOptions {
  readonly applications?: readonly string[] | undefined;
  readonly prefix?: string | undefined;
  readonly format?: (typeof CONSUL_FORMATS)[number] | undefined;
}

/** One entry of `consul kv export`. */
interface Entry {
  readonly key: string;
  /** In base64. */
  readonly value: string;
}

/** An entry with its key below the prefix. */
interface Keyed extends Entry {
  readonly name: string;
}

/** Where Spring Cloud Consul keeps a whole document. */
const DOCUMENT_KEY = 'data';
const DEFAULT_PREFIX = 'config';

/**
 * The JSON of `consul kv export`, with keys as Spring Cloud Consul has them: `config/web/server/port` is a property of `web`,
 * `config/web,eu/data` or `config/web-eu.yml` a document for its profile `eu`, and `config/application` is what all applications share.
 * @throws CommandFailedError if a file is no export, or its prefix or format is ambiguous
 */
export function fromConsul(files: readonly SourceFile[], options: ConsulOptions = {}): Source {
  const all = files.flatMap(entriesOf).filter(({ key }) => !key.endsWith('/'));
  const prefix = `${(options.prefix ?? prefixOf(all)).replace(/^\/|\/$/gu, '')}/`;
  const entries = all
    .filter(({ key }) => key.startsWith(prefix))
    .map((entry) => ({ ...entry, name: entry.key.slice(prefix.length) }));
  const isFile = ({ name }: Keyed): boolean => !name.includes('/') && ['yaml', 'properties'].includes(formatOf(name));
  const hasContexts = entries.some(({ name }) => name.includes('/'));
  const isFiles = options.format === undefined ? !hasContexts : options.format === 'files';
  const used = new Set<string>();
  const read = ({ key, value }: Entry): string => {
    used.add(key);
    return decodeText(Buffer.from(value, 'base64'), key);
  };
  const parts = isFiles ? filesOf(entries.filter(isFile), read, options) : contextsOf(entries, read, options);
  const ignored = all.map(({ key }) => key).filter((key) => !used.has(key));
  return {
    parts,
    served: inLayers(parts),
    skipped: ignored,
    requiredForm: `keys must have the form ${prefix}APPLICATION/NAME, or ${prefix}APPLICATION.yml with --format files; rename them, or check --prefix and --format`,
    notes: noteOn(`ignored keys that are not configuration below ${prefix}`, ignored),
  };
}

function prefixOf(entries: readonly Entry[]): string {
  const prefixes = [...new Set(entries.flatMap(({ key }) => /^[^/]+(?=\/)/u.exec(key) ?? []))];
  if (prefixes.length <= 1 || prefixes.includes(DEFAULT_PREFIX))
    return prefixes.length === 1 ? prefixes[0]! : DEFAULT_PREFIX;
  throw new CommandFailedError(
    `the export has the prefixes ${some(prefixes)}; name the one that clients read with --prefix`,
  );
}

function filesOf(entries: readonly Keyed[], read: (entry: Entry) => string, { applications }: ConsulOptions): Part[] {
  const places = placesOf(
    entries.map(({ name }) => stemOf(name)).filter((stem) => !stem.includes(',')),
    { applications },
  );
  const rank = ({ name }: Keyed): number =>
    ['.yml', '.yaml', '.properties'].findIndex((ending) => name.endsWith(ending));
  return entries
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((entry) => {
      // The separator of profiles is a comma by default; with files it is often set to a dash.
      const stem = stemOf(entry.name);
      const place = stem.includes(',') ? placeOf(stem) : places.get(stem);
      if (place === undefined) return [];
      const contents = documentsOf(formatOf(entry.name) === 'yaml' ? 'yaml' : 'properties', read(entry), entry.key);
      return contents.map((content) => ({
        ...content,
        application: place.application,
        profiles: [place.profile],
        name: 'main',
      }));
    });
}

function contextsOf(entries: readonly Keyed[], read: (entry: Entry) => string, { format }: ConsulOptions): Part[] {
  const contexts = new Map<string, Map<string, Entry>>();
  for (const entry of entries) {
    const [, context, name] = /^([^/]+)\/(.+)$/su.exec(entry.name) ?? [];
    if (context !== undefined && name !== undefined)
      contexts.set(context, (contexts.get(context) ?? new Map<string, Entry>()).set(name, entry));
  }
  return [...contexts].flatMap(([context, keys]): Part[] => {
    const { application, profile } = placeOf(context);
    const place = { application, profiles: [profile] };
    const data = keys.get(DOCUMENT_KEY);
    if (format === undefined && data !== undefined && keys.size > 1) {
      throw new CommandFailedError(
        `${context} has a document in "data" beside single keys, and a client reads only one kind; name it with --format`,
      );
    }
    if (format === 'key-value' || (format === undefined && data === undefined)) {
      const values = new Map([...keys].map(([key, entry]) => [key.replaceAll('/', '.'), read(entry)]));
      return [{ ...place, name: 'properties', ...contentOf('properties', propertiesText(values), context) }];
    }
    if (data === undefined) return [];
    const text = read(data);
    const contents = documentsOf(
      format === 'yaml' || format === 'properties' ? format : guessFormat(text),
      text,
      data.key,
    );
    return contents.map((content) => ({ ...place, name: 'main', ...content }));
  });
}

function placeOf(context: string): Place {
  const [name = '', profile] = context.split(',');
  return { application: applicationOf(name), profile };
}

const documentsOf = (format: 'properties' | 'yaml', text: string, key: string): Content[] =>
  format === 'yaml' ? unconditionalYaml(text, key) : [contentOf(format, text, key)];

/** By its first value: `a=1` is not a YAML map. */
function guessFormat(text: string): 'properties' | 'yaml' {
  const first = text.split(/[\r\n]+/u).find((line) => !/^\s*(?:[#!]|$)/u.test(line)) ?? '';
  return /^\s*[^\s:]+\s*=/u.test(first) ? 'properties' : 'yaml';
}

function entriesOf({ path, text }: SourceFile): readonly Entry[] {
  try {
    const entries: unknown = JSON.parse(text);
    if (Array.isArray(entries) && entries.every(isEntry)) return entries;
  } catch {
    // Said below.
  }
  throw new CommandFailedError(`${path} is not the output of "consul kv export"`);
}

const isEntry = (entry: unknown): entry is Entry =>
  typeof entry === 'object' &&
  entry !== null &&
  'key' in entry &&
  typeof entry.key === 'string' &&
  'value' in entry &&
  typeof entry.value === 'string';
