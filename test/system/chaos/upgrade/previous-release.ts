import { execFileSync } from 'node:child_process';
import { repositoryRoot } from '../../../harness/repository.js';

/** Until there is a release: the last version without reconfiguration and without the comparison of trees. */
const BEFORE_RELEASES = '625608b487ce783a65d9ed7485fa4c3dc24a5e0a';

const root = repositoryRoot();
const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trim();

/** The tag of the last release, or a commit before the first one; undefined where the repository has no history. */
export function previousRelease(): string | undefined {
  for (const find of [
    ['describe', '--tags', '--abbrev=0', '--match', 'v*', 'HEAD^'],
    ['rev-parse', '--verify', `${BEFORE_RELEASES}^{commit}`],
  ]) {
    try {
      return git(...find);
    } catch {
      // No release yet, or a copy without its history.
    }
  }
  return undefined;
}
