/** Starts Nest applications on simulated hosts, with a session or through two platforms. */
import 'reflect-metadata';
import { remoteApi } from '@corral/api';
import * as corral from '@corral/nest';
import type { PlatformClient } from '@corral/platform-client';
import type { TestCluster } from '@corral/platform/testing';
import type { ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TwoPlatforms } from '../support/two-platforms.js';

export type Way = 'session' | 'platform';
/** A connector makes the client by which a replica reaches the platforms. */
type Connector = (host: ReturnType<TestCluster['host']>) => PlatformClient;
export const GRANT = {
  role: 'writer',
  namespace: 'shop',
  services: 'shop-',
  locks: 'shop-',
  failover: 'shop-',
  sharding: 'shop-',
};
export const two = new TwoPlatforms();
/** These token files have the token of the services. */
const added = new WeakSet<object>();

export async function start(
  way: Way | Connector,
  uses: corral.CorralUses,
  parts: ModuleMetadata = {},
  token = 'service',
  isRegistered = true,
) {
  const { cluster } = two.stage;
  if (!added.has(two.tokens)) {
    added.add(two.tokens);
    two.tokens.add({ name: 'service', grants: [GRANT] });
    // For some seconds after the start of a platform, drains take their fixed time.
    await cluster.sleep(6000);
  }
  const host = cluster.host();
  const urls = two.platforms.map(({ url }) => url);
  const connection =
    way === 'session'
      ? { client: cluster.client({}, host) }
      : {
          api: remoteApi(
            way === 'platform' ? two.stage.platformClient({ urls, token, acceptStale: true }, host) : way(host),
            host,
          ),
        };
  const warnings: string[] = [];
  const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => warnings.push(line) };
  const imports = [
    corral.CorralModule.forRoot({ ...connection, jobScope: 'cluster', ...uses }),
    ...(parts.imports ?? []),
  ];
  const root = { module: class Root {}, ...parts, imports };
  const app = await cluster.wait(NestFactory.createApplicationContext(root, { logger, abortOnError: false }));
  if (isRegistered)
    void app
      .get(corral.ServiceRegistrar)
      .register()
      .catch(() => undefined);
  await cluster.sleep(500);
  return { app, host, warnings, close: () => cluster.wait(app.close()) };
}

export async function restartPlatforms(): Promise<void> {
  for (const platform of two.platforms) {
    await platform.restart();
    await two.stage.sleep(3000);
  }
}
