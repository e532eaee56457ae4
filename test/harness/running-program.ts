import { join } from 'node:path';
import { repositoryRoot } from './repository.js';
import { TestProcess } from './test-process.js';

/** A Node.js program of the build under test. */
export class RunningProgram extends TestProcess {
  /** `file` is a path from the root of the repository, such as `apps/cli/bin/corral.js`. */
  constructor(file: string, args: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    super(process.execPath, [join(repositoryRoot(), file), ...args], {
      environment: { NO_COLOR: '1', ...environment },
    });
  }
}
