/** Turns the README's commands into one script, and runs it as a reader would: in order, from the root of the repository. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

/** A command and what came of it. */
export interface CommandOutcome {
  readonly command: string;
  readonly output: string;
  readonly exitCode: number;
}

/** A command that keeps running, and the line of output that shows that it is ready. */
export interface LongRunning {
  readonly command: RegExp;
  readonly upWhen: string;
  /** How many such lines must appear; 1 by default. */
  readonly count?: number;
}

/** Parts of the repository that commands of the README use. Its `data` is not among them: a reader's own stays untouched. */
const LINKED = ['apps', 'config', 'libs', 'node_modules', 'package.json', 'tsconfig.json'];
const UP_TENTHS_MAX = 600;
/** A command that hangs ends the run, and with it everything that was started. */
const RUN_MS_MAX = 230_000;
const MARK = '@@quick-start';

/**
 * The command that gives a test its own network, in which the README's ports are always free. It works on Linux only, and all processes end
 * with it.
 */
export const OWN_NETWORK = ['unshare', '--map-root-user', '--net', '--pid', '--fork', '--kill-child'];

/** Whether this machine gives a test a network of its own. */
export function hasOwnNetwork(): boolean {
  try {
    const [program = '', ...options] = OWN_NETWORK;
    execFileSync(program, [...options, 'ip', 'link', 'set', 'lo', 'up'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/** Runs the commands and tells what each printed. */
export async function runCommands(
  commands: readonly string[],
  running: readonly LongRunning[],
): Promise<CommandOutcome[]> {
  const directory = mkdtempSync(join(tmpdir(), 'corral-quick-start-'));
  for (const name of LINKED) symlinkSync(join(repositoryRoot(), name), join(directory, name));
  const [program = '', ...options] = OWN_NETWORK;
  const child = new TestProcess(program, [...options, 'bash', '-c', scriptOf(commands, running)], {
    cwd: directory,
    environment: { NO_COLOR: '1' },
  });
  await child.ended(RUN_MS_MAX);
  rmSync(directory, { recursive: true });
  return outcomesOf(child.stdout);
}

function scriptOf(commands: readonly string[], running: readonly LongRunning[]): string {
  const steps = commands.map((command, i) => {
    const long = running.find((one) => one.command.test(command));
    const run = long === undefined ? `(${command}\n)` : inBackground(command, long, `running-${i}.log`);
    return `echo; echo '${MARK} ${i} ${Buffer.from(command).toString('base64')}'; ${run} 2>&1; code=$?; echo; echo "${MARK} exit $code"`;
  });
  return ['ip link set lo up', ...steps].join('\n');
}

function inBackground(command: string, { upWhen, count = 1 }: LongRunning, log: string): string {
  const isUp = `[ "$(grep -c '${upWhen}' ${log})" -ge ${count} ]`;
  const wait = `for i in $(seq ${UP_TENTHS_MAX}); do ${isUp} && break; sleep 0.1; done`;
  const run = `{ exec ${command}\n} >${log} 2>&1 &`;
  return `{ ${run} ${wait}; cat ${log}; ${isUp}; }`;
}

function outcomesOf(printed: string): CommandOutcome[] {
  const pattern = new RegExp(`^${MARK} \\d+ (\\S+)\\n([\\s\\S]*?)^${MARK} exit (\\d+)$`, 'gm');
  return [...printed.matchAll(pattern)].map(([, command = '', output = '', exitCode = '']) => ({
    command: Buffer.from(command, 'base64').toString(),
    output,
    exitCode: Number(exitCode),
  }));
}
