/** Finds the values of a document by the keys under which subscribers get them, however the document spells those keys. */
import { parseContent } from '../formats/parse.js';
import { replaceScalars, scalarsOf, type WrittenScalar } from '../formats/rewrite.js';
import { documentId, KEY_TABLE } from '../names.js';
import { leavesOf } from '../tree.js';
import type { EncryptableDocument } from './encrypted-document.js';
import { isEncrypted } from './encrypted-value.js';
import { isNumericSecret, looksSecret, mayLookSecret } from './secret-names.js';

export interface NamedValue extends WrittenScalar {
  /** The keys that have this value, such as `db.hosts.0`. A YAML alias gives one value several keys. */
  readonly names: readonly string[];
  /** The name that stands beside the value, as in `{ name: DB_PASSWORD, value: … }`. */
  readonly label?: string;
}

/** The value of a text document is known by the document's name. No key of a tree begins with a line break in practice. */
const TEXT_PREFIX = '\n';
const LABEL = /^(.*\.|)(?:name|key)$/iu;

/** Returns the values of a document that is not encrypted as a whole, in the order of its text. @throws as `parseContent` */
export function namedValuesOf(document: EncryptableDocument): NamedValue[] {
  const { content, format, name } = document;
  const id = documentId(document);
  const values = withLabels(
    scalarsOf(format, content, id).map((scalar) => ({
      ...scalar,
      names: [format === 'text' ? TEXT_PREFIX + name : nameOf(scalar.pointer)],
    })),
  );
  if (format !== 'yaml' || !/\*|<</u.test(content)) return values;
  // Each value is replaced by its index, so that the parser shows where aliases and merge keys take it.
  const numbered = values.flatMap((scalar, index) =>
    scalar.kind === 'other' ? [] : { scalar, literal: scalar.kind === 'string' ? `"${index}"` : `${index}` },
  );
  for (const [pointer, index] of leavesOf(parseContent(format, replaceScalars(content, numbered), id))) {
    if (typeof index === 'string' || typeof index === 'number') values[Number(index)]?.names.push(nameOf(pointer));
  }
  return values;
}

/** Kubernetes, ECS and others list variables as pairs, so the name of such a value is the text beside it. */
function withLabels<Value extends NamedValue>(values: Value[]): Value[] {
  const labels = new Map<string, string>();
  for (const { names, text } of values) {
    const [, pair] = LABEL.exec(names[0]!) ?? [];
    if (pair !== undefined) labels.set(`${pair}value`.toLowerCase(), text);
  }
  if (labels.size === 0) return values;
  return values.map((value) => {
    const label = labels.get(value.names[0]!.toLowerCase());
    return label === undefined ? value : { ...value, label };
  });
}

/** Returns the values that a document has as plain text although they look like secrets. @throws as `parseContent` */
export function unmarkedSecretsOf(document: EncryptableDocument): NamedValue[] {
  if (document.encrypted || document.name === KEY_TABLE || !mayLookSecret(document.name + ' ' + document.content))
    return [];
  return namedValuesOf(document).filter((value) => !isEncrypted(value.text) && isSecretByItself(value));
}

/** Whether the name or the text of a value says that it is a secret. */
export function isSecretByItself({ kind, label = '', names, text }: NamedValue): boolean {
  return (
    kind !== 'other' &&
    [...names, ...(label === '' ? [] : [label])].some((name) =>
      (kind === 'string' ? looksSecret : isNumericSecret)(name, text),
    )
  );
}

/** Returns the keys of the objects and lists in which the document has written a value. */
export function enclosingNamesOf({ pointer }: NamedValue): string[] {
  const names: string[] = [];
  for (let end = pointer.lastIndexOf('/'); end > 0; end = pointer.lastIndexOf('/', end - 1))
    names.push(nameOf(pointer.slice(0, end)));
  return names;
}

/** `/db/hosts/0` and `/db.hosts[0]` are the same key, because a dot in a key nests the value. */
function nameOf(pointer: string): string {
  return pointer
    .slice(1)
    .replaceAll('/', '.')
    .replaceAll(/\[(\d+)\]/gu, '.$1');
}
