import { looksSecret, maskSecrets, passwordIn } from '@corral/live-config/internal';
import type { Release } from '../release.js';
import { accessOf, type FileContent } from './file-writing.js';
import { leavesOf } from './leaves.js';

/** This is wider than the rule for encryption, because a mask too many in an error message does no harm. */
const SECRET_NAME = /pass(?:word|wd|phrase)?\b|pwd|secret|token|credential|key\b/i;

/** Masks the values of a release whose keys name a secret, and the passwords in its URLs. */
export function withoutSecrets(text: string, { values }: Release): string {
  const secrets = [...leavesOf(values)].flatMap(({ path, value }) => {
    if (typeof value !== 'string') return [];
    return path.some((key) => SECRET_NAME.test(String(key))) ? value.split('\n') : (passwordIn(value) ?? []);
  });
  return maskSecrets(text, secrets);
}

/**
 * Returns the mode that closes an existing file which every user may read, if its new content has a secret. Such a mode comes from a umask, so its
 * group was nobody's choice either, unless the file is given one now. A file such as one with mode 640 stays as its owner has set it.
 */
export async function closedModeOf({ bytes, gid, path }: FileContent, release: Release): Promise<number | undefined> {
  const mode = accessOf(path)?.mode ?? 0;
  if ((mode & 0o004) === 0) return undefined;
  const text = bytes.toString();
  const named = [...leavesOf(release.values)].flatMap(({ path: steps, value }) =>
    typeof value === 'string' && looksSecret(steps.join('.'), value) ? value.split('\n') : [],
  );
  const hasSecret = maskSecrets(text, named) !== text || ((await release.conceal?.(text)) ?? text) !== text;
  return hasSecret ? mode & (gid === undefined ? 0o700 : 0o770) : undefined;
}
