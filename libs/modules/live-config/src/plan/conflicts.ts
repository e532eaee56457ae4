/** Words the conflicts of a merge. Each message shows both sides, and names the step that resolves it. */
import type { DocumentKeyName } from '../values/names.js';
import { ENCRYPT_MARK, hasEncryptedValues } from '../values/encryption/encrypted-document.js';
import { InvalidInputError } from '../values/errors.js';
import type { ConfigValue } from '../values/tree.js';
import type { ForeignValue, KeyConflict } from './merge-keys.js';
import { nameOfSource, type Source } from './sources.js';

const NAMES_MAX = 10;
const CONFLICTS_MAX = 5;
const VALUE_LENGTH_MAX = 300;

export interface Conflict extends KeyConflict, DocumentKeyName {
  readonly wanted: ConfigValue | undefined;
  readonly now: ConfigValue | undefined;
  readonly other?: ForeignValue | undefined;
  /** Whether a version of the document is encrypted as a whole, so that all its values are secret. */
  readonly isConcealed: boolean;
}

const describeKey = ({ document, name }: DocumentKeyName): string =>
  name === '' ? document : `${name} in ${document}`;

export function listKeys(keys: readonly DocumentKeyName[]): string {
  const more = keys.length > NAMES_MAX ? ` and ${keys.length - NAMES_MAX} more` : '';
  return keys.slice(0, NAMES_MAX).map(describeKey).join(', ') + more;
}

export function conflictError(source: Source, conflicts: readonly Conflict[]): InvalidInputError {
  const shown = conflicts.slice(0, CONFLICTS_MAX);
  const more = conflicts.length > shown.length ? [`${conflicts.length - shown.length} more keys have conflicts`] : [];
  const other = shown.find(({ kind }) => kind === 'second-source')?.other?.source;
  const edited = shown.filter(({ kind }) => kind !== 'second-source').map(({ document, name }) => name || document);
  const names = [...new Set(edited)].join(',');
  const kind = source.isFolder ? 'folder' : 'file';
  const overlay = source.isFolder
    ? 'move the key to a file of another name, or remove it from one of the two'
    : 'publish it with --profile if only some subscribers should get it, or else with --document and a name that sorts later';
  const remedies = [
    ...(other === undefined ? [] : [`for an overlay, ${overlay}; after a rename, pass --renamed-from ${other}`]),
    ...(names === ''
      ? []
      : [`pass --take ${names} for the side of the ${kind}, or --keep ${names} for the present one`]),
  ];
  const sentences = [...shown.map((each) => describeConflict(each, kind)), ...more, ...remedies];
  return new InvalidInputError(`source ${nameOfSource(source.id)}`, `has a conflict: ${sentences.join('; ')}`);
}

function describeConflict(conflict: Conflict, kind: string): string {
  const { isConcealed, now, other, wanted } = conflict;
  // One side may be the plain form of a secret on another side.
  const all = JSON.stringify([wanted, now, other?.value]);
  const isMasked = isConcealed || all.includes(ENCRYPT_MARK) || hasEncryptedValues(all);
  const show = (value: ConfigValue | undefined): string => {
    if (value === undefined) return 'deleted';
    const text = isMasked ? 'a secret' : JSON.stringify(value);
    return text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX)}…` : text;
  };
  const key = describeKey(conflict);
  switch (conflict.kind) {
    case 'second-source':
      return `${key} is ${show(wanted)} in this ${kind}, but ${show(other!.value)} in the source ${other!.source}`;
    case 'changed':
      return `${key} is ${show(wanted)} in the ${kind}, but was changed elsewhere and is ${show(now)} now`;
    case 'deleted':
      return `${key} is deleted or moved in the ${kind}, but was changed elsewhere and is ${show(now)} now`;
    case 'old-secret':
      return `${key} has a secret that was replaced elsewhere, so that of the ${kind} may have been revoked`;
    case 'unreadable':
      return `${key} differs from the ${kind}, whose last version can no longer be read`;
  }
}
