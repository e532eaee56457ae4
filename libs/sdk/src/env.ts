/**
 * Importing this module loads the variables of `CORRAL_CONFIG` into `process.env`. CommonJS cannot wait, and ES modules do not make their
 * siblings wait, so it blocks while a child process runs this same file and asks Corral.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { loadedVariables, setLoadedVariables } from './variables/loaded-variables.js';
import type { ReadResult } from './variables/read-variables.js';

const READER = 'CORRAL_READS_VARIABLES';
/** The result has a descriptor of its own, because a preloaded agent may print to the standard output. */
const RESULT_FD = 3;
const RESULT_BYTES_MAX = 64 << 20;

function load(): void {
  const { error, output, status } = spawnSync(process.execPath, [fileURLToPath(import.meta.url)], {
    env: { ...process.env, [READER]: '1', NODE_OPTIONS: process.env['NODE_OPTIONS']?.replaceAll(/--inspect\S*/g, '') },
    stdio: ['ignore', 'ignore', 'inherit', 'pipe'],
    encoding: 'utf8',
    maxBuffer: RESULT_BYTES_MAX,
  });
  const text = error === undefined && output[RESULT_FD];
  const result = text
    ? (JSON.parse(text) as ReadResult)
    : { error: error?.message ?? `the reader exited with ${status}; keep Corral out of your bundle` };
  if ('error' in result) throw new Error(`failed to load the variables from Corral: ${result.error}`);
  // A release must win, or it would be reported as applied without being used. A local file yields to the environment, as in dotenv.
  const isLocal = Boolean(process.env['CORRAL_LOCAL']);
  for (const [name, value] of Object.entries(result.values))
    if (!isLocal || process.env[name] === undefined) process.env[name] = value;
  setLoadedVariables(isLocal ? {} : result);
}

async function answer(): Promise<void> {
  const { readVariables } = await import('./variables/read-variables.js');
  writeFileSync(RESULT_FD, JSON.stringify(await readVariables()));
  process.exit(0);
}

// A worker thread has inherited the variables of its process, and must not get newer ones.
if (process.env[READER] !== undefined) void answer();
else if (loadedVariables() === undefined && (isMainThread || process.env['CORRAL_LOCAL'])) load();
