/**
 * Importing this module loads the variables of `CORRAL_CONFIG` into `process.env`. CommonJS cannot wait, and ES modules do not make their
 * siblings wait, so it blocks while a child process runs this same file and asks Corral.
 */
import type { ReleaseNumbers } from '@corral/live-config/internal';
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { isSupervised } from './restarts/messages.js';
import {
  FROM_RELEASE,
  type LoadedVariables,
  loadedVariables,
  ownProgram,
  ownVariables,
  READER,
  setLoadedVariables,
} from './variables/loaded-variables.js';
import type { ReadResult } from './variables/read-variables.js';

/** The result has a descriptor of its own, because a preloaded agent may print to the standard output. */
const RESULT_FD = 3;
const RESULT_BYTES_MAX = 64 << 20;
/** The report of a failed start delays the end of the process by at most this time. */
const REPORT_MS_MAX = 10_000;
/** By convention, a process that was stopped by SIGINT or SIGTERM exits with one of these codes. */
const STOPPED_CODES: readonly number[] = [130, 143];

/** Returns the file that holds this code. In a bundle, `import.meta.url` is absent, or names a file of the machine that built it. */
function ownFile(): string {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- The function is only put back.
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = 10;
  Error.prepareStackTrace = (_error, sites) => sites.map((site) => site.getFileName()).find(Boolean);
  const file = new Error().stack!;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return file.startsWith('file:') ? fileURLToPath(file) : file;
}

/** Runs this file in a child, which reads the variables, or reports that this process has failed on the releases `failedOn`. */
function ask(failedOn?: ReleaseNumbers): SpawnSyncReturns<string> {
  const run = (nodeOptions: string | undefined): SpawnSyncReturns<string> =>
    spawnSync(process.execPath, [ownFile()], {
      env: {
        ...process.env,
        [READER]: JSON.stringify({ failedOn, program: loadedVariables()?.program ?? ownProgram() }),
        NODE_OPTIONS: nodeOptions,
      },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
      maxBuffer: RESULT_BYTES_MAX,
      timeout: failedOn && REPORT_MS_MAX,
      killSignal: 'SIGKILL',
    });
  const nodeOptions = process.env['NODE_OPTIONS']?.replaceAll(/--inspect\S*/g, '');
  const first = run(nodeOptions);
  // The reader may need a preload to reach Corral. But one that listens may crash it, because this process has the port already.
  return first.status !== 0 && first.error === undefined && nodeOptions ? run(undefined) : first;
}

function read(): ReadResult {
  const { error, output, status, stderr } = ask();
  if (stderr) process.stderr.write(stderr);
  const text = error === undefined && output[RESULT_FD];
  return text
    ? (JSON.parse(text) as ReadResult)
    : { error: error?.message ?? `the reader exited with ${status}; keep Corral out of your bundle` };
}

/** Reports a failure of this process to the watch until it has subscribed. See `variables/read-variables.ts`. */
function reportUntilSubscribed(watched: ReleaseNumbers, wasBack: boolean): LoadedVariables['onSubscribed'] {
  const onExit = (code: number): void => {
    if (code !== 0 && !STOPPED_CODES.includes(code)) ask(watched);
  };
  process.once('exit', onExit);
  return ({ defaultsRelease, release }) => {
    process.off('exit', onExit);
    // If the watch has sent new processes back in the meantime, a crash on these variables would count against the earlier release.
    const now = !wasBack && (release < watched.release || defaultsRelease < watched.defaultsRelease) && read();
    if (now && 'isBack' in now && now.isBack)
      throw new Error('Corral has gone back to earlier variables while this process was starting; start it again');
  };
}

function load(): void {
  const result = read();
  if ('error' in result) throw new Error(`failed to load the variables from Corral: ${result.error}`);
  const own = ownVariables();
  const values = Object.fromEntries(Object.entries(result.values).filter(([name]) => !Object.hasOwn(own, name)));
  Object.assign(process.env, values, { [FROM_RELEASE]: Object.keys(values).join() });
  const onSubscribed = result.watched && reportUntilSubscribed(result.watched, result.isBack);
  setLoadedVariables(process.env['CORRAL_LOCAL'] ? {} : { values, own, program: ownProgram(), onSubscribed });
}

async function answer(): Promise<void> {
  const { failedOn, program } = JSON.parse(process.env[READER]!) as { failedOn?: ReleaseNumbers; program: string };
  const { readVariables, reportFailedStart } = await import('./variables/read-variables.js');
  if (failedOn === undefined) writeFileSync(RESULT_FD, JSON.stringify(await readVariables(program)));
  else await reportFailedStart(program, failedOn).catch(() => undefined);
  process.exit(0);
}

if (process.env[READER] !== undefined) {
  void answer();
  // In a bundle, the application follows in this same file. Only an exception keeps it from running in the reader too.
  process.removeAllListeners('uncaughtException').once('uncaughtException', () => undefined);
  throw new Error('this process only reads the variables');
}
// A worker thread and a supervised application have inherited their variables, and must not get others. A preload can run before `/restart`.
if (loadedVariables() === undefined && !isSupervised() && (isMainThread || process.env['CORRAL_LOCAL'])) load();
