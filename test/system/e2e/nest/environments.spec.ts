/** Two environments share one ensemble, each in a tree of its own, as the manual says. */
import 'reflect-metadata';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectOptionsFromEnvironment } from '@corral/client';
import { ConfigValue, CorralModule, Exclusive, Leader, ServiceHttp, ServiceRegistrar } from '@corral/nest';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Controller, Get, type INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import {
  DEFAULT_PORT_RANGE,
  type RunningServer,
  startCorral,
  takeFreePorts,
  TestProcess,
} from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { until } from '../../../harness/until.js';

const ENVIRONMENTS = ['prod', 'staging'];
const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');

@Controller()
class Pricing {
  @ConfigValue('name', { default: 'none' }) readonly name!: string;
  isLeading = false;

  @Get('name')
  getName() {
    return this.name;
  }

  @Exclusive('cleanup', { hasSchedule: true })
  async cleanUp() {
    return this.name;
  }

  @Leader('billing')
  settle() {
    this.isLeading = true;
  }
}

const folder = mkdtempSync(join(tmpdir(), 'corral-environments-'));
const apps: INestApplication[] = [];
const platforms: { program: TestProcess; url: string }[] = [];
const warnings: string[] = [];
let server: RunningServer;

beforeAll(async () => {
  server = await startCorral();
  for (const name of ENVIRONMENTS) {
    execFileSync(process.execPath, [CORRAL, 'create', `/${name}`, '--server', `127.0.0.1:${server.clientPort}`]);
    const connect = `127.0.0.1:${server.clientPort}/${name}`;
    const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    const settings = { connect, http: { port }, grpc: { enabled: false }, dns: { enabled: false } };
    writeFileSync(join(folder, `${name}.yaml`), JSON.stringify({ platform: settings }));
    const url = `http://127.0.0.1:${port}`;
    platforms.push({
      url,
      program: new TestProcess(process.execPath, [CORRAL, 'platform', join(folder, `${name}.yaml`)]),
    });
    await until('the platform is ready', async () => (await fetch(`${url}/health/ready`)).ok, Boolean);
    const changes = [{ name: 'main', format: 'yaml', content: `name: ${name}` }];
    await fetch(`${url}/v1/config/namespaces/shop/applications/pricing/releases`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ changes }),
    });
    // The code is the same in both environments, and only the variable differs.
    const corral = CorralModule.forRoot({
      ...connectOptionsFromEnvironment({ CORRAL_SERVER: connect }),
      registerService: { name: 'pricing', drainGraceMs: 0 },
      config: { namespace: 'shop', application: 'pricing' },
      http: { services: ['pricing'] },
    });
    const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => warnings.push(line) };
    const root = { module: class Root {}, imports: [corral], controllers: [Pricing] };
    const app = await NestFactory.create(root, new FastifyAdapter(), { logger, abortOnError: false });
    apps.push(app);
    await app.listen(0, '127.0.0.1');
    await until('it is found', async () => (await app.get(ServiceHttp).fetch('http://pricing/name')).ok, Boolean);
  }
});

afterAll(async () => {
  for (const app of apps) await app.close();
  for (const { program } of platforms) await program.stop();
  await server?.stop();
  rmSync(folder, { recursive: true });
});

it('each answers only its own calls, with its own configuration', async () => {
  const answersIn = async (app: INestApplication) => {
    const call = async () => (await app.get(ServiceHttp).fetch('http://pricing/name')).text();
    return [...new Set(await Promise.all(Array.from({ length: 10 }, call)))];
  };
  expect(await Promise.all(apps.map(answersIn))).toEqual([['prod'], ['staging']]);
});

it('each runs its own jobs and has its own leader, without a warning', async () => {
  const controllers = apps.map((app) => app.get(Pricing));
  expect(await Promise.all(controllers.map((each) => each.cleanUp()))).toEqual(ENVIRONMENTS);
  await until('both lead', async () => controllers.every(({ isLeading }) => isLeading), Boolean);
  expect(warnings).toEqual([]);
});

it('each platform lists only the instance of its environment', async () => {
  for (const [index, { url }] of platforms.entries()) {
    const { id } = apps[index]!.get(ServiceRegistrar).registration!.instance;
    expect(await (await fetch(`${url}/v1/registry/services/pricing/instances`)).json()).toMatchObject({
      instances: [{ id }],
    });
  }
});
