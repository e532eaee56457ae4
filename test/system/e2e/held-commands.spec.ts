/**
 * Tests the parts of `corral lock run` that need real processes: the guard, signals and exit codes. Its rules are tested in
 * test/virtual/contract/cli.
 */
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningServer, startCorral } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';
import { withoutWaitingNotice } from './waiting-notice.js';

const MAIN_FILE = join(repositoryRoot(), 'apps/cli/bin/corral.js');

/** A command that writes its process id to a file, and does not end by SIGTERM. */
const STUBBORN = `trap '' TERM; echo $$ > "$0"; while :; do sleep 0.1; done`;

let server: RunningServer;
let directory: string;
const running = new Set<TestProcess>();

beforeAll(async () => {
  server = await startCorral();
  directory = mkdtempSync(join(tmpdir(), 'corral-held-'));
});

afterEach(async () => {
  // Killing a holder also ends its command.
  await Promise.all([...running].map((child) => child.kill()));
  running.clear();
});

afterAll(async () => {
  await server.stop();
  rmSync(directory, { recursive: true, force: true });
});

class Corral {
  readonly child: TestProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly out: string; readonly err: string }>;

  constructor(args: readonly string[], command: readonly string[]) {
    const at = ['--server', `127.0.0.1:${server.clientPort}`];
    const child = new TestProcess(process.execPath, [MAIN_FILE, ...args, ...at, '--', ...command], { stdio: 'pipe' });
    running.add(child);
    this.child = child;
    this.ended = child
      .ended()
      .then(({ code }) => ({ code, out: child.stdout, err: withoutWaitingNotice(child.stderr) }));
  }
}

/** Starts a holder whose command does not end by itself, and resolves with the process id of the command. */
async function hold(
  args: readonly string[],
  script = STUBBORN,
): Promise<{ readonly corral: Corral; readonly pid: number }> {
  const file = join(directory, `${args.join('-').replaceAll('/', '_')}-${Math.random()}`);
  const corral = new Corral(args, ['sh', '-c', script, file]);
  await until(
    'the command runs',
    () => Promise.resolve(existsSync(file) && readFileSync(file, 'utf8')),
    (text) => text !== false && text !== '',
  );
  return { corral, pid: Number(readFileSync(file, 'utf8')) };
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('corral lock run', () => {
  it('gives the command its fencing token, and exits with its status', async () => {
    const ended = await new Corral(['lock', 'run', 'report'], ['sh', '-c', 'echo $CORRAL_FENCE; exit 7']).ended;
    expect(ended).toEqual({ code: 7, err: '', out: expect.stringMatching(/^\d+\n$/) });
  });

  it('ends the command after kill -9 of the holder, before the next one begins', async () => {
    const { corral, pid } = await hold(['lock', 'run', 'killed']);
    const next = new Corral(['lock', 'run', 'killed'], ['sh', '-c', `kill -0 ${pid} && echo alive || echo dead`]);
    corral.child.signal('SIGKILL');
    expect(await next.ended).toMatchObject({ code: 0, out: 'dead\n' });
  });

  it('ends the command in time while the holder is stopped', async () => {
    const { corral, pid } = await hold(['lock', 'run', 'stopped']);
    const next = new Corral(['lock', 'run', 'stopped'], ['sh', '-c', `kill -0 ${pid} && echo alive || echo dead`]);
    corral.child.signal('SIGSTOP');
    expect(await next.ended).toMatchObject({ code: 0, out: 'dead\n' });
    corral.child.signal('SIGCONT');
    expect(await corral.ended).toMatchObject({ code: 125 });
  });

  it('kills a command that ignores SIGTERM when the grant is lost', async () => {
    const { corral, pid } = await hold(['lock', 'run', 'taken']);
    const client = await Client.connect(`127.0.0.1:${server.clientPort}`);
    for (const name of await client.children('/locks/taken')) await client.delete(`/locks/taken/${name}`);
    await client.close();
    const { code, err } = await corral.ended;
    expect([code, isAlive(pid)]).toEqual([125, false]);
    expect(err).toMatch(/^corral: stopped the command: lost \/locks\/taken\/\S+\n$/);
  });

  it('passes signals on', async () => {
    const script = `trap 'exit 5' USR2; echo $$ > "$0"; while :; do sleep 0.1; done`;
    const { corral } = await hold(['lock', 'run', 'signalled'], script);
    corral.child.signal('SIGUSR2');
    expect((await corral.ended).code).toBe(5);
  });

  it('says that a command does not exist', async () => {
    const { code, err } = await new Corral(['lock', 'run', 'none'], ['no-such-command']).ended;
    expect([code, err]).toEqual([127, 'corral: failed to start no-such-command: no such command\n']);
  });
});
