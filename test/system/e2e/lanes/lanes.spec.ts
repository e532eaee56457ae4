/** Lanes with real processes: `corral run --upstream` -> gateway (SDK) -> orders -> pricing -> tax (Nest, over each transport). */
import type { LaneMember } from '@corral/registry';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { takeFreePorts, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { DEFAULT_PORT_RANGE } from '../../../harness/server-options.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../platform/platform-process.js';

const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const PROGRAMS = join(repositoryRoot(), 'test/dist/system/e2e/lanes');
const PROTO = `syntax = "proto3"; package hops;
message Empty {} message Text { string text = 1; } service Hops { rpc Trace (Empty) returns (Text); }`;
/** This program has no library of Corral. It answers with the header that it has got. */
const ECHO = `require('http').createServer((q, r) => q.url === '/crash' ? process.exit(1) : r.end(process.env.LABEL + ' ' + q.headers.baggage))
  .listen(process.env.PORT, '127.0.0.1')`;
const TRANSPORTS = ['http', 'tcp', 'grpc'];
const NEXT: Readonly<Record<string, string>> = { orders: 'pricing', pricing: 'tax' };
const EXPECTED = {
  '': 'orders pricing tax',
  'pr-1': 'orders pricing tax@pr-1!',
  'pr-2': 'orders pricing@pr-2 tax',
  unknown: 'orders pricing tax',
};

const home = mkdtempSync(join(tmpdir(), 'corral-lanes-'));
const programs: TestProcess[] = [];
const running = new Map<string, TestProcess>();
let httpPort: number;
let edgePort: number;
let server: PlatformProcess;

const freePort = async (): Promise<number> => (await takeFreePorts(DEFAULT_PORT_RANGE, 1))[0]!;
const corral = (line: string) =>
  PlatformProcess.run({ commandLine: line.split(' '), environment: { CORRAL_URL: server.url } });

function node(args: string[], variables: NodeJS.ProcessEnv = {}): TestProcess {
  const environment = { CORRAL_URL: server.url, NO_COLOR: '1', ...variables };
  programs.push(new TestProcess(process.execPath, args, { environment }));
  return programs.at(-1)!;
}

async function startServer(): Promise<void> {
  const environment = { ...ANY_PORTS, CORRAL_PLATFORM_HTTP_PORT: String(httpPort) };
  server = await PlatformProcess.start({ commandLine: ['serve', 'corral.yaml'], directory: home, environment });
}

/** Starts a replica, and then stops its predecessor, as a rolling update does. */
async function deploy(label: string): Promise<void> {
  const [SERVICE, CORRAL_LANE] = label.split('@') as [string, string?];
  const ports = { TCP_PORT: String(await freePort()), GRPC_PORT: String(await freePort()) };
  const names = { CORRAL_LANE, SERVICE, LABEL: label, NEXT: NEXT[SERVICE], PROTO: join(home, 'hops.proto') };
  const replica = node([join(PROGRAMS, 'hop.js')], { ...ports, ...names });
  await replica.untilOutput(/registered service/);
  await replica.untilOutput(/Nest application successfully started/);
  const predecessor = running.get(label);
  running.set(label, replica);
  await predecessor?.stop();
}

async function get(url: string, lane = ''): Promise<string> {
  const headers: Record<string, string> = lane === '' ? {} : { baggage: `user=ann, corral-lane=${lane}` };
  return (await fetch(url, { headers })).text();
}

const trace = (transport: string, lane: string): Promise<string> =>
  get(`http://127.0.0.1:${edgePort}/trace/${transport}`, lane).catch(String);

const untilTrace = (lane: string, expected: string, transport = 'http') =>
  until(
    `lane "${lane}" answers "${expected}" over ${transport}`,
    () => trace(transport, lane),
    (text) => text.includes(expected),
  );

const members = async (): Promise<string[]> => {
  const listed = (await (await fetch(`${server.url}/v1/registry/lanes`)).json()) as { members: LaneMember[] };
  return listed.members.map(({ lane, service, state }) => `${lane} ${service} ${state}`);
};

beforeAll(async () => {
  [httpPort, edgePort] = [await freePort(), await freePort()];
  writeFileSync(join(home, 'corral.yaml'), 'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n');
  writeFileSync(join(home, 'hops.proto'), PROTO);
  await startServer();
  expect(await corral('config set shop/tax rate=1')).toMatchObject({ code: 0 });
  expect(await corral('config set shop/tax mark=! --profile pr-1')).toMatchObject({ code: 0 });
  node([join(PROGRAMS, 'gateway.js')], { PORT: String(await freePort()) });
  node([CORRAL, 'run', '--upstream', `gateway:${edgePort}`]);
  await Promise.all(['orders', 'pricing', 'tax', 'tax@pr-1', 'pricing@pr-2'].map(deploy));
  for (const transport of TRANSPORTS)
    for (const [lane, expected] of Object.entries(EXPECTED)) await untilTrace(lane, expected, transport);
}, 240_000);

afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()));
  await server.stop('SIGKILL');
  rmSync(home, { recursive: true });
});

it('keeps every request in its lane, through deployments of both kinds and a restart of Corral', async () => {
  const answers = new Set<string>();
  let isOver = false;
  const load = TRANSPORTS.flatMap((transport) =>
    Object.keys(EXPECTED).map(async (lane) => {
      for (; !isOver; await delay(50)) answers.add(`${transport} ${lane}: ${await trace(transport, lane)}`);
    }),
  );
  try {
    await Promise.all([deploy('pricing'), deploy('tax@pr-1')]);
    await server.stop();
    await startServer();
    await Promise.all([deploy('tax'), deploy('pricing@pr-2')]);
  } finally {
    isOver = true;
    await Promise.all(load);
  }
  const expected = TRANSPORTS.flatMap((transport) =>
    Object.entries(EXPECTED).map(([lane, text]) => `${transport} ${lane}: ${text}`),
  );
  expect([...answers].sort()).toEqual(expected.sort());
  expect(await members()).toEqual(['pr-1 tax serving', 'pr-2 pricing serving']);
}, 300_000);

it('fails the calls of a crashed preview until its lane is removed, and falls back when one leaves', async () => {
  await running.get('pricing@pr-2')!.kill();
  expect(await trace('http', 'pr-2')).not.toContain('orders');
  for (const transport of TRANSPORTS) await untilTrace('pr-2', 'has crashed', transport);
  expect((await corral('lane list')).output).toMatch(/pr-2 +pricing +crashed/);
  expect(await trace('tcp', '')).toBe(EXPECTED['']);
  expect((await corral('lane remove pr-2')).output).toBe('removed lane pr-2 from pricing\n');
  await untilTrace('pr-2', EXPECTED['']);

  await running.get('tax@pr-1')!.stop();
  await until(
    'pr-1 falls back',
    () => trace('grpc', 'pr-1'),
    (text) => text === EXPECTED[''],
  );
  expect(await members()).toEqual([]);
});

it('fails the calls of a preview that does not start', async () => {
  const names = { CORRAL_LANE: 'broken', SERVICE: 'tax', LABEL: 'tax@broken', PROTO: join(home, 'hops.proto') };
  const ports = { TCP_PORT: String(await freePort()), GRPC_PORT: String(await freePort()) };
  await node([join(PROGRAMS, 'hop.js')], { ...names, ...ports }).ended();
  expect(await corral('lane add typo pricing txa')).toMatchObject({
    code: 1,
    output: expect.stringContaining('txa has no'),
  });
  expect((await corral('lane add unborn pricing')).output).toBe('added lane unborn to pricing\n');
  expect(await members()).toEqual(['broken tax missing', 'unborn pricing missing']);
  for (const lane of ['broken', 'unborn']) await untilTrace(lane, 'has crashed');
});

it('runs any program in a lane, and serves that lane to a browser', async () => {
  const startEcho = async (LABEL: string, CORRAL_LANE?: string): Promise<TestProcess> => {
    const PORT = String(await freePort());
    const flags = ['--service', 'echo', '--port', PORT, '--address', '127.0.0.1'];
    return node([CORRAL, 'run', ...flags, '--', process.execPath, '-e', ECHO], { CORRAL_LANE, LABEL, PORT });
  };
  const [crashing] = await Promise.all([startEcho('new', 'pr-3'), startEcho('old')]);
  await until('the preview serves', members, (seen) => seen.includes('pr-3 echo serving'));
  expect(await corral('lane proxy pr-4 echo')).toMatchObject({ code: 1, output: expect.stringContaining('no lane') });
  const proxy = node([CORRAL, 'lane', 'proxy', 'pr-3', 'echo', '--port', String(await freePort())]);
  const [url] = await proxy.untilOutput(/http:\S+/);
  expect(await get(url, 'other')).toBe('new user=ann,corral-lane=pr-3');

  await get(`${url}/crash`);
  await crashing.ended();
  await until(
    'the crash is named',
    () => get(url),
    (text) => text.includes('has crashed'),
  );
  const successor = await startEcho('newer', 'pr-3');
  await until(
    'the successor serves',
    () => get(url),
    (text) => text === 'newer corral-lane=pr-3',
  );
  await successor.stop();
  await until(
    'the lane falls back',
    () => get(url),
    (text) => text === 'old corral-lane=pr-3',
  );
  expect(await proxy.stop()).toMatchObject({ code: 0 });
});
