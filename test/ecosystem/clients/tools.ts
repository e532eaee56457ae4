/** Where `install-tools.sh` has put the tools, and how to run them. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { TestProcess, type TestProcessOptions } from '../../harness/index.js';
import type { Requirement } from '../../harness/requirements.js';

const TOOLS = process.env['CORRAL_CLIENT_TOOLS'] ?? '/tmp/corral-client-tools';

export const GENERATOR = join(TOOLS, 'openapi-generator-cli.jar');
export const PYTHON = join(TOOLS, 'python/bin/python');

export const needsClientTools: Requirement = () =>
  [GENERATOR, PYTHON].every(existsSync)
    ? undefined
    : `tools are missing (test/ecosystem/clients/install-tools.sh ${TOOLS})`;

export const needsProgram =
  (name: string): Requirement =>
  () =>
    (process.env['PATH'] ?? '').split(delimiter).some((folder) => existsSync(join(folder, name)))
      ? undefined
      : `${name} is not on the PATH`;

/** Runs a command to its end. @throws with its output, if it fails */
export async function run([command, ...args]: readonly string[], options?: TestProcessOptions): Promise<void> {
  const program = new TestProcess(command!, args, options);
  if ((await program.ended()).code !== 0) throw new Error(`${program.title} failed:\n${program.output.slice(-4000)}`);
}
