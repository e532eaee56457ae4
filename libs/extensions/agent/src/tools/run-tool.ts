import { AgentSetupError } from '@corral/run';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';

/** A program and how to run it. No shell is involved. Secrets belong in `env`, because every user can read arguments. */
export interface Tool {
  readonly program: string;
  /** The name of the program in error messages. Default: the program's file name. */
  readonly name?: string;
  readonly args: readonly string[];
  /** Variables that are added to the agent's environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Variables of the agent's environment that the program must not inherit. */
  readonly unset?: readonly string[];
  readonly cwd?: string;
  readonly uid?: number;
  readonly gid?: number;
  /** The watchdog repeats an emergency stop for as long as it fails with this text on its standard error. */
  readonly busyText?: string;
}

const OUTPUT_MAX = 1024 * 1024;
const ERROR_LINES_MAX = 4;

/** Returns the environment of a tool. It omits the agent's credentials for the ensemble, which a database does not need. */
export function environmentOf({ env, unset = [] }: Tool): NodeJS.ProcessEnv {
  const hidden = ['CORRAL_AUTH', 'CORRAL_TOKEN', ...unset];
  return { ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !hidden.includes(name))), ...env };
}

/** The tool leads a process group, so that Ctrl-C reaches only the agent, and `killTool` reaches the tool's children. */
export function spawnTool(tool: Tool): ChildProcessWithoutNullStreams {
  const { args, cwd, gid, program, uid } = tool;
  const child = spawn(program, args, { cwd, gid, uid, env: environmentOf(tool), detached: true });
  child.stdin.on('error', () => undefined);
  child.stdout.setEncoding('utf8');
  child.stderr.setEncoding('utf8');
  return child;
}

export function killTool({ exitCode, pid, signalCode }: ChildProcessWithoutNullStreams): void {
  if (pid !== undefined && exitCode === null && signalCode === null) signalProcess(-pid, 'SIGKILL');
}

/** Does nothing if the process has ended. */
export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

export function toolError(tool: Tool, output: string): Error {
  const text = [...new Set(output.trim().split(/\s*\n\s*/))].slice(-ERROR_LINES_MAX).join(' ');
  const name = `${tool.name ?? basename(tool.program)}: `;
  return new Error(text.startsWith(name) ? text : name + text);
}

/** Resolves with the standard output. An aborted tool is killed, and has ended when this rejects. */
export function runTool(
  tool: Tool,
  signal?: AbortSignal,
  onStart?: (pid: number) => void,
  onErrorOutput?: (text: string) => void,
): Promise<string> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const child = spawnTool(tool);
    let [stdout, stderr] = ['', ''];
    child.stdout.on('data', (text: string) => (stdout = (stdout + text).slice(-OUTPUT_MAX)));
    child.stderr.on('data', (text: string) => (stderr = (stderr + text).slice(-OUTPUT_MAX)));
    if (onErrorOutput !== undefined) child.stderr.on('data', onErrorOutput);
    child.stdin.end();
    const kill = (): void => killTool(child);
    signal?.addEventListener('abort', kill);
    child.once('error', (error) => (stderr = error.message));
    // The pipes are closed shortly after the exit, because a daemon that the tool has started may keep them open. The tool's own output has
    // arrived by then.
    child.once('exit', () => {
      const closePipes = (): void => [child.stdout, child.stderr].forEach((pipe) => pipe.destroy());
      setTimeout(() => setImmediate(closePipes), 200).unref();
    });
    child.once('close', (code, killedBy) => {
      signal?.removeEventListener('abort', kill);
      if (signal?.aborted === true) reject(signal.reason as Error);
      else if (code === 0) resolve(stdout);
      else reject(toolError(tool, stderr || stdout || `ended with ${killedBy ?? `exit code ${code}`}`));
    });
    if (child.pid !== undefined) onStart?.(child.pid);
  });
}

/** The path of an executable, looked up in `PATH` unless the name has a slash. */
export function findProgram(name: string): string | undefined {
  const paths = name.includes('/')
    ? [name]
    : (process.env['PATH'] ?? '').split(delimiter).map((dir) => join(dir, name));
  return paths.find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return statSync(path).isFile();
    } catch {
      return false;
    }
  });
}

/** @throws AgentSetupError that names the setting */
export function requireProgram(name: string, setting: string): void {
  if (findProgram(name) !== undefined) return;
  const problem = name.includes('/') ? 'is missing or not executable' : 'is not in PATH';
  throw new AgentSetupError(`${name} ${problem}; install it, or correct ${setting}`);
}
