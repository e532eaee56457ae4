/** `corral init --production`, and all that it writes, as an operator uses it. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { returnPorts, RunningProgram, takeFreePorts } from '../../harness/index.js';
import { HttpsApi } from './https-api.js';
import { until } from '../../harness/until.js';

const MAIN = 'apps/cli/bin/corral.js';
/** Three members and a platform on one machine listen at these ports by default. */
const PORTS = [2281, 2282, 2283, 2888, 2889, 2890, 3888, 3889, 3890, 8180, 8280, 8380, 8181, 8182];

const root = mkdtempSync(join(tmpdir(), 'corral-production-'));
const directory = join(root, 'shop');
const programs: RunningProgram[] = [];
let ports: number[] = [];

/** Runs the command to its end, in the environment that a file of the directory gives. */
async function corral(environmentOf: string, ...args: string[]): Promise<{ code: number | undefined; output: string }> {
  const program = new RunningProgram(MAIN, args, environment(environmentOf));
  await program.ended();
  return { code: program.exitCode, output: program.output };
}

const environment = (name: string): Record<string, string> =>
  name === '' ? {} : (parseEnv(readFileSync(join(directory, name, 'env'), 'utf8')) as Record<string, string>);

/** A port follows a colon. The same digits also occur by chance in hashes, secrets and paths, which must not change. */
const withPorts = (text: string): string =>
  text.replace(/(?<=(?:\d|[Pp]ort): ?)\d{4}(?=[:,]|$)/gm, (port) => String(ports[PORTS.indexOf(Number(port))] ?? port));

/** Replaces the default ports in the generated files, because other programs on this machine may use them. */
function usePorts(): void {
  const texts = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /(yaml|env)$/.test(file),
  );
  for (const file of texts.map((name) => join(directory, name))) {
    writeFileSync(file, withPorts(readFileSync(file, 'utf8')));
  }
  const platform = join(directory, 'platform', 'platform.yaml');
  const text = readFileSync(platform, 'utf8');
  writeFileSync(
    platform,
    text
      .replace('  http:\n', `  http:\n    port: ${ports[12]}\n`)
      .replace('  grpc:\n', `  grpc:\n    port: ${ports[13]}\n`),
  );
}

beforeAll(async () => {
  ports = await takeFreePorts({ first: 25_000, last: 25_999 }, PORTS.length + 1);
  expect(await corral('', 'init', '--production', directory, '--services', 'pricing')).toMatchObject({ code: 0 });
  usePorts();
  const members = [1, 2, 3].map((id) => ['serve', join(directory, `member-${id}`, 'corral.yaml')]);
  for (const args of [...members, ['platform', join(directory, 'platform', 'platform.yaml')]]) {
    programs.push(new RunningProgram(MAIN, args));
  }
  await until(
    'three members',
    () => corral('operator', 'status'),
    ({ code }) => code === 0,
    60_000,
  );
}, 120_000);

afterAll(async () => {
  await Promise.all(programs.map((program) => program.stop('SIGKILL')));
  returnPorts(ports);
  rmSync(root, { recursive: true });
});

it('lets the operator have another member lead', async () => {
  const { output } = await corral('operator', 'members', 'lead', '1');
  const { output: other } = await corral('operator', 'members', 'lead', '2');
  // Either member may have been the leader already, so the test checks only that neither command was refused.
  expect([output, other].join()).not.toMatch(/NoAuth|rejected|disabled/i);
  expect((await corral('operator', 'status')).output).toMatch(/leader/);
});

it('writes secrets that only their owner can read, once', async () => {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));
  const written = files.filter((file) => !file.includes('/data'));
  expect(written.filter((file) => (statSync(file).mode & 0o077) !== 0)).toEqual([]);
  const again = await corral('', 'init', '--production', directory);
  expect(again).toMatchObject({ code: 1, output: expect.stringContaining('is not empty') as unknown });
});

it('begins closed: the operator may do everything, a service registers itself, others may not write', async () => {
  const plan = () => corral('operator', 'acl', 'close', join(directory, 'operator', 'acl.yaml'));
  await until('the members close the tree', plan, ({ output }) => output.includes('all ACLs are as they should be'));
  expect(await corral('operator', 'create', '/orders', 'x')).toMatchObject({ code: 0 });
  expect(await corral('pricing', 'create', '/services/pricing/1', '{}', '--parents')).toMatchObject({ code: 0 });
  const denied = { code: 1, output: expect.stringContaining('not permitted') as unknown };
  expect(await corral('pricing', 'create', '/services/checkout/1', '{}', '--parents')).toMatchObject(denied);
  const stranger = { ...environment('pricing'), CORRAL_CERT_FILE: '' };
  const program = new RunningProgram(MAIN, ['ls', '/'], stranger);
  await program.ended();
  expect(program.output).toMatch(/^corral: .* it wants a certificate of the client/);
});

it.each([
  ['closes a new tree', 0, 1],
  ['leaves a tree open that has been in use', 3_600_000, 0],
])(
  'with only the login of the platforms, as in the chart, a member %s',
  async (_name, ageMs, code) => {
    const [file, server] = [join(root, `${ageMs}.cfg`), ['--server', `127.0.0.1:${ports[14]}`]];
    const serve = async (setting: string, variables = {}): Promise<RunningProgram> => {
      writeFileSync(
        file,
        `dataDir=${file}.data\nclientPort=${ports[14]}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n${setting}`,
      );
      programs.push(new RunningProgram(MAIN, ['serve', file], variables));
      await until(
        'the member serves',
        () => corral('', 'ls', '/', ...server),
        (result) => result.code === 0,
        30_000,
      );
      return programs.at(-1)!;
    };
    const earlier = await serve('', {
      NODE_OPTIONS: `--import=data:text/javascript,{const{now}=Date;Date.now=()=>now()-${ageMs}}`,
    });
    await corral('', 'create', '/orders', 'x', ...server);
    await earlier.stop('SIGTERM');
    const member = await serve(`corral.initialRolesAuthFile=${join(directory, 'platform', 'platform.auth')}`);
    const write = () => corral('', 'set', '/', 'y', ...server);
    await until('the roles are decided', write, (result) => result.code === code);
    expect([(await write()).code, member.output.includes('closed the tree')]).toEqual([code, code === 1]);
    await member.stop('SIGTERM');
  },
  90_000,
);

it('lets callers of the platform in by their token only', async () => {
  const base = `https://127.0.0.1:${ports[12]}`;
  const ca = readFileSync(join(directory, 'operator', 'ca.pem'), 'utf8');
  const operator = new HttpsApi(base, { ca, token: environment('operator')['CORRAL_TOKEN'] });
  await until(
    'the platform',
    () => operator.get('/v1/registry/services'),
    ({ status }) => status === 200,
    60_000,
  );
  // The operator must be an admin of everything, or the console hides znodes and sessions.
  expect((await operator.get('/v1/me')).body).toMatchObject({ isAdminOfEverything: true });
  expect((await new HttpsApi(base, { ca }).get('/v1/registry/services')).status).toBe(401);
});

it('shows the version of every server, but only members in JSON', async () => {
  const { output } = await corral('operator', 'status');
  expect(output.match(/ corral \d+\.\d+\.\d+/g)).toHaveLength(4);
  expect(output).toContain(`:${ports[12]}  registered`);
  expect(JSON.parse((await corral('operator', 'status', '--output', 'json')).output)).toHaveLength(3);
});

it('has no problems that the doctor could find', async () => {
  const healthy = { code: 0, output: expect.stringMatching(/^0 problems, \d warnings?$/m) as unknown };
  expect(await corral('operator', 'doctor')).toMatchObject(healthy);
  for (const file of ['member-2/corral.yaml', 'platform/platform.yaml']) {
    expect(await corral('', 'doctor', join(directory, file))).toMatchObject(healthy);
  }
});

it('closes the root of another environment until it has roles of its own', async () => {
  const staging = ['--server', `${environment('operator')['CORRAL_SERVER']}/staging`];
  await corral('operator', 'create', '/staging');
  expect(await corral('operator', 'config', 'set', 'shop/pricing', 'a=1', ...staging)).toMatchObject({ code: 0 });
  const read = () => corral('pricing', 'ls', '/staging/corral');
  expect((await read()).output).toContain('not permitted');
  await corral('operator', 'acl', 'close', join(directory, 'operator', 'acl.yaml'), '--apply', ...staging);
  expect(await read()).toMatchObject({ code: 0 });
  expect((await corral('operator', 'doctor')).output).not.toContain('/staging');
});

it('has a problem once the credentials of the platform are cut off', async () => {
  const file = join(directory, 'platform', 'platform.auth');
  writeFileSync(file, readFileSync(file, 'utf8').trimEnd().slice(0, -1));
  expect(await corral('operator', 'doctor', join(directory, 'platform', 'platform.yaml'))).toMatchObject({
    code: 1,
    output: expect.stringContaining('the ensemble denies the credentials') as unknown,
  });
});
