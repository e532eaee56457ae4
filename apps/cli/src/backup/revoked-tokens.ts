/** A backup cannot know which of its tokens were revoked later, and neither can a cluster that is lost. Only the operator can say. */
import { decodeRecord, encodeRecord } from '@corral/primitives';
import type { BackupZnode, ZnodeRewrite } from '@corral/storage';
import { CommandFailedError } from '../command.js';

/** The pattern allows a chroot in front. */
const TOKENS_PATH = /\/corral\/tokens$/;
const NONE = 'none';

interface TokenRecord {
  readonly tokens?: readonly { readonly name: string }[];
}

/** The names of the tokens that must not come back, as `--revoked` gives them, or `all`. */
export type RevokedTokens = readonly string[] | 'all' | undefined;

/** Returns the changes that leave the revoked tokens out. @throws CommandFailedError if there are tokens, and the operator has not answered */
export function withoutRevokedTokens(
  znodes: Iterable<Pick<BackupZnode, 'data' | 'path' | 'version'>>,
  revoked: RevokedTokens,
): ZnodeRewrite[] {
  const names: string[] = [];
  const rewrites: ZnodeRewrite[] = [];
  for (const { data, path, version } of znodes) {
    const record = TOKENS_PATH.test(path) ? decodeRecord<TokenRecord>(String(data)) : undefined;
    const all = record?.tokens ?? [];
    names.push(...all.map(({ name }) => name));
    const tokens = all.filter(({ name }) => revoked !== 'all' && revoked?.includes(name) !== true);
    if (tokens.length < all.length)
      rewrites.push({ path, version, data: Buffer.from(encodeRecord({ ...record, tokens })) });
  }
  const listed = `the backup has ${names.length === 0 ? 'no tokens' : `the tokens ${names.join(', ')}`}`;
  if (revoked === undefined && names.length > 0) {
    throw new CommandFailedError(
      `${listed}, which would all work again; name those that were revoked or rotated since with --revoked NAME,NAME, or pass --revoked ${NONE}`,
    );
  }
  const unknown = revoked === 'all' ? undefined : revoked?.find((name) => name !== NONE && !names.includes(name));
  if (unknown !== undefined) throw new CommandFailedError(`--revoked names ${unknown}, but ${listed}`);
  return rewrites;
}
