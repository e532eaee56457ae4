/** Real process managers, bundlers and libraries run an application without Corral and with it. Needs the registry of npm. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { takeFreePorts, TestProcess } from '../../harness/index.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { cleansUp, outcomeOf, RESTART, WrapperStage } from '../../system/e2e/wrappers/stage.js';
import { packRepository, Project } from './project.js';

const PORTS = { first: 28_700, last: 28_749 };
const INSTALL_MS_MAX = 900_000;
const REDIS = '/usr/bin/redis-server';
const NPM = {
  '@opentelemetry/api': '^1',
  '@opentelemetry/auto-instrumentations-node': 'latest',
  axios: '^1',
  bullmq: '^5',
  esbuild: 'latest',
  pm2: 'latest',
  tsx: '^4',
  webpack: '^5',
};

const folder = mkdtempSync(join(tmpdir(), 'corral-wrappers-'));
const [tarball] = packRepository(join(folder, 'vendor'), '--pack-sdk') as [string];
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each([
  ['npm', ['npm@11', 'install', '--no-audit']],
  ['pnpm', ['pnpm@10', 'add']],
  ['Yarn', ['yarn@1', 'add', '--cache-folder', join(folder, 'yarn-cache')]],
  ['Bun', ['bun@1', 'add']],
])(
  '%s installs the tarball of the SDK',
  async (name, command) => {
    const project = new Project(join(folder, name), { type: 'module', tarballs: [], npm: {} });
    mkdirSync(project.folder);
    writeFileSync(join(project.folder, 'package.json'), '{ "private": true }');
    await project.run('npx', ['--yes', '--prefer-offline', ...command, tarball]);
    const script =
      "console.log(typeof require('@corral/sdk').connect, typeof require('@corral/sdk/testing').TestCorral)";
    for (const flags of [[], ['--no-experimental-require-module']])
      expect(await project.run(process.execPath, [...flags, '--eval', script])).toBe('function function\n');
  },
  INSTALL_MS_MAX,
);

describe('with Corral as without', () => {
  const project = new Project(join(folder, 'app'), { type: 'commonjs', tarballs: [tarball], npm: NPM });
  const read = (name: string): string =>
    existsSync(join(project.folder, name)) ? readFileSync(join(project.folder, name), 'utf8') : '';
  let stage: WrapperStage;

  beforeAll(async () => {
    await project.install();
    stage = await WrapperStage.start(project.folder);
  }, INSTALL_MS_MAX);
  afterAll(() => stage.stop());

  const esbuild = (format: string, extension: string) => (name: string) =>
    `require('esbuild').buildSync({ entryPoints: ['${name}.mjs'], bundle: true, platform: 'node', format: '${format}', outfile: 'out/${name}.${extension}' })`;
  const webpack = (name: string): string =>
    `require('webpack')({ mode: 'production', optimization: { minimize: false }, target: 'node', entry: './${name}.mjs', output: { path: process.cwd() + '/out', filename: '${name}.js' } },
      (error, stats) => { if (error || stats.hasErrors()) throw error ?? new Error(stats.toString()); })`;

  it.each([
    ['esbuild as CommonJS', esbuild('cjs', 'cjs'), 'cjs'],
    ['esbuild as an ES module', esbuild('esm', 'mjs'), 'mjs'],
    ['webpack', webpack, 'js'],
  ])('%s bundles a program that runs once', async (_title, bundle, extension) => {
    const append = (name: string): string =>
      `import { appendFileSync } from 'node:fs'; appendFileSync('${name}-${extension}', String(process.env.GREETING));`;
    stage.write('plain.mjs', append('plain'));
    stage.write(
      'wrapped.mjs',
      `import '@corral/sdk/env'; import { connect } from '@corral/sdk'; ${append('wrapped')}
      connect().then(async (corral) => (await corral.config('shop/api'), corral.close()));`,
    );
    for (const name of ['plain', 'wrapped']) await project.run(process.execPath, ['--eval', bundle(name)]);
    const plain = await outcomeOf(stage.plain([`out/plain.${extension}`]));
    expect(await outcomeOf(stage.wrapped([`out/wrapped.${extension}`]))).toEqual(plain);
    expect([read(`plain-${extension}`), read(`wrapped-${extension}`)]).toEqual(['hello', 'hello']);
  });

  it.each([
    ['fork', 1],
    ['cluster', 2],
  ])('pm2 starts and stops a server in its %s mode', async (mode, instances) => {
    const [port] = await takeFreePorts(PORTS, 1);
    stage.write(
      'served.js',
      `const note = (text) => require('node:fs').appendFileSync(process.env.NOTES, text + '\\n');
      require('node:http').createServer().listen(${port}, '127.0.0.1', () => (note(process.env.GREETING), process.send('ready')));
      process.once('SIGINT', () => setTimeout(() => (note('clean'), process.exit()), 1500));`,
    );
    // Without this file, pm2 would ask its makers for a newer version.
    mkdirSync(join(folder, 'pm2'), { recursive: true });
    writeFileSync(join(folder, 'pm2/touch'), '');
    const pm2 = async (...args: string[]): Promise<void> => {
      const environment = {
        PM2_HOME: join(folder, 'pm2'),
        PM2_DISCRETE_MODE: 'true',
        PM2_DISABLE_VERSION_CHECK: 'true',
        GREETING: undefined,
      };
      await stage.plain(['node_modules/pm2/bin/pm2', ...args], { environment }).ended();
    };
    const ways = {
      plain: { env: { GREETING: 'hello' } },
      wrapped: { env: stage.variables, node_args: RESTART },
    };
    for (const [name, way] of Object.entries(ways)) {
      const NOTES = `${name}-${mode}`;
      const app = { script: 'served.js', exec_mode: mode, instances, wait_ready: true, kill_timeout: 60_000, ...way };
      stage.write('pm2.json', JSON.stringify({ apps: [{ ...app, env: { ...way.env, NOTES } }] }));
      try {
        await pm2('start', 'pm2.json');
        await until(
          'all listen',
          async () => read(NOTES),
          (notes) => notes.split('\n').length > instances,
        );
        await pm2('stop', 'all');
      } finally {
        await pm2('kill');
      }
    }
    const expected = 'hello\n'.repeat(instances) + 'clean\n'.repeat(instances);
    expect([read(`plain-${mode}`), read(`wrapped-${mode}`)]).toEqual([expected, expected]);
  });

  it('tsx lets the application clean up at SIGTERM', async () => {
    const tsx = ['node_modules/tsx/dist/cli.mjs', ...RESTART];
    const outcome = await stage.compare(tsx, cleansUp('SIGTERM'), ({ child }) => child.kill('SIGTERM'));
    expect(outcome).toMatchObject({ code: 4, stdout: 'ready\nclean\n' });
  });

  it("OpenTelemetry's auto-instrumentation exports the metrics of the application", async () => {
    const [port, metricsPort] = await takeFreePorts(PORTS, 2);
    stage.write(
      'traced.js',
      `const server = require('node:http').createServer((_, response) => response.end(process.env.GREETING));
      server.listen(${port}, '127.0.0.1', async () => {
        console.log(await (await fetch('http://127.0.0.1:${port}')).text());
        const metrics = await (await fetch('http://127.0.0.1:${metricsPort}/metrics')).text();
        console.log(metrics.includes('process_pid="' + process.pid + '"'), /http_server_\\w*duration/.test(metrics));
        process.exit();
      });`,
    );
    const environment = {
      NODE_OPTIONS: '--require @opentelemetry/auto-instrumentations-node/register',
      OTEL_METRICS_EXPORTER: 'prometheus',
      OTEL_EXPORTER_PROMETHEUS_HOST: '127.0.0.1',
      OTEL_EXPORTER_PROMETHEUS_PORT: String(metricsPort),
      OTEL_TRACES_EXPORTER: 'none',
      OTEL_LOGS_EXPORTER: 'none',
      // The default detectors would ask the metadata services of clouds.
      OTEL_NODE_RESOURCE_DETECTORS: 'process',
    };
    const plain = await outcomeOf(stage.plain(['traced.js'], { environment }));
    expect(plain).toMatchObject({ stdout: 'hello\ntrue true\n' });
    for (const wrapper of [RESTART, ['--require', '@corral/sdk/env']])
      expect(await outcomeOf(stage.wrapped([...wrapper, 'traced.js'], { environment }))).toEqual(plain);
  });

  it('axios sends a redirected POST once, and bypasses the proxy for a name in NO_PROXY', async () => {
    const [port, closedPort] = await takeFreePorts(PORTS, 2);
    stage.write(
      'axios.mjs',
      `import { connect } from '@corral/sdk';
      import axios from 'axios';
      import { createServer } from 'node:http';
      let orders = 0;
      for (const host of ['127.0.0.1', '127.0.0.2'])
        createServer((_, response) => (orders++, response.writeHead(303, { location: 'http://localhost:${closedPort}' }).end())).listen(${port}, host);
      (await connect()).attach(axios);
      console.log(await axios.post(process.argv[2], 'tea').catch(({ code }) => code), orders);
      process.exit();`,
    );
    const environment = {
      CORRAL_LOCAL: 'true',
      CORRAL_LOCAL_SERVICES: `orders=127.0.0.1:${port},orders=127.0.0.2:${port}`,
      http_proxy: `http://127.0.0.1:${closedPort}`,
      npm_config_no_proxy: undefined,
      no_proxy: 'localhost,orders',
    };
    const plain = await outcomeOf(stage.plain(['axios.mjs', `http://localhost:${port}`], { environment }));
    expect(await outcomeOf(stage.plain(['axios.mjs', 'http://orders'], { environment }))).toEqual(plain);
    expect(plain).toMatchObject({ stdout: 'ECONNREFUSED 1\n' });
  });

  describeWith('BullMQ', [() => (existsSync(REDIS) ? undefined : `${REDIS} is missing`)], () => {
    it('finishes a job of 35 s after SIGTERM to the whole group', async () => {
      const [port] = await takeFreePorts(PORTS, 1);
      const redis = new TestProcess(REDIS, ['--port', String(port), '--bind', '127.0.0.1', '--save', '']);
      await redis.untilOutput(/Ready to accept/);
      stage.write(
        'worker.js',
        `const { Queue, Worker } = require('bullmq');
        const [name, options] = [process.argv[2], { connection: { host: '127.0.0.1', port: ${port} } }];
        const worker = new Worker(name, async () => {
          console.log('working', process.env.GREETING);
          await require('node:timers/promises').setTimeout(35_000);
        }, options);
        const queue = new Queue(name, options);
        queue.add('mail', {});
        process.once('SIGTERM', async () => (await worker.close(), console.log(await queue.getCompletedCount()), process.exit()));`,
      );
      const options = { detached: true };
      const both = [stage.plain(['worker.js', 'a'], options), stage.wrapped([...RESTART, 'worker.js', 'b'], options)];
      const [plain, wrapped] = await Promise.all(
        both.map(async (worker) => {
          await worker.untilOutput(/working/);
          process.kill(-worker.pid, 'SIGTERM');
          return outcomeOf(worker);
        }),
      );
      await redis.stop();
      expect([wrapped, plain]).toEqual([plain, { code: 0, signal: null, stdout: 'working hello\n1\n' }]);
    });
  });
});
