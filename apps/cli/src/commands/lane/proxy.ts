import { type RemoteApi, remoteApi } from '@corral/api';
import type { Client } from '@corral/client';
import { messageOf } from '@corral/primitives';
import { newProcessIdentity } from '@corral/recipes';
import { loadUpstreams } from '@corral/run';
import { openPorts } from '@corral/sdk/internal';
import { pauseUnlessAborted } from '@corral/timing';
import { CommandFailedError } from '../../command.js';
import { withClient } from '../../ensemble/clients.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import { hostLogger } from '../../host/host-logger.js';
import { hostOf } from '../../host/system-host.js';
import { type PlatformOptions, platformUrlsOf } from '../../platform/platform-options.js';
import { withPlatform } from '../../platform/with-platform.js';

interface ProxySpec {
  readonly lane: string;
  readonly service: string;
  readonly port: number;
}

/** Serves a port like one of `corral run --upstream`, whose requests all run in a lane, until the command is stopped. */
export async function serveProxy(spec: ProxySpec, options: PlatformOptions): Promise<void> {
  const urls = platformUrlsOf(options);
  if (urls === undefined) return withClient(options, (client) => serveWith({ client }, spec, options));
  return withPlatform(urls, options, async (platform) => {
    const api = remoteApi(platform, hostOf(options));
    return serveWith({ api }, spec, options).finally(() => api.close());
  });
}

async function serveWith(
  connection: { readonly api: RemoteApi } | { readonly client: Client },
  { lane, port, service }: ProxySpec,
  options: PlatformOptions,
): Promise<void> {
  const host = hostOf(options);
  const logger = hostLogger(host, 'lane');
  const ports = await openPorts(connection, newProcessIdentity({}), logger);
  const upstreams = new (await loadUpstreams()).Upstreams(ports, logger, lane);
  try {
    // With a mistyped name, the browser would show the old code as if it were the preview.
    const { members } = await ports.api.registry.lanes();
    if (!members.some((member) => member.lane === lane))
      throw new CommandFailedError(`there is no lane ${lane}; "corral lane list" shows all lanes`);
    await upstreams.add({ name: service, port, isActive: false }).catch((error: unknown) => {
      throw new CommandFailedError(`cannot serve ${service}: ${messageOf(error)}`);
    });
    console.log(`http://127.0.0.1:${port} leads to ${service} in lane ${lane}`);
    await untilStopped(host, (signal) => pauseUnlessAborted(host.clock, Infinity, signal));
  } finally {
    await upstreams.close(0);
  }
}
