import { expect, it } from '@jest/globals';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ExitCode } from '../command.js';
import { monotonicMs } from './machine-clock.js';

const GUARD_FILE = join(process.cwd(), 'apps/cli/dist/grants/command-guard.js');

/** Confirms the grant for each of these times from now. Resolves with the exit code and the output of the command. */
async function guarded(leftMs: number[], { disconnects }: { disconnects: boolean }) {
  const guard = fork(GUARD_FILE, ['group', 'sh', '-c', 'echo started'], { silent: true, execArgv: [] });
  const output = guard.stdout!.toArray();
  for (const each of leftMs) guard.send({ heldUntilMs: monotonicMs() + each, killDelayMs: 60_000 });
  if (disconnects) guard.disconnect();
  const [code] = await once(guard, 'exit');
  return { code, output: (await output).join('') };
}

it.each([
  ['never confirmed', []],
  ['confirmed for a time that has passed', [-1]],
])('starts no command for a grant that was %s', async (_title, leftMs) => {
  expect(await guarded(leftMs, { disconnects: true })).toEqual({ code: ExitCode.wrapperFailure, output: '' });
});

it('starts the command once, at the first confirmation that still holds', async () => {
  expect(await guarded([-1, 600_000, 600_000], { disconnects: false })).toEqual({ code: 0, output: 'started\n' });
});
