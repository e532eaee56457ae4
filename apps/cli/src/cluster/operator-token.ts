/**
 * The operator's token is listed in each host's `tokens.yaml`, so that it works without a quorum. Those files are copied around, and an old copy
 * would bring a revoked token back. So `cluster rotate-token` stores the hashes of all that the operator has had, and the files follow the last
 * one. A file never changes the record, because nothing tells an edit by hand from an old copy.
 */
import { hashToken } from '@corral/platform/internal';
import { EVERYTHING } from '@corral/serving';
import { type Document, isMap, isSeq, parseDocument } from 'yaml';
import type { ClusterDirectory } from './cluster-directory.js';

const FILE = 'tokens.yaml';
const NAME = 'operator';

const entriesOf = (file: Document): unknown[] => {
  const tokens = file.get('tokens');
  return isSeq(tokens) ? tokens.items : [];
};
const indexIn = (file: Document): number =>
  entriesOf(file).findIndex((each) => isMap(each) && each.get('name') === NAME);

export const hexHashOf = (token: string): string => hashToken(token.trim()).toString('hex');

/** Returns the hash of the operator's entry in the directory's file, if it has one. */
export function listedHashIn(directory: ClusterDirectory): string | undefined {
  const file = parseDocument(directory.read(FILE) ?? '');
  const hash: unknown = indexIn(file) < 0 ? undefined : file.getIn(['tokens', indexIn(file), 'sha256']);
  return typeof hash === 'string' ? hash : undefined;
}

export const OTHER_TOKEN_WARNING =
  'tokens.yaml lists another token than operator.token, so a restored or reinstalled host would accept a revoked one; once the hosts serve, run "corral cluster rotate-token"';

/** Whether `operator.token` is another token than the one that the directory gives to new hosts. */
export function hasOtherToken(directory: ClusterDirectory): boolean {
  const [token, listed] = [directory.read('operator.token'), listedHashIn(directory)];
  return token !== undefined && listed !== undefined && hexHashOf(token) !== listed;
}

/** Whether `operator.token` was replaced by hand. One that the cluster knows was revoked from another directory instead. */
export function isReplacedByHand(directory: ClusterDirectory): boolean {
  const known = directory.readCluster().record.operatorTokens ?? [];
  return hasOtherToken(directory) && !known.includes(hexHashOf(directory.read('operator.token')!));
}

/** Gives the file the last of the hashes, if that is newer than those that were `known`, or if the file has a revoked one. */
export function followOperatorToken(
  directory: ClusterDirectory,
  hashes: readonly string[] = [],
  known: readonly string[] = hashes,
): void {
  const sha256 = hashes.at(-1);
  if (sha256 === undefined) return;
  const own = listedHashIn(directory);
  if (own === sha256 || !(hashes.length > known.length || hashes.includes(own ?? ''))) return;
  const file = parseDocument(directory.read(FILE) ?? '');
  if (file.errors.length > 0 || !isMap(file.contents)) throw new Error(`${directory.pathOf(FILE)} is invalid`);
  if (indexIn(file) >= 0) file.setIn(['tokens', indexIn(file), 'sha256'], sha256);
  else file.set('tokens', file.createNode([...entriesOf(file), { name: NAME, sha256, grants: [EVERYTHING] }]));
  directory.write(FILE, file.toString());
}
