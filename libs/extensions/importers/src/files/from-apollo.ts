import { differingNames, jsonIn, propertiesText } from '@corral/live-config/internal';
import { ImportError } from '../import-error.js';
import { mergedValues } from './effective-values.js';
import { formatOf } from './format-of.js';
import { type SourceFile, stemOf } from './imported-document.js';
import { type Content, contentOf, noteOn, type Part, some, type Source } from './source.js';
import { unconditionalYaml } from './spring-documents.js';

/** `<owner>/<app id>/<environment>/<app id>+<cluster>+<namespace>.<format>`; a portal on Windows writes backslashes. */
const FILE = /(?:^|[/\\])([^/\\]+)[/\\]([^/\\+]+)\+([^/\\+]+)\+([^/\\+]+)$/u;
const DEFAULT_CLUSTER = 'default';

export interface ApolloOptions {
  readonly env?: string | undefined;
  /** Import only what clients of this cluster get. By default, clusters become profiles. */
  readonly cluster?: string | undefined;
  /** As in `apollo.bootstrap.namespaces`: the first one wins. */
  readonly order?: readonly string[] | undefined;
}

interface Item {
  readonly key: string;
  readonly value?: string;
  readonly comment?: string | null;
}

/** A namespace of one application in one cluster. */
interface Entry {
  readonly application: string;
  readonly cluster: string;
  /** As clients name it: without `.properties`, and with any other ending. */
  readonly namespace: string;
  readonly parts: readonly Part[];
}

/**
 * The unpacked export of Apollo's portal, for one environment. Apollo's namespaces become documents. A cluster's namespace replaces that of
 * the default cluster as a whole, and an associated public namespace overrides the one of its owner key by key.
 * @throws ImportError if the environment or the order of namespaces is ambiguous
 */
export function fromApollo(
  files: readonly SourceFile[],
  { env, cluster: only, order = [] }: ApolloOptions = {},
): Source {
  const owners = publicOwners(files);
  const entries = withCommonNames(entriesOf(files, env), owners);
  const clusters = [...new Set(entries.map(({ cluster }) => cluster))];
  if (only !== undefined && !clusters.includes(only))
    throw new ImportError(`there is no cluster ${only}; the export has ${some(clusters)}`);
  const released = (application: string, namespace: string, cluster: string): readonly Part[] =>
    [cluster, DEFAULT_CLUSTER]
      .map((name) =>
        entries.find(
          (entry) => entry.application === application && entry.namespace === namespace && entry.cluster === name,
        ),
      )
      .find((entry) => entry !== undefined && entry.parts.length > 0)?.parts ?? [];
  const namespacesOf = (application: string, cluster: string): [string, readonly Part[]][] =>
    [...new Set(entries.filter((entry) => entry.application === application).map(({ namespace }) => namespace))]
      .sort((a, b) => order.toReversed().indexOf(a) - order.toReversed().indexOf(b))
      .map((namespace) => {
        const owner = owners.get(namespace) ?? application;
        if (!entries.some((entry) => entry.application === owner)) {
          throw new ImportError(
            `${application} inherits the public namespace ${namespace} from ${owner}, which is not in the export`,
          );
        }
        return [namespace, [...new Set([owner, application])].flatMap((each) => released(each, namespace, cluster))];
      });
  const base = only ?? DEFAULT_CLUSTER;
  const applications = [...new Set(entries.map(({ application }) => application))];
  const parts = applications.flatMap((application) => {
    const inBase = new Map(namespacesOf(application, base));
    return [base, ...(only === undefined ? clusters.filter((cluster) => cluster !== base) : [])].flatMap((cluster) => {
      const namespaces = namespacesOf(application, cluster);
      checkOrder(application, namespaces, order);
      return namespaces
        .filter(
          ([namespace, own]) => cluster === base || own.some((part) => inBase.get(namespace)?.includes(part) !== true),
        )
        .flatMap(([, own]) =>
          own.map((part) => ({ ...part, application, profiles: [cluster === base ? undefined : cluster] })),
        );
    });
  });
  const texts = entries.filter((entry) => entry.parts[0]?.format === 'text');
  return {
    parts,
    served: (application, [cluster = base]) =>
      application === undefined ? [] : namespacesOf(application, cluster).flatMap(([, own]) => own),
    remedy:
      'A cluster of Apollo replaces a whole namespace, which a profile cannot always do. Import each cluster by itself with --cluster.',
    notes: noteOn(
      'imported as plain text, without values',
      texts.map(({ application, namespace }) => `${application}/${namespace}`),
    ),
  };
}

function entriesOf(files: readonly SourceFile[], environment: string | undefined): Entry[] {
  const found = files.flatMap((source) => {
    const [, stage, application = '', cluster = '', file] = FILE.exec(source.path) ?? [];
    return stage === undefined || file === undefined ? [] : [{ stage, application, cluster, file, source }];
  });
  const stages = [...new Set(found.map(({ stage }) => stage))].sort();
  const wanted = environment ?? stages[0];
  if (
    (environment === undefined && stages.length > 1) ||
    (wanted !== undefined && stages.length > 0 && !stages.includes(wanted))
  ) {
    throw new ImportError(`say which environment: --env ${stages.join(' or --env ')}`);
  }
  return found
    .filter(({ stage }) => stage === wanted)
    .map(({ application, cluster, file, source }) => ({
      application,
      cluster,
      namespace: file.replace(/\.properties$/u, ''),
      parts: contentsOf(source).map((content) => ({ ...content, name: stemOf(file), profiles: [] })),
    }));
}

/** A namespace is exported as a JSON list of items, whatever its format; older portals wrote its text. None if it is empty. */
function contentsOf({ path, text }: SourceFile): Content[] {
  const format = formatOf(path);
  const items = itemsOf(text);
  if (items?.every(({ key }) => key === '') === true) return [];
  const whole = items === undefined ? text : (items.find(({ key }) => key === 'content')?.value ?? '');
  const content = items !== undefined && format === 'properties' ? items.map(linesOf).join('') : whole;
  if (content.trim() === '') return [];
  return format === 'yaml' ? unconditionalYaml(content, path) : [contentOf(format, content, path)];
}

/** A comment or a blank line is an item without a key. */
function linesOf({ comment, key, value = '' }: Item): string {
  const comments = (comment?.match(/[^\r\n]+/gu) ?? []).map((line) => `${/^[#!]/u.test(line) ? '' : '# '}${line}\n`);
  return comments.join('') + (key === '' ? '' : propertiesText(new Map([[key, value]]))) || '\n';
}

function itemsOf(text: string): Item[] | undefined {
  const items = jsonIn(text);
  const isItem = (item: unknown): boolean => typeof (item as { key?: unknown } | null)?.key === 'string';
  return Array.isArray(items) && items.every(isItem) ? (items as Item[]) : undefined;
}

/** The application that each public namespace belongs to. */
function publicOwners(files: readonly SourceFile[]): Map<string, string> {
  const namespaces = files
    .filter(({ path }) => path.endsWith('.appnamespace.metadata'))
    .map(({ text }) => (jsonIn(text) ?? {}) as { name: string; appId: string; isPublic?: boolean });
  return new Map(namespaces.filter(({ isPublic }) => isPublic === true).map(({ name, appId }) => [name, appId]));
}

/** Names the parts of each public namespace that an application other than its owner is associated with. */
function withCommonNames(entries: readonly Entry[], owners: ReadonlyMap<string, string>): Entry[] {
  return entries.map((entry) => {
    const { application, namespace, parts } = entry;
    const isAssociated = (other: Entry): boolean => other.namespace === namespace && other.application !== application;
    if (owners.get(namespace) !== application || !entries.some(isAssociated)) return entry;
    return { ...entry, parts: parts.map((part) => ({ ...part, commonName: namespace })) };
  });
}

/** Which of two namespaces wins is a setting of each client, and not in the export. */
function checkOrder(
  application: string,
  namespaces: readonly [string, readonly Part[]][],
  order: readonly string[],
): void {
  const unordered = namespaces.filter(([namespace]) => !order.includes(namespace));
  const valuesIn = (list: typeof namespaces) =>
    mergedValues([...list, ...namespaces.filter((each) => !list.includes(each))].flatMap(([, parts]) => parts));
  const names = differingNames(valuesIn(unordered), valuesIn(unordered.toReversed()));
  if (names.length === 0) return;
  const all = unordered.map(([namespace]) => namespace).join(',');
  throw new ImportError(
    `${application}: several namespaces set ${some(names)}; list them as its clients do, the strongest first: --order ${all}`,
  );
}
