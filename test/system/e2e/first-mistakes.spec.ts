/** A newcomer's mistake results in one sentence and an exit code, without a stack trace. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { TestProcess } from '../../harness/test-process.js';

const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const DEMO = join(repositoryRoot(), 'apps/demo/dist/main.js');
/** Root may read and write everything, so the tests run as another user. */
const OTHER_USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

let directory: string;
let squatter: Server;
let takenPort: number;

const file = (name: string, text: string): void => writeFileSync(join(directory, name), text);

beforeAll(async () => {
  squatter = createServer().listen(0, '127.0.0.1');
  await once(squatter, 'listening');
  takenPort = (squatter.address() as { port: number }).port;
  directory = mkdtempSync(join(tmpdir(), 'corral-mistakes-'));
  chmodSync(directory, 0o777);
  const others = 'clientPort=0\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n';
  file('a-file', 'text\n');
  file('secret.cfg', 'dataDir=data\n');
  chmodSync(join(directory, 'secret.cfg'), 0);
  mkdirSync(join(directory, 'locked'), { mode: 0 });
  file('on-a-file.cfg', `dataDir=a-file\n${others}`);
  file('below-a-file.cfg', `dataDir=a-file/data\n${others}`);
  file('log-on-a-file.cfg', `dataDir=data\ndataLogDir=a-file\n${others}`);
  file('locked.cfg', `dataDir=locked\n${others}`);
  file('nowhere.cfg', 'dataDir=data\nclientPort=0\nclientPortAddress=no-such-host.invalid\ncorral.insecure=true\n');
  file('grpc.yaml', `platform:\n  http:\n    port: 0\n  grpc:\n    port: ${takenPort}\n`);
  file('http.yaml', `platform:\n  http:\n    port: ${takenPort}\n  grpc:\n    port: 0\n`);
  const quiet = 'clients:\n  port: 0\nadmin:\n  port: 0\n';
  file('misspelt.yaml', `data:\n  directory: untouched\n${quiet}platform:\n  enabled: true\n  htpp:\n    port: 0\n`);
  const files = '  auth:\n    tokenFile: none.yaml\n  config:\n    keyFile: a-file\n  tls:\n    certFile: a-file\n';
  file('files.yaml', `data:\n  directory: untouched\n${quiet}platform:\n  enabled: true\n${files}`);
  file('no-tokens.yaml', 'platform:\n  auth:\n    tokenFile: none.yaml\n');
});

afterAll(() => {
  squatter.close();
  rmSync(directory, { recursive: true });
});

interface Ended {
  readonly code: number | null;
  /** The output on standard error. */
  readonly said: string;
}

async function run(program: string, args: readonly string[], environment = {}): Promise<Ended> {
  const child = new TestProcess(process.execPath, [program, ...args], { cwd: directory, environment, ...OTHER_USER });
  return { code: (await child.ended()).code, said: child.stderr };
}

describe('corral', () => {
  it.each([
    ['serve none.cfg', 'none.cfg: does not exist'],
    ['serve .', '.: is a directory; allowed: a zoo.cfg or a corral.yaml'],
    ['serve secret.cfg', 'secret.cfg: cannot be read: permission denied'],
    ['serve on-a-file.cfg', 'dataDir DIR/a-file is not a directory'],
    ['serve below-a-file.cfg', 'dataDir DIR/a-file/data cannot be used: DIR/a-file is not a directory'],
    ['serve log-on-a-file.cfg', 'dataLogDir DIR/a-file is not a directory'],
    ['serve locked.cfg', 'dataDir DIR/locked is not one that this user may read and write'],
    ['serve nowhere.cfg', 'no-such-host.invalid: the host name has no address'],
    ['platform none.yaml', 'none.yaml: does not exist'],
    ['platform .', '.: is a directory; allowed: a corral.yaml'],
    ['platform secret.cfg', 'secret.cfg: cannot be read: permission denied'],
    ['platform on-a-file.cfg', 'on-a-file.cfg: holds no settings; allowed: a corral.yaml'],
    ['platform http.yaml', '127.0.0.1:<port> is taken: another program listens there'],
    ['platform grpc.yaml', '127.0.0.1:<port> is taken: another program listens there'],
    [
      'platform no-tokens.yaml',
      'platform.auth.tokenFile: none.yaml: cannot be read: ENOENT: no such file or directory',
    ],
    ['export none out', 'there is no data of a Corral server in DIR/none'],
    ['export a-file out', 'there is no data of a Corral server in DIR/a-file'],
    ['export locked out', 'DIR/locked/corral/lock: permission denied'],
    ['inspect log a-file', 'a-file is not a directory'],
    ['inspect log locked', 'locked: permission denied'],
    ['inspect tree a-file', 'a-file is not a directory'],
    ['inspect tree locked', 'locked: permission denied'],
  ])('%s', async (commandLine, sentence) => {
    const { code, said } = await run(CORRAL, commandLine.split(' '));
    expect(code).toBe(1);
    expect(said).toContain(`corral: ${sentence.replaceAll('DIR', directory).replace('<port>', String(takenPort))}`);
    expect(said.trimEnd().split('\n')).toHaveLength(1);
  });

  it('a server that cannot be reached is named at once, and again at the end', async () => {
    const { code, said } = await run(CORRAL, ['get', '/', '-s', '127.0.0.1:1,no-such-host.invalid']);
    expect(code).toBe(1);
    const [first, last, ...others] = said.trimEnd().split('\n');
    expect(first).toMatch(/^corral: waiting up to 5 s for .*127\.0\.0\.1:1 \(connect ECONNREFUSED 127\.0\.0\.1:1\)/);
    expect(last).toMatch(/^corral: no server answers: .*no-such-host\.invalid:2181 \(getaddrinfo E/);
    expect(others).toEqual([]);
  });

  it('a misspelt setting of the platform stops a server before it has begun', async () => {
    const { code, said } = await run(CORRAL, ['serve', 'misspelt.yaml']);
    expect([code, said]).toEqual([1, expect.stringContaining('platform.htpp')]);
    expect(existsSync(join(directory, 'untouched'))).toBe(false);
  });

  it('all unusable files of the platform stop a server before it has begun', async () => {
    const { code, said } = await run(CORRAL, ['serve', 'files.yaml']);
    expect([code, said]).toEqual([
      1,
      expect.stringMatching(/tokenFile: none\.yaml.*\n.*keyFile: .*a-file.*\n.*tls: .*a-file/),
    ]);
    expect(existsSync(join(directory, 'untouched'))).toBe(false);
  });

  it('a variable that no command reads is named when the default server is used', async () => {
    const { said } = await run(CORRAL, ['status'], { CORRAL_CONNECT: '127.0.0.1:1' });
    const hint = 'corral: CORRAL_CONNECT has no effect; the variable for the ensemble is CORRAL_SERVER\n';
    expect(said.startsWith(hint)).toBe(true);
  });

  it("the doctor does not judge another platform by this machine's default ports", async () => {
    const environment = { CORRAL_URL: 'http://127.0.0.1:1' };
    const doctor = new TestProcess(process.execPath, [CORRAL, 'doctor'], { cwd: directory, environment });
    expect(await doctor.ended()).toMatchObject({ code: 1 });
    expect(doctor.stdout).not.toContain('2181');
    expect(doctor.stdout).toMatch(/Only the services were checked[^]*problem {2}http:\/\/127.0.0.1:1\n/);
  });

  it('CORRAL_URL is called useless neither by the doctor, which reads it, nor by a command with an address', async () => {
    const environment = { CORRAL_URL: 'http://127.0.0.1:1' };
    const saidBy = async (...words: string[]): Promise<string> => (await run(CORRAL, words, environment)).said;
    expect(await saidBy('doctor')).not.toContain('CORRAL_URL has no effect');
    expect(await saidBy('status', '127.0.0.1:1')).not.toContain('CORRAL_URL has no effect');
    expect(await saidBy('status')).toContain('CORRAL_URL has no effect');
  });

  it.each([
    ['sevre', "unknown command 'sevre'; did you mean serve?"],
    ['platform --sever a:1', "unknown option '--sever'; did you mean --server?"],
    ['get', "missing required argument 'path'; write: corral get <path>"],
    ['get / -s a:b:c', '--server: "a:b:c" is not a host such as 10.0.0.1:2181'],
    ['set /a', "missing required argument 'data'; write: corral set <path> <data>"],
    ['set /a good morning', 'too many arguments; write: corral set <path> <data>; put quotes around text with spaces'],
    ['ls /a /b', 'too many arguments; write: corral ls [path]'],
    ['delete / --recursive', 'the root cannot be deleted; name a znode below it'],
    ['status x:y', 'a member is HOST, HOST:PORT or [IPV6]:PORT, not "x:y"'],
    ['export data', "missing required argument 'out'; write: corral export <dir> <out>"],
  ])('%s, which makes no sense', async (commandLine, sentence) => {
    const { code, said } = await run(CORRAL, commandLine.split(' '));
    expect(code).toBe(2);
    expect(said).toContain(`corral: ${sentence}`);
    expect(said.trimEnd().split('\n')).toHaveLength(1);
  });
});

describe('the demo', () => {
  it.each([
    ['discount 20', { CORRAL_SERVER: '127.0.0.1:1' }, 'no server answers at 127.0.0.1:1; is one running? (npm start)'],
    ['discount 20', { CORRAL_SERVER: 'a:b:c' }, 'CORRAL_SERVER: "a:b:c" is not a host'],
    ['storefront', { DEMO_PORT: 'high' }, 'DEMO_PORT: "high"; allowed: an integer from 0 to 65535'],
    ['storefront', { CORRAL_LOCAL: 'true', DEMO_PORT: '<port>' }, '127.0.0.1:<port> is taken'],
  ])('%s with %j', async (commandLine, environment: Record<string, string>, sentence) => {
    const port = String(takenPort);
    const env = Object.fromEntries(
      Object.entries(environment).map(([key, value]) => [key, value.replace('<port>', port)]),
    );
    const { code, said } = await run(DEMO, commandLine.split(' '), env);
    expect(code).toBe(1);
    expect(said.trimEnd().split('\n').at(-1)).toContain(`demo: ${sentence.replace('<port>', port)}`);
    expect(said).not.toMatch(/^ {4}at /m);
  });

  it('shows its commands to who gets one wrong', async () => {
    const { code, said } = await run(DEMO, ['discont', '20']);
    expect([code, said]).toEqual([2, expect.stringContaining('usage: node apps/demo/dist/main.js')]);
  });
});
