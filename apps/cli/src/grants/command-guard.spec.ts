import { expect, it } from '@jest/globals';
import { execSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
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

/** A worker that needs a moment to stop, and reports each SIGTERM. It ends by itself at last, so that no test leaves it behind. */
const WORKER = `trap 'echo asked; left=3' TERM; left=40; echo started; while [ $((left -= 1)) -ge 0 ]; do sleep 0.1; done; echo ended >> "$0"`;

/** Runs the worker from a script. Resolves with whether the worker had ended when the guard did, which releases the grant. */
async function wrapped(script: string, signal?: NodeJS.Signals, mode = 'group') {
  const directory = mkdtempSync(join(tmpdir(), 'corral-'));
  const file = join(directory, 'ended');
  const env = { ...process.env, WORKER, JOB: WORKER, FILE: file };
  const command = ['sh', '-c', script.replace('WORKER', 'sh -c "$WORKER" "$FILE"')];
  const guard = fork(GUARD_FILE, [mode, ...command], { silent: true, execArgv: [], env, detached: true });
  const [exited, closed] = [once(guard, 'exit'), once(guard.stdout!, 'close')];
  let output = '';
  guard.stdout!.on('data', (text) => (output += String(text)));
  guard.send({ heldUntilMs: monotonicMs() + 600_000, killDelayMs: 60_000 });
  await once(guard.stdout!, 'data');
  // A person needs a moment to press a key, and the terminal then signals the whole group.
  if (mode === 'terminal') await sleep(1500).then(() => process.kill(-guard.pid!, signal));
  else if (signal !== undefined) guard.kill(signal);
  const [code] = await exited;
  const hasEnded = existsSync(file);
  await closed;
  rmSync(directory, { recursive: true });
  return { code, hasEnded, output };
}

it.each([
  ['WORKER; exit 1', 'SIGTERM', 143],
  [`trap 'exit 0' TERM; WORKER & wait`, 'SIGTERM', 0],
] as const)('outlasts the worker of `%s` after %s, which gets one SIGTERM', async (script, signal, code) => {
  expect(await wrapped(script, signal)).toEqual({ code, hasEnded: true, output: 'started\nasked\n' });
});

it.each(['group', 'terminal'])('outlasts a worker after SIGINT, and sends it no second signal: %s', async (mode) => {
  const result = await wrapped('WORKER & wait', 'SIGINT', mode);
  expect(result).toEqual({ code: 130, hasEnded: true, output: 'started\n' });
});

// Elsewhere, the process table does not tell sessions.
if (process.platform === 'linux') {
  it('outlasts a worker in a process group of its own, as `timeout` and job control make one', async () => {
    const result = await wrapped(`bash -c 'set -m; sh -c "$0" "$1" & wait' "$JOB" "$FILE"`, 'SIGTERM');
    expect(result).toEqual({ code: 143, hasEnded: true, output: 'started\n' });
  });

  it('kills a worker in a process group of its own when the grant is lost', async () => {
    const guard = fork(GUARD_FILE, ['group', 'sh', '-c', `timeout 9 sh -c 'echo started; sleep 3; echo alive'; exit`], {
      silent: true,
      execArgv: [],
    });
    guard.send({ heldUntilMs: monotonicMs() + 600_000, killDelayMs: 60_000 });
    await once(guard.stdout!, 'readable');
    guard.disconnect();
    expect((await guard.stdout!.toArray()).join('')).toBe('started\n');
  });

  it('leaves it to a supervisor to stop its workers', async () => {
    const supervisor = `set -m; trap "sleep 0.3; sleep 0.3; echo stopping; kill %1" TERM; sh -c "$0" "$1" & until wait; do :; done`;
    const result = await wrapped(`bash -c '${supervisor}' "$JOB" "$FILE"; exit`, 'SIGTERM');
    expect(result).toEqual({ code: 143, hasEnded: true, output: 'started\nstopping\nasked\n' });
  });

  it('outlasts a worker for which `su` has made a session', async () => {
    // The real su needs root. Like it, this link to a shell leaves its child in a session of its own.
    const script = `ln -s /bin/sh "$FILE.d/su"; "$FILE.d/su" -c 'setsid sh -c "$JOB" "$FILE" & wait'; exit`;
    const result = await wrapped(`mkdir "$FILE.d"; ${script}`, 'SIGTERM');
    expect(result).toEqual({ code: 143, hasEnded: true, output: 'started\n' });
  });

  it('leaves a daemon alone after Ctrl-C that `su` has started earlier', async () => {
    const su = `mkdir "$FILE.d"; ln -s /bin/sh "$FILE.d/su"; "$FILE.d/su"`;
    const script = `${su} -c 'setsid sh -c "$JOB" "$FILE" & sleep 1'; sleep 9`;
    expect(await wrapped(script, 'SIGINT', 'terminal')).toEqual({ code: 130, hasEnded: false, output: 'started\n' });
  });

  it('leaves a daemon in a session of its own alone after Ctrl-C', async () => {
    const result = await wrapped('setsid WORKER & wait', 'SIGINT', 'terminal');
    expect(result).toEqual({ code: 130, hasEnded: false, output: 'started\n' });
  });
}

it('leaves a program alone that the command has started after the signal', async () => {
  const result = await wrapped(`trap 'WORKER & exit 0' TERM; echo waiting; sleep 9 & wait`, 'SIGTERM');
  expect(result).toEqual({ code: 0, hasEnded: false, output: 'waiting\nstarted\n' });
});

it('names the command that ends a child which ignores SIGTERM', async () => {
  const script = `(trap '' TERM; echo started; sleep 12) & wait`;
  const guard = fork(GUARD_FILE, ['group', 'sh', '-c', script], { silent: true, execArgv: [] });
  const exited = once(guard, 'exit');
  guard.send({ heldUntilMs: monotonicMs() + 600_000, killDelayMs: 60_000 });
  await once(guard.stdout!, 'data');
  guard.kill('SIGTERM');
  const message = String(await Promise.race([once(guard.stderr!, 'data'), exited]));
  expect(message).toMatch(/^corral: still holding .* kill -s KILL --( \d+)+\n$/);
  execSync(message.slice(message.indexOf('kill -s')));
  expect(await exited).toEqual([143, null]);
}, 30_000);

it('leaves a daemon alone that a command has started before it ended by itself', async () => {
  expect(await wrapped('WORKER & exit 141')).toEqual({ code: 141, hasEnded: false, output: 'started\n' });
});
