/** Express, Fastify, Next.js and Nest, each with one installed package of Corral. Needs the registry of npm, nginx and openssl. */
import { connect } from '@corral/sdk';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DEFAULT_PORT_RANGE, takeFreePorts, TestProcess } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { CORRAL } from '../../../system/e2e/nest/secured-platform.js';
import { packRepository, Project } from '../project.js';
import { startProxiedCluster } from './proxied-cluster.js';
import { FILES, NEST_SERVICE } from './services.js';

const NAMES = ['express', 'fastify', 'next', 'nest'];
const folder = mkdtempSync(join(tmpdir(), 'corral-frameworks-'));
const projectOf = (name: 'nest' | 'sdk', npm: Record<string, string>) =>
  new Project(join(folder, name), {
    type: 'module',
    tarballs: packRepository(join(folder, `vendor-${name}`), `--pack-${name}`).slice(0, 1),
    npm: { zod: '4', '@types/node': '20', ...npm },
  });
const plain = projectOf('sdk', { express: '5', fastify: '5', next: '16', react: '19', 'react-dom': '19' });
const nest = projectOf('nest', { '@nestjs/common': '11', '@nestjs/core': '11', '@nestjs/platform-express': '11' });
const replicas = new Map<string, TestProcess>();
let cluster: Awaited<ReturnType<typeof startProxiedCluster>>;

/** Stops each old replica when the new one's readiness probe passes. */
async function deploy(format: 'cjs' | 'mjs') {
  for (const [index, name] of NAMES.entries()) {
    const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const environment = {
      ...cluster.variables,
      PORT: String(port),
      NEXT: NAMES.at(index - 1)!,
      NEXT_TELEMETRY_DISABLED: '1',
      NODE_ENV: 'production',
    };
    const [cwd, file] = name === 'nest' ? [nest.folder, 'dist/main.js'] : [plain.folder, `${name}.${format}`];
    const old = replicas.get(name);
    replicas.set(name, new TestProcess(process.execPath, [file], { cwd, environment }));
    await until(
      `${name} is ready`,
      () => fetch(`http://127.0.0.1:${port}/ready`),
      ({ ok }) => ok,
    );
    await old?.stop();
  }
}

async function release(discount: number) {
  const command = new TestProcess(
    process.execPath,
    [CORRAL, 'config', 'set', 'shop/web', `discount=${discount}`, '--wait'],
    { environment: cluster.variables },
  );
  await command.ended();
  return `${command.exitCode} ${command.output}`;
}

beforeAll(async () => {
  await Promise.all([plain.install(), nest.install().then(() => nest.compile({ main: NEST_SERVICE }))]);
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(plain.folder, file)), { recursive: true });
    writeFileSync(join(plain.folder, file), text);
  }
  await plain.run('env', ['NEXT_TELEMETRY_DISABLED=1', 'NODE_ENV=production', 'node_modules/.bin/next', 'build']);
  cluster = await startProxiedCluster(folder);
}, 900_000);
afterAll(async () => {
  await Promise.all([...replicas.values()].map((replica) => replica.kill()));
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
});

it('no call fails through a bad release, a cut-off platform, a change of CA and a rolling update', async () => {
  expect(await release(1)).toMatch(/^0 /);
  await deploy('mjs');
  const { CORRAL_CA_FILE: caFile, CORRAL_TOKEN: token, CORRAL_URL: url } = cluster.variables;
  const caller = await connect({ url, token, caFile });
  const callAll = () =>
    Promise.all(NAMES.map((name) => caller.fetch(`http://${name}/call`).then((answer) => answer.text(), String)));
  const calls: Promise<string[]>[] = [];
  const load = setInterval(() => calls.push(callAll()), 200);
  try {
    expect(await release(95)).toMatch(/^1 [^]*discount: /);
    expect(await release(2)).toMatch(/^0 /);
    cluster.cutOffPlatform();
    await cluster.changeCa();
    // A lease that is not renewed has ended by then.
    await delay(20_000);
    await deploy('cjs');
    expect([await release(3), await callAll()]).toEqual([expect.stringMatching(/^0 /), ['3', '3', '3', '3']]);
  } finally {
    clearInterval(load);
    await Promise.all(calls);
    await caller.close();
  }
  expect(new Set([...(await Promise.all(calls)).flat(), '3'])).toEqual(new Set(['1', '2', '3']));
}, 600_000);

it.each([[], ['--no-experimental-require-module']].map((flags) => [flags]))(
  'the package reads a large local file in its worker thread, with the flags %j',
  async (flags) => {
    writeFileSync(
      join(plain.folder, 'large.yaml'),
      `NAME: tea\nitems:\n${'  - an item of a long list\n'.repeat(20_000)}`,
    );
    const command = [
      'CORRAL_LOCAL=large.yaml',
      process.execPath,
      ...flags,
      '--require',
      '@corral/sdk/env',
      '--print',
      'process.env.NAME',
    ];
    expect(await plain.run('env', command)).toBe('tea\n');
  },
);
