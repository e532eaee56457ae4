/** The built watchdog, with a shell script as its emergency stop. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, expect, it } from '@jest/globals';
import type { WatchdogOrder } from './watchdog-process.js';

const PROGRAM = join(process.cwd(), 'libs/extensions/agent/dist/watchdog-process.js');
const home = mkdtempSync(join(tmpdir(), 'corral-watchdog-'));
afterAll(() => rmSync(home, { recursive: true }));

const inMs = (delayMs: number): number => Number(process.hrtime.bigint() / 1_000_000n) + delayMs;
const NEVER_MS = 3_600_000;

function start(script = '') {
  const cwd = mkdtempSync(join(home, 'case-'));
  const child = spawn(process.execPath, [PROGRAM], { env: {} });
  const args = ['-c', `echo $NAME >> stops; ${script}`];
  const stops = (): string => (existsSync(join(cwd, 'stops')) ? readFileSync(join(cwd, 'stops'), 'utf8') : '');
  return {
    child,
    stops,
    tool: (NAME: string) => ({ program: '/bin/sh', args, cwd, env: { NAME }, busyText: 'BUSY' }),
    // The orders go in one write, so that they arrive together, as they do after a stall.
    send: (...orders: WatchdogOrder[]) => child.stdin.write(orders.map((each) => `${JSON.stringify(each)}\n`).join('')),
    async endAgent(rest = '') {
      child.stdin.end(rest);
      const [log] = await Promise.all([text(child.stderr), once(child, 'exit')]);
      return { log, stops: stops() };
    },
  };
}

it('stops the primary once at the deadline, and survives the signals of a service manager', async () => {
  const { child, send, stops, tool } = start();
  send({ deadlineMs: inMs(20), tool: tool('first') });
  expect(String(await once(child.stderr, 'data'))).toContain('stopped the primary');
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) child.kill(signal);
  child.stdin.end();
  expect([await once(child, 'exit'), stops()]).toEqual([[0, null], 'first\n']);
});

it('runs the newest emergency stop when the agent dies in the middle of an order', async () => {
  const { endAgent, send, tool } = start();
  send({ deadlineMs: inMs(-1), tool: tool('old') }, { deadlineMs: inMs(NEVER_MS), tool: tool('new') });
  send({ deadlineMs: inMs(NEVER_MS) });
  expect(await endAgent('{"deadl')).toMatchObject({ stops: 'new\n' });
});

it('does nothing once it is disarmed', async () => {
  const { endAgent, send, tool } = start();
  send({ deadlineMs: inMs(-1), tool: tool('first') }, {});
  expect(await endAgent()).toEqual({ log: '', stops: '' });
});

it('repeats the stop while the database is busy, and after no other failure', async () => {
  const { endAgent, send, tool } = start(
    'n=0; while read x; do n=$((n+1)); done < stops; [ $n -lt 3 ] && echo BUSY >&2; exit 1',
  );
  send({ deadlineMs: inMs(NEVER_MS), tool: tool('x') });
  expect(await endAgent()).toEqual({ log: expect.stringContaining('without success'), stops: 'x\nx\nx\n' });
});

it.each([
  ['stops the primary at the deadline', false, 'x\n'],
  ['ends early once the next agent has deleted its file', true, ''],
])('outlives an agent that restarts, and %s', async (_name, isRelieved, stops) => {
  const { endAgent, send, tool } = start();
  const whileFile = { path: join(home, `file-${String(isRelieved)}`), text: 'first' };
  writeFileSync(whileFile.path, whileFile.text);
  const deadlineMs = inMs(isRelieved ? NEVER_MS : 500);
  send({ deadlineMs, whileFile, tool: tool('x') });
  const ended = endAgent();
  if (isRelieved) rmSync(whileFile.path);
  expect(await ended).toMatchObject({ stops });
  expect(inMs(0) >= deadlineMs - 1).toBe(!isRelieved);
});

it('leaves the note of a crashed agent, and ends when the next agent has taken it', async () => {
  const { endAgent, send, tool } = start();
  const crashFile = { path: join(home, 'crash'), text: 'note' };
  send({ deadlineMs: inMs(NEVER_MS), crashFile, tool: tool('x') });
  const ended = endAgent();
  while (!existsSync(crashFile.path) || readFileSync(crashFile.path).length === 0) await delay(10);
  expect(readFileSync(crashFile.path, 'utf8')).toBe('note');
  rmSync(crashFile.path);
  expect(await ended).toMatchObject({ stops: '' });
});

it.each(['echo b 1', 'true', 'echo b $$; exit 1'])('gets no renewal from the replies of "%s"', async (script) => {
  const { endAgent, send, tool } = start();
  send({
    deadlineMs: inMs(800),
    crashFile: { path: join(mkdtempSync(join(home, 'note-')), 'crash'), text: 'note' },
    tool: tool('x'),
    replyProbe: { program: '/bin/sh', args: ['-c', script] },
    replies: { count: 1, renewalMs: 1000 },
  });
  expect(await endAgent()).toMatchObject({ stops: 'x\n' });
});
