import { afterEach, describe, expect, it } from '@jest/globals';
import { TestEnsemble } from '@corral/client/testing';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { pino } from 'pino';
import { CoreModule } from '../../core/core.module.js';
import { SYSTEM_HOST } from '../../core/host/system-host.js';
import { loadPlatformConfiguration } from '../../core/settings/load-platform-configuration.js';
import { createApplication } from '../../create-application.js';
import { HttpModule } from '../../transport/http/http.module.js';
import { RegistryModule } from './registry.module.js';

class RegistryAlone {}

describe("the registry's module", () => {
  const servers = new TestEnsemble();
  let application: NestFastifyApplication | undefined;
  afterEach(async () => {
    await application?.close();
    servers.stopAutomatic();
  });

  it('serves the registry without the other features', async () => {
    servers.automatic();
    const config = await loadPlatformConfiguration({ environment: {} });
    const log = pino({ enabled: false });
    const host = servers.host();
    const core = CoreModule.forRoot(config, log, {
      ...SYSTEM_HOST,
      clock: host.clock,
      ensemble: { transport: host.transport, random: host.random },
    });
    application = await createApplication(
      { module: RegistryAlone, imports: [core, HttpModule, RegistryModule] },
      config,
      log,
    );
    await application.init();
    const url = '/v1/registry/services/pricing/instances';
    const payload = { id: 'p1', address: '127.0.10.7', port: 8080 };
    expect(await application.inject({ method: 'POST', url, payload })).toMatchObject({ statusCode: 201 });
    const { body } = await application.inject({ method: 'GET', url });
    expect(JSON.parse(body)).toMatchObject({ instances: [{ service: 'pricing', ...payload }] });
    expect(await application.inject({ method: 'GET', url: '/v1/config/namespaces' })).toMatchObject({
      statusCode: 404,
    });
  });
});
