/** The `corral` command against a coordinator, both as processes: what a person sees. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { formatSessionId } from '@corral/primitives';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type RunningServer, startCorral } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { TestProcess } from '../../harness/test-process.js';
import { until } from '../../harness/until.js';
import { withoutWaitingNotice } from './waiting-notice.js';

const MAIN_FILE = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const NO_SERVER = '127.0.0.1:1';

let server: RunningServer;

beforeAll(async () => {
  server = await startCorral();
});

afterAll(async () => {
  await server.stop();
});

function start(...args: string[]): TestProcess {
  return new TestProcess(process.execPath, [MAIN_FILE, ...args], { stdio: 'pipe' });
}

/** Runs a command to its end. */
async function run(args: readonly string[], input = ''): Promise<{ code: number | null; out: string; err: string }> {
  const command = start(...args);
  command.child.stdin?.end(input);
  const { code } = await command.ended();
  const { stdout: out, stderr: err } = command;
  return { code, out, err: args.includes(NO_SERVER) ? err : withoutWaitingNotice(err) };
}

/** Runs a command that must succeed, and returns its output. */
async function corral(...args: string[]): Promise<string> {
  const { code, out, err } = await run([...args, '--server', `127.0.0.1:${server.clientPort}`]);
  expect([code, err]).toEqual([0, '']);
  return out;
}

describe('the corral command', () => {
  it('creates, prints, changes, lists and deletes', async () => {
    expect(await corral('create', '/shop/price', '10', '--parents')).toBe('/shop/price\n');
    expect(await corral('get', '/shop/price')).toBe('10\n');
    expect(await corral('set', '/shop/price', '12', '--version', '0')).toBe('');
    expect(await corral('get', '/shop/price', '--raw')).toBe('12');
    expect(await corral('ls', '/shop')).toBe('price\n');
    expect(await corral('stat', '/shop/price')).toMatch(/^version: +1$/m);
    expect(await corral('ls', '-r')).toContain('/shop/price\n');
    await corral('delete', '/shop', '--recursive');
    expect(await corral('ls')).toBe('zookeeper\n');
  });

  it('makes numbers, containers and znodes with a time to live', async () => {
    expect(await corral('create', '/n-', '--sequential')).toMatch(/^\/n-\d{10}\n$/);
    await corral('create', '/c', '--container');
    await corral('create', '/t', '--ttl', '60000');
    expect(await corral('ls')).toMatch(/^c\n.*\nt\n/s);
  });

  it('says how a znode comes to be whose parent is not there', async () => {
    const { code, err } = await run(['create', '/no/parent', '--server', `127.0.0.1:${server.clientPort}`]);
    expect([code, err]).toEqual([1, 'corral: create /no/parent: its parent does not exist (--parents creates it)\n']);
  });

  it('takes data from standard input', async () => {
    const at = ['--server', `127.0.0.1:${server.clientPort}/`];
    await run(['create', '/in', '-', ...at], 'from a pipe');
    expect(await corral('get', '/in')).toBe('from a pipe\n');
  });

  it('watches a znode until it is told to stop', async () => {
    const child = start('watch', '/watched', '--server', `127.0.0.1:${server.clientPort}`);
    await child.untilOutput(/does not exist\n/);
    await corral('create', '/watched', 'one');
    await child.untilOutput(/version 0: one\n/);
    await corral('set', '/watched', 'two');
    await child.untilOutput(/version 1: two\n/);
    expect(await child.stop('SIGINT')).toEqual({ code: 0, signal: null });
  });

  it.each([
    [['get', '/none'], 1, 'corral: get /none: no such znode\n'],
    [['create', '/zookeeper', 'x'], 1, 'corral: create /zookeeper: the znode exists already\n'],
    [['get', 'none'], 2, 'corral: "none" is not a path: path must start with /\n'],
    [['get'], 2, "corral: missing required argument 'path'; write: corral get <path>\n"],
    [['set', '/a', 'x', '--version', 'two'], 2, "'two' is invalid. It must be a whole number from 0 on"],
    [['create', '/a', '--container', '--sequential'], 2, 'corral: --container cannot be combined'],
    [['ls', '--auth-file', '/dev/null'], 2, 'corral: /dev/null: must have lines of a scheme and its data'],
  ])('says what is wrong with %j', async (args, code, sentence) => {
    const ended = await run([...args, '--server', `127.0.0.1:${server.clientPort}`]);
    expect([ended.code, ended.out]).toEqual([code, '']);
    expect(ended.err).toContain(sentence);
    expect(ended.err.trimEnd().split('\n')).toHaveLength(1);
  });

  it('reports what is open', async () => {
    const { code, out } = await run(['doctor', join(server.directory, 'zoo.cfg')]);
    expect([code, out]).toEqual([0, expect.stringMatching(/^warning {2}127\.0\.0\.1:\d+ \(\/.*\)$/m)]);
    expect(out).toMatch(/^ +to do: corral acl close FILE/m);
    expect(out).toMatch(/\n0 problems, 2 warnings\n$/);
    const skipping = join(server.directory, 'skipping.cfg');
    writeFileSync(skipping, `${readFileSync(join(server.directory, 'zoo.cfg'), 'utf8')}skipACL=yes\n`);
    const asJson = await run(['doctor', skipping, '--output', 'json']);
    expect(asJson.code).toBe(1);
    expect(JSON.parse(asJson.out)).toMatchObject({ findings: [{ severity: 'problem', fix: 'skipACL=no' }, {}, {}] });
  });

  it('runs the lines of a script in one shell, until one fails', async () => {
    const script = '# a comment\ncreate /s "a b"\nget /s\nget /none\nls /\n';
    const ended = await run(['shell', '--server', `127.0.0.1:${server.clientPort}`], script);
    expect(ended).toEqual({ code: 1, out: '/s\na b\n', err: 'corral: get /none: no such znode\n' });
  });

  it('closes the session of another client', async () => {
    const client = await Client.connect(`127.0.0.1:${server.clientPort}`);
    const id = formatSessionId(client.sessionId);
    expect(await corral('session', 'list')).toContain(id);
    await corral('session', 'close', id);
    await until(
      'the client has a new session',
      async () => formatSessionId(client.sessionId),
      (now) => now !== id,
    );
    await client.close();
  });

  it('ends quietly when its reader has had enough, as head does', async () => {
    const help = start('--help');
    help.child.stdout?.destroy();
    expect([(await help.ended()).code, help.stderr]).toEqual([141, '']);
  });

  it('says that no server answers', async () => {
    const { code, err } = await run(['ls', '--server', NO_SERVER]);
    expect(code).toBe(1);
    expect(err.split('\n')).toEqual([
      'corral: waiting up to 5 s for 127.0.0.1:1 (connect ECONNREFUSED 127.0.0.1:1)',
      'corral: no server answers at 127.0.0.1:1; is one running? (corral serve)',
      '',
    ]);
  });
});
