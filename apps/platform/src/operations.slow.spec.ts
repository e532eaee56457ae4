import { Journal } from '@corral/api/internal';
import { TestEnsemble } from '@corral/client/testing';
import { Client, credentials, status } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Controller, Get } from '@nestjs/common';
import { GrpcMethod } from '@nestjs/microservices';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { pino } from 'pino';
import { CoreModule } from './core/core.module.js';
import { SYSTEM_HOST } from './core/host/system-host.js';
import { loadPlatformConfiguration } from './core/settings/load-platform-configuration.js';
import { createApplication } from './create-application.js';
import { ZnodesModule } from './features/admin/znodes/znodes.module.js';
import { RegistryModule } from './features/registry/registry.module.js';
import { connectGrpc } from './transport/grpc/connect-grpc.js';
import { GrpcModule } from './transport/grpc/grpc.module.js';
import { HttpModule } from './transport/http/http.module.js';

const ran: string[] = [];

@Controller('forgetful')
class ForgetfulController {
  @Get('operation')
  @GrpcMethod('corral.failover.v1.Failover', 'Get')
  withoutOperation(): void {
    ran.push('withoutOperation');
  }
}

class Root {}

const servers = new TestEnsemble();
let application: NestFastifyApplication;
let grpc: Client;

beforeAll(async () => {
  servers.automatic();
  const config = await loadPlatformConfiguration({ environment: { CORRAL_PLATFORM_GRPC_PORT: '0' } });
  const log = pino({ enabled: false });
  const host = servers.host();
  const core = CoreModule.forRoot(config, log, {
    ...SYSTEM_HOST,
    clock: host.clock,
    ensemble: { transport: host.transport, random: host.random },
  });
  const imports = [core, HttpModule, GrpcModule, RegistryModule, ZnodesModule];
  application = await createApplication({ module: Root, imports, controllers: [ForgetfulController] }, config, log);
  grpc = new Client(`127.0.0.1:${await connectGrpc(application, config, undefined)}`, credentials.createInsecure());
  await application.init();
}, 60_000);

afterAll(async () => {
  grpc.close();
  await application.close();
  servers.stopAutomatic();
});

it('a handler that names no row is denied over HTTP and gRPC, even with authentication off', async () => {
  expect((await application.inject({ method: 'GET', url: '/forgetful/operation' })).statusCode).toBe(403);
  const same = (bytes: Buffer): Buffer => bytes;
  const error = await new Promise((resolve) => {
    grpc.makeUnaryRequest('/corral.failover.v1.Failover/Get', same, same, Buffer.alloc(0), resolve);
  });
  expect(error).toMatchObject({ code: status.PERMISSION_DENIED });
  expect(ran).toEqual([]);
});

it('the journal names what an operator has changed, and leaves out failures and what machines do', async () => {
  const url = '/v1/registry/services/pricing/instances';
  await application.inject({ method: 'POST', url, payload: { id: 'p1', address: '127.0.0.7' } });
  await application.inject({ method: 'POST', url: `${url}/p1/drain`, payload: { graceMs: 60_000 } });
  await application.inject({ method: 'POST', url: '/v1/znodes', payload: { path: '/a', data: '' } });
  await application.inject({ method: 'DELETE', url: '/v1/znodes?path=/missing' });
  await application.inject({ method: 'DELETE', url: '/v1/znodes?path=/a' });
  const journal = application.get(Journal);
  await journal.flush();
  expect(await journal.entries({})).toMatchObject([
    { kind: 'service', name: 'pricing', text: 'drained instance p1', by: 'anonymous' },
    { kind: 'znode', name: '/a', text: 'created the znode' },
    { kind: 'znode', name: '/a', text: 'deleted the znode and what was below it' },
  ]);
});
