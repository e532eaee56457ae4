/** Reads the manual of the last release from the git history. */
import { execFileSync } from 'node:child_process';
import { repositoryRoot } from '../../../harness/repository.js';
import { LAST_RELEASE } from '../releases.js';

const git = (...args: string[]): string => execFileSync('git', args, { cwd: repositoryRoot(), encoding: 'utf8' });

export const releasedFiles = (): string[] => git('ls-tree', '-r', '--name-only', LAST_RELEASE).split('\n');

export const readReleased = (file: string): string => git('show', `${LAST_RELEASE}:${file}`);
