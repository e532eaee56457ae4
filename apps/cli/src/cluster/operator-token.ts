/**
 * The operator's token is listed in each host's `tokens.yaml`, so that it works without a quorum. Those files are copied around, and an old copy
 * would bring a revoked token back. So the cluster's record has the hashes of all that the operator has had, and each file follows the last one.
 */
import { EVERYTHING } from '@corral/platform/internal';
import { type Document, isMap, isSeq, parseDocument } from 'yaml';
import type { ClusterDirectory } from './cluster-directory.js';

const FILE = 'tokens.yaml';
const NAME = 'operator';
/** Stands for the hash while the operator has no token. */
const NONE = '';

const entriesOf = (file: Document): unknown[] => {
  const tokens = file.get('tokens');
  return isSeq(tokens) ? tokens.items : [];
};
const indexIn = (file: Document): number =>
  entriesOf(file).findIndex((each) => isMap(each) && each.get('name') === NAME);

/** Returns the hash in the directory's file, or `undefined` if that is invalid, as it may be while someone edits it. */
export function operatorHashIn(directory: ClusterDirectory): string | undefined {
  const file = parseDocument(directory.read(FILE) ?? '');
  if (file.errors.length > 0 || !isMap(file.contents) || !file.has('tokens')) return undefined;
  const hash: unknown = indexIn(file) < 0 ? NONE : file.getIn(['tokens', indexIn(file), 'sha256']);
  return typeof hash === 'string' ? hash : undefined;
}

/**
 * Returns the hashes after a host has found `own` in its file. That is a change by hand only if the host was up to date, which `known` shows,
 * and if the token is no earlier one.
 */
export function withOwnHash(stored: readonly string[], known: readonly string[], own: string): readonly string[] {
  const isNew = own !== stored.at(-1) && (own === NONE || !stored.includes(own));
  return isNew && known.length === stored.length ? [...stored, own] : stored;
}

/** Gives the directory's file the last of the hashes, and leaves its other entries and comments. */
export function followOperatorToken(directory: ClusterDirectory, hashes: readonly string[] = []): void {
  const [sha256, own] = [hashes.at(-1), operatorHashIn(directory)];
  if (sha256 === undefined || own === undefined || own === sha256) return;
  const file = parseDocument(directory.read(FILE)!);
  if (sha256 === NONE) file.deleteIn(['tokens', indexIn(file)]);
  else if (own !== NONE) file.setIn(['tokens', indexIn(file), 'sha256'], sha256);
  else file.set('tokens', file.createNode([...entriesOf(file), { name: NAME, sha256, grants: [EVERYTHING] }]));
  directory.write(FILE, file.toString());
}
