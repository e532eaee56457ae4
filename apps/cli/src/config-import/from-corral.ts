import type { DocumentFormat, Scope } from '@corral/live-config';
import { CommandFailedError } from '../command.js';
import { formatOf } from './format-of.js';
import { type ImportedDocument, type ImportedSchema, type SourceFile, stemOf } from './imported-document.js';

const DEFAULTS = '_defaults';
const SCHEMAS = '_schemas';
/** The file of the schema that the merged documents of an application have to satisfy. No document has this name. */
const MERGED = '_merged';

/** Where `corral config export` writes a document of a namespace: `web/main.yaml`, `web/eu/main.yaml`, `_defaults/main.yaml`. */
export function exportPathOf(
  { application = DEFAULTS }: Scope,
  {
    format,
    name,
    profile,
  }: { readonly name: string; readonly profile?: string | undefined; readonly format: DocumentFormat },
): string {
  return [
    application,
    ...(profile === undefined ? [] : [profile]),
    `${name}.${format === 'text' ? 'txt' : format}`,
  ].join('/');
}

/** Where it writes a JSON Schema: `web/_schemas/main.json`. */
export const schemaPathOf = ({ application = DEFAULTS }: Scope, name: string): string =>
  `${application}/${SCHEMAS}/${name === '*' ? MERGED : name}.json`;

/** The documents in the directory of a namespace that `corral config export` has written. */
export function fromCorral(files: readonly SourceFile[]): ImportedDocument[] {
  return files.flatMap(({ path, text }) => {
    const place = placeOf(path);
    if (place === undefined || place.folder === SCHEMAS) return [];
    const { application, file, folder: profile } = place;
    return { application, profile, name: stemOf(file), format: formatOf(file), content: text };
  });
}

/** The JSON Schemas in it. @throws CommandFailedError */
export function schemasFromCorral(files: readonly SourceFile[]): ImportedSchema[] {
  return files.flatMap(({ path, text }) => {
    const place = placeOf(path);
    if (place?.folder !== SCHEMAS) return [];
    const name = stemOf(place.file);
    return { application: place.application, name: name === MERGED ? '*' : name, schema: parseSchema(path, text) };
  });
}

interface Place {
  readonly application: string | undefined;
  /** A profile, or that of the schemas. */
  readonly folder: string | undefined;
  readonly file: string;
}

function placeOf(path: string): Place | undefined {
  const [application, ...rest] = path.split('/');
  const file = rest.pop();
  if (application === undefined || file === undefined || rest.length > 1) return undefined;
  return { application: application === DEFAULTS ? undefined : application, folder: rest[0], file };
}

/** @throws CommandFailedError */
export function parseSchema(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new CommandFailedError(`${path} must be JSON: ${(cause as Error).message}`, { cause });
  }
}
