/** Runs `corral` in the test's own process, which costs no start-up. Only one command may run at a time. */
import { run } from '@corral/cli';
import { jest } from '@jest/globals';

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

export async function corral(commandLine: readonly string[], environment: Environment = {}): Promise<Ran> {
  const before = process.env;
  let [stdout, stderr] = ['', ''];
  const spies = [
    jest.spyOn(process.stdout, 'write').mockImplementation((text) => Boolean((stdout += String(text)))),
    jest.spyOn(console, 'error').mockImplementation((text) => void (stderr += `${String(text)}\n`)),
  ];
  process.env = { ...before, ...environment };
  try {
    return { code: await run(commandLine), stdout, stderr };
  } finally {
    process.env = before;
    for (const spy of spies) spy.mockRestore();
  }
}

/** The output of a command that must succeed. Rejects with what it wrote to standard error. */
export async function outputOf(commandLine: readonly string[], environment: Environment): Promise<string> {
  const { code, stderr, stdout } = await corral(commandLine, environment);
  if (code !== 0) throw new Error(`exit code ${code}: ${stderr}${stdout}`);
  return stdout;
}
