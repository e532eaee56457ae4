/** The single tarball of `@corral/nest`, added to projects that have pinned an older NestJS. Needs the registry of npm. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { packageOf, packRepository, Project } from './project.js';

const SETUP = `
import { ConfigValue, CorralModule, ServiceRegistrar } from '@corral/nest';
import { TestCorral } from '@corral/nest/testing';
import { Controller, Get, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
const corral = new TestCorral();
const options = { logger: false, abortOnError: false } as const;
const rootOf = (...imports: ReturnType<typeof corral.module>[]) => ({ module: class Root {}, imports });
`;

const HTTP_ONLY = `${SETUP}
@Controller()
class Prices {
  @ConfigValue('tea', { default: 0 }) readonly tea!: number;
  @Get('tea') get() { return this.tea; }
}
const uses = { registerService: { name: 'pricing' }, config: { namespace: 'shop', application: 'pricing' } };
@Module({ imports: [corral.module(uses)], controllers: [Prices] })
class AppModule {}

async function main() {
  const app = await NestFactory.create(AppModule, options);
  await app.listen(0, '127.0.0.1');
  const { port } = (await app.get(ServiceRegistrar).whenRegistered).instance;
  await corral.publish('shop/pricing', { tea: 12 });
  console.log('tea costs', await (await fetch('http://127.0.0.1:' + port + '/tea')).text());
  await app.close();
  const clients = CorralModule.forClients([{ provide: 'it', service: 'pricing' }]);
  await NestFactory.createApplicationContext(rootOf(corral.module(), clients), options).catch((error) => console.log(error.message));
  await corral.close();
}
void main();
`;

const WITH_PEERS = `${SETUP}
import { Registry } from '@corral/registry';
import { ClientProxy, MessagePattern, Transport } from '@nestjs/microservices';
import { firstValueFrom } from 'rxjs';

@Controller()
class Prices {
  @MessagePattern('price') price(item: string) { return item + ' costs 12'; }
}

async function main() {
  const root = { ...rootOf(corral.module({ registerService: { name: 'pricing' } })), controllers: [Prices] };
  const transport = { transport: Transport.TCP, options: { host: '127.0.0.1', port: 0 } } as const;
  const server = await NestFactory.createMicroservice(root, { ...options, ...transport });
  await server.listen();
  await server.get(ServiceRegistrar).whenRegistered;
  const clients = CorralModule.forClients([{ provide: 'it', service: 'pricing' }]);
  const caller = await NestFactory.createApplicationContext(rootOf(corral.module(), clients), options);
  const client = caller.get<ClientProxy<{ connect: () => void }>>('it');
  client.on('connect', () => console.log('socket connected'));
  console.log(await firstValueFrom(client.send('price', 'tea')), await firstValueFrom(client.status), client instanceof ClientProxy);
  console.log('instances:', (await caller.get(Registry).instances('pricing')).length);
  await caller.close();
  await server.close();
  await corral.close();
}
void main();
`;

const INSTALL_MS_MAX = 900_000;
const folder = mkdtempSync(join(tmpdir(), 'corral-one-package-'));
const [nestTarball, ...libraries] = packRepository(join(folder, 'vendor'), '--pack-nest') as [string, ...string[]];
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.each([
  { manager: 'npm', version: '11.1.18', type: 'commonjs' },
  { manager: 'pnpm', version: '11.1.4', type: 'commonjs' },
  { manager: 'npm', version: '12.1.3', type: 'module' },
  { manager: 'pnpm', version: '12.0.4', type: 'module' },
] as const)('$manager in a project with NestJS $version', ({ manager, type, version }) => {
  const project = new Project(join(folder, `${manager}-${version}`), { type, tarballs: [], npm: {} });
  const add = (...packages: string[]) =>
    manager === 'npm'
      ? project.run('npm', ['install', '--save-exact', '--no-audit', '--no-fund', '--prefer-offline', ...packages])
      : project.run('npx', ['--yes', '--prefer-offline', 'pnpm@10', 'add', '--prefer-offline', ...packages]);

  beforeAll(async () => {
    mkdirSync(join(project.folder, 'src'), { recursive: true });
    writeFileSync(join(project.folder, 'package.json'), JSON.stringify({ private: true, type }));
    const nest = ['common', 'core', 'platform-express'].map((name) => `@nestjs/${name}@${version}`);
    await add(...nest, 'reflect-metadata@0.2', 'rxjs@7', '@types/node@20');
    await add(nestTarball);
  }, INSTALL_MS_MAX);

  it('compiles and runs an HTTP service without @nestjs/microservices, and says that a client needs it', async () => {
    expect(existsSync(join(project.folder, 'node_modules/@nestjs/microservices'))).toBe(false);
    await project.compile({ http: HTTP_ONLY });
    expect(await project.run(process.execPath, ['dist/http.js'])).toMatch(
      /^tea costs 12\n.*requires @nestjs\/microservices; install it in the same version as @nestjs\/core/,
    );
  });

  it('calls a microservice, and injects a class of a library that is installed beside it', async () => {
    await add(`@nestjs/microservices@${version}`, ...libraries.filter((file) => packageOf(file) === 'registry'));
    await project.compile({ peers: WITH_PEERS });
    const args = ['dist/peers.js'];
    const expected = 'socket connected\ntea costs 12 connected true\ninstances: 1\n';
    expect(await project.run(process.execPath, args)).toBe(expected);
    // With this flag, Node.js takes the CommonJS build, as Jest does.
    const asJest = type === 'commonjs' ? ['--no-experimental-require-module'] : [];
    expect(await project.run(process.execPath, [...asJest, ...args])).toBe(expected);
  });
});
