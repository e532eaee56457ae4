import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '../harness/repository.js';

let program: string | undefined;

/** The `corral` command as it is published and as `npm start` runs it: in a bundle, which is made here if the build is newer. */
export function corralProgram(): string {
  if (program !== undefined) return program;
  execFileSync(process.execPath, [join(repositoryRoot(), 'config/release/prepare-start.js')], { stdio: 'inherit' });
  return (program = join(repositoryRoot(), 'apps/cli/dist/bundle/corral.cjs'));
}
