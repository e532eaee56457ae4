/**
 * Importing this module loads the variables of `CORRAL_CONFIG` into `process.env`. CommonJS cannot wait, and ES modules do not make their
 * siblings wait, so it blocks while a child process runs this same file and asks Corral.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { isSupervised } from './restarts/messages.js';
import {
  FROM_RELEASE,
  loadedVariables,
  ownVariables,
  READER,
  setLoadedVariables,
} from './variables/loaded-variables.js';
import type { ReadResult } from './variables/read-variables.js';

/** The result has a descriptor of its own, because a preloaded agent may print to the standard output. */
const RESULT_FD = 3;
const RESULT_BYTES_MAX = 64 << 20;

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

function read(nodeOptions: string | undefined): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [ownFile()], {
    env: { ...process.env, [READER]: '1', NODE_OPTIONS: nodeOptions },
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    maxBuffer: RESULT_BYTES_MAX,
  });
}

function load(): void {
  const nodeOptions = process.env['NODE_OPTIONS']?.replaceAll(/--inspect\S*/g, '');
  const first = read(nodeOptions);
  // The reader may need a preload to reach Corral. But one that listens may crash it, because this process has the port already.
  const { error, output, status, stderr } = first.status !== 0 && nodeOptions ? read(undefined) : first;
  if (stderr) process.stderr.write(stderr);
  const text = error === undefined && output[RESULT_FD];
  const result = text
    ? (JSON.parse(text) as ReadResult)
    : { error: error?.message ?? `the reader exited with ${status}; keep Corral out of your bundle` };
  if ('error' in result) throw new Error(`failed to load the variables from Corral: ${result.error}`);
  const own = ownVariables();
  const values = Object.fromEntries(Object.entries(result.values).filter(([name]) => !Object.hasOwn(own, name)));
  Object.assign(process.env, values, { [FROM_RELEASE]: Object.keys(values).join() });
  setLoadedVariables(process.env['CORRAL_LOCAL'] ? {} : { values, own });
}

async function answer(): Promise<void> {
  const { readVariables } = await import('./variables/read-variables.js');
  writeFileSync(RESULT_FD, JSON.stringify(await readVariables()));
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
