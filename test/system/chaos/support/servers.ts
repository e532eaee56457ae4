/**
 * Starts the server under test, which is Corral. With CHAOS_SERVER=apache it is Apache ZooKeeper, which shows whether the checks themselves
 * are right.
 */
import { type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { needsApache, needsCorral, type Requirement } from '../../../harness/requirements.js';
import { startApache, startCorral, type RunningServer, type ServerOptions } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

/** Whether the suites run against Apache ZooKeeper. */
export const againstApache = process.env['CHAOS_SERVER'] === 'apache';

/** What the server under test needs of this machine. */
export const needsServer: Requirement = againstApache ? needsApache : needsCorral;

const PORTS = { first: 21_300, last: 21_359 };

/** Starts the server under test and returns when it serves. */
export async function startServer(options: ServerOptions = {}): Promise<RunningServer> {
  const withPorts = { ports: PORTS, ...options };
  if (!againstApache) return startCorral(withPorts);
  // Apache's launcher passes on the environment of this process, so the variables are set here. They are removed afterwards, so a restart
  // has no faults.
  const added = Object.keys(options.environment ?? {});
  Object.assign(process.env, options.environment);
  try {
    return await startApache(withPorts);
  } finally {
    for (const name of added) Reflect.deleteProperty(process.env, name);
  }
}

/** How a process that was not waited for ended. */
export interface Outcome {
  /** The exit code; null when a signal ended it. */
  readonly code: number | null;
  /** Standard output and standard error. */
  readonly output: string;
}

/** Starts the server on a directory that has its zoo.cfg, without waiting for it to serve. */
export function spawnServer(directory: string, environment: NodeJS.ProcessEnv = {}): ChildProcess {
  const configuration = join(directory, 'zoo.cfg');
  const [command, commandArguments] = againstApache
    ? ['java', ['-cp', '/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar', APACHE_MAIN, configuration]]
    : [process.execPath, [join(repositoryRoot(), 'apps/cli/bin/corral.js'), 'serve', configuration]];
  return new TestProcess(command, commandArguments, { cwd: directory, environment }).child;
}

const APACHE_MAIN = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';

/** Waits until a spawned server ends by itself; one that is still there after `timeoutMs` is killed, with code null. */
export async function outcomeOf(child: ChildProcess, timeoutMs: number): Promise<Outcome> {
  const chunks: Buffer[] = [];
  child.stdout?.on('data', (chunk: Buffer) => chunks.push(chunk));
  child.stderr?.on('data', (chunk: Buffer) => chunks.push(chunk));
  const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
  const code = await new Promise<number | null>((resolve) => child.once('close', resolve));
  clearTimeout(timer);
  return { code, output: Buffer.concat(chunks).toString('utf8') };
}

/** Returns the output of a spawned server as soon as it matches `says`, the server ends, or `timeoutMs` has passed. */
export async function outputUntil(child: ChildProcess, says: RegExp, timeoutMs: number): Promise<string> {
  let output = '';
  let timer: NodeJS.Timeout | undefined;
  await new Promise<void>((resolve) => {
    timer = setTimeout(resolve, timeoutMs);
    const take = (chunk: Buffer): void => {
      output += chunk.toString('utf8');
      if (says.test(output)) resolve();
    };
    child.stdout?.on('data', take);
    child.stderr?.on('data', take);
    child.once('close', resolve);
  });
  clearTimeout(timer);
  return output;
}
