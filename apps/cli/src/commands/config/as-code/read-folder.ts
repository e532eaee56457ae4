import { sourceFormatOf } from '@corral/importers';
import type { DesiredScope, DocumentKey, Scope } from '@corral/live-config';
import { documentId, type StoredDocument } from '@corral/live-config/internal';
import { describeSystemError } from '@corral/primitives';
import { readdirSync } from 'node:fs';
import { extname, join, normalize, parse, sep } from 'node:path';
import { CommandFailedError } from '../../../command.js';
import { readTextFile } from '../../../read-text-file.js';

const IGNORED = /^(?:\.git.*|\.DS_Store|README(?:\.md)?)$/;
const [DEFAULTS, SCHEMAS] = ['_defaults', '_schemas'];
/** The file of the schema that the merged documents of an application have to satisfy. No document has this name. */
const MERGED = '_merged';

/** Where `corral config export` writes a document of a namespace: `web/main.yaml`, `web/eu/main.yaml`, `_defaults/main.yaml`. */
export const exportPathOf = (scope: Scope, document: Pick<StoredDocument, 'format' | 'name' | 'profile'>): string =>
  `${scope.application ?? DEFAULTS}/${documentId(document)}.${document.format === 'text' ? 'txt' : document.format}`;

/** Returns the document that `apply` would make of a file, if its path fits the layout for that scope. */
export function documentInFolder(path: string, application = DEFAULTS): DocumentKey | undefined {
  const { dir, name } = parse(normalize(path));
  const [parent, grandparent] = dir.split(sep).reverse();
  if (parent === application) return { name };
  return grandparent === application ? { name, profile: parent } : undefined;
}

/** Where it writes a JSON Schema: `web/_schemas/main.json`. */
export const schemaPathOf = ({ application = DEFAULTS }: Scope, name: string): string =>
  `${application}/${SCHEMAS}/${name === '*' ? MERGED : name}.json`;

/**
 * The desired state in a folder with the layout of `corral config export`. A file that fits nowhere is an error: skipping it would
 * report success without it, and let `--prune` delete its document.
 */
export function readFolder(folder: string): DesiredScope[] {
  const { files, folders } = entriesOf(folder, (name) => !name.startsWith('.'));
  const stray = files.find((file) => sourceFormatOf(file) !== 'text');
  if (stray !== undefined) fail(join(folder, stray), 'must be in the folder of an application, or in _defaults');
  const scopes = folders.map((name) => readScope(join(folder, name), name === DEFAULTS ? undefined : name));
  const filled = scopes.filter(({ documents, schemas }) => documents.length + Object.keys(schemas ?? {}).length > 0);
  if (filled.length === 0) fail(folder, 'has no documents; they are named APPLICATION/main.yaml');
  return filled;
}

function readScope(home: string, application: string | undefined): DesiredScope {
  const { files, folders } = entriesOf(home);
  const documents = files.map((file) => documentAt(join(home, file), undefined));
  const schemas: [string, unknown][] = [];
  for (const folder of folders) {
    const below = entriesOf(join(home, folder));
    if (below.folders[0] !== undefined)
      fail(join(home, folder, below.folders[0]), 'is too deep; a profile has only files');
    for (const path of below.files.map((file) => join(home, folder, file))) {
      if (folder === SCHEMAS) schemas.push(schemaAt(path));
      else documents.push(documentAt(path, folder));
    }
  }
  const ids = documents.map(documentId);
  const twice = ids.find((id, i) => ids.indexOf(id) !== i);
  if (twice !== undefined) fail(home, `has two files for the document ${twice}`);
  return { application, documents, schemas: Object.fromEntries(schemas) };
}

function documentAt(path: string, profile: string | undefined): DesiredScope['documents'][number] {
  const { name } = parse(path);
  const format = sourceFormatOf(path);
  if (name.startsWith('.') || (format === 'text' && extname(path) !== '.txt')) {
    fail(path, 'must be named like main.yaml, with .yaml, .yml, .json, .properties, .toml, .env or .txt');
  }
  return { name, profile, format, content: readTextFile(path) };
}

function schemaAt(path: string): [string, unknown] {
  const { name } = parse(path);
  return [name === MERGED ? '*' : name, parseSchema(path, readTextFile(path))];
}

/** @throws CommandFailedError */
export function parseSchema(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    return fail(path, `must be JSON: ${(error as Error).message}`);
  }
}

/** Links are rejected: in a pull request, one could make the plan print any file of the build machine. */
function entriesOf(folder: string, isWanted = (_name: string) => true): { files: string[]; folders: string[] } {
  const read = () => {
    try {
      return readdirSync(folder, { withFileTypes: true });
    } catch (cause) {
      throw new CommandFailedError(describeSystemError(cause, folder) ?? (cause as Error).message, { cause });
    }
  };
  const entries = read().filter(({ name }) => isWanted(name) && !IGNORED.test(name));
  const other = entries.find((entry) => !entry.isFile() && !entry.isDirectory());
  if (other !== undefined) fail(join(folder, other.name), 'must be a file or a folder, not a link');
  const namesOf = (isFile: boolean): string[] =>
    entries.flatMap((entry) => (entry.isFile() === isFile ? entry.name : [])).sort();
  return { files: namesOf(true), folders: namesOf(false) };
}

function fail(path: string, reason: string): never {
  throw new CommandFailedError(`${path} ${reason}`);
}
