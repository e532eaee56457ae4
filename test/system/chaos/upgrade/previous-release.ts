import { execFileSync } from 'node:child_process';
import { repositoryRoot } from '../../../harness/repository.js';

/** This commit is used while no release is tagged. It is the last version without reconfiguration and without the comparison of trees. */
const BEFORE_RELEASES = '625608b487ce783a65d9ed7485fa4c3dc24a5e0a';

const root = repositoryRoot();
const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trim();

/** Returns the tag of the last release, or a commit before the first one. Returns undefined if the repository has no history. */
export function previousRelease(): string | undefined {
  for (const find of [
    ['describe', '--tags', '--abbrev=0', '--match', 'v*', 'HEAD^'],
    ['rev-parse', '--verify', `${BEFORE_RELEASES}^{commit}`],
  ]) {
    try {
      return git(...find);
    } catch {
      // No release is tagged yet, or this copy of the repository has no history.
    }
  }
  return undefined;
}
