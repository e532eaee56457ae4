import { RunFailedError, runProcess, type RunSettings } from '@corral/run';
import { type Api, directApi, type RemoteApi, remoteApi } from '@corral/api';
import type { Client } from '@corral/client';
import type { KeyRing } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import { ownLane } from '@corral/sdk/internal';
import { hostname } from 'node:os';
import { ownHostName } from '@corral/recipes/internal';
import { CommandFailedError, UsageError } from '../../command.js';
import { variablesOf } from '../../ensemble/connection-options.js';
import { hostLogger } from '../../host/host-logger.js';
import { hostOf } from '../../host/system-host.js';
import { localPlatformUrl } from '../../platform/local-platform.js';
import { platformUrlsOf } from '../../platform/platform-options.js';
import { upstreamsOf } from './flag-values.js';
import { namesOnlyLoopback, ownAddress } from './own-address.js';
import { runOptionsOf } from './run-options.js';
import type { RunFlags } from './run-flags.js';

const CREDENTIALS = ['CORRAL_TOKEN', 'CORRAL_TOKEN_FILE', 'CORRAL_AUTH', 'CORRAL_CERT_FILE', 'CORRAL_CONFIG_KEYS'];

/** Resolves with the exit code. */
export async function startRun(given: RunFlags, command: readonly string[]): Promise<number> {
  // On a laptop, only the platform has the key that the server has generated.
  const needsKey = given.config !== undefined && given.keyFile === undefined;
  const flags = { ...given, url: given.url ?? (needsKey ? await localPlatformUrl(given) : undefined) };
  const urls = platformUrlsOf(flags);
  const { service } = flags;
  const address = flags.address ?? (service === undefined ? '127.0.0.1' : await ownAddress(flags));
  const place = { address, hostname: hostname(), host: flags.host ?? ownHostName(), pid: process.pid };
  if (!flags.mesh) return runWith(flags, urls, runOptionsOf(flags, command, place));
  if (ownLane() !== undefined) throw new UsageError('the mesh knows no lanes; use --upstream, or unset CORRAL_LANE');
  const { withSidecar } = await import('./mesh-sidecar.js');
  return withSidecar({ flags, command, place, urls }, (settings) => runWith(flags, urls, settings));
}

async function runWith(flags: RunFlags, urls: readonly string[] | undefined, settings: RunSettings): Promise<number> {
  if (settings.instance !== undefined) (await import('./check-instance.js')).checkInstance(settings.instance);
  const upstreams = upstreamsOf(flags);
  const host = hostOf(flags);
  const logger = hostLogger(host, 'run');
  const { lane } = settings;
  if (lane !== undefined) logger('info', 'running in a lane: this program gets only its requests', { lane });
  else if (settings.isGuest === true)
    logger('info', 'running as a guest: this program does not register or become a canary');
  const isDirect = urls === undefined;
  // A platform has its own keys, but a local copy may have come from the ensemble.
  const usesKeys = settings.config !== undefined && (isDirect || settings.localCopy !== undefined);
  if (flags.keyFile !== undefined && !usesKeys) {
    throw new UsageError('--key-file requires --server or --local-copy: a platform has its own keys');
  }
  return withApi(flags, urls, logger, async (api, connection) => {
    try {
      const keys = usesKeys ? await keysOf(flags) : undefined;
      // The credentials have been read by now. They are deleted from this process's environment, because checks, validators and reload
      // commands inherit it, as the program does.
      if (flags.hideCredentials !== false) for (const name of CREDENTIALS) delete process.env[name];
      const run = (incarnation?: string, msSincePreview?: () => number): Promise<number> =>
        runProcess({
          ...settings,
          api,
          host,
          incarnation,
          keys,
          msSincePreview,
          logger,
          isCorralLocal: namesOnlyLoopback(flags),
        });
      if (upstreams.length === 0) return await run(settings.incarnation);
      const { withUpstreams } = await import('./with-upstreams.js');
      return await withUpstreams(upstreams, settings, { ...connection, logger }, run);
    } catch (error) {
      if (!(error instanceof RunFailedError)) throw error;
      throw new CommandFailedError(error.message, { cause: error, exitCode: error.exitCode });
    }
  });
}

/** @throws RunFailedError */
async function keysOf({ keyFile, ...flags }: RunFlags): Promise<KeyRing | undefined> {
  const { KeyRing } = await import('./key-ring.js');
  try {
    return keyFile === undefined ? KeyRing.fromEnvironment(variablesOf(flags)) : await KeyRing.fromFile(keyFile);
  } catch (error) {
    throw new RunFailedError((error as Error).message);
  }
}

/** Runs with an API. Unlike other commands, it does not wait for a connection, because a process must be able to start during an outage. */
async function withApi(
  flags: RunFlags,
  urls: readonly string[] | undefined,
  logger: Logger,
  run: (api: Api, connection: { readonly api: RemoteApi } | { readonly client: Client }) => Promise<number>,
): Promise<number> {
  if (urls !== undefined) {
    const { withPlatform } = await import('../../platform/with-platform.js');
    return withPlatform(urls, { ...flags, startsAtRandom: true }, (platform) => {
      const api = remoteApi(platform, hostOf(flags));
      return run(api, { api });
    });
  }
  const { startClient } = await import('./start-client.js');
  const client = startClient(flags, logger);
  try {
    return await run(directApi(client, { logger, region: flags.region }), { client });
  } finally {
    await client.close();
  }
}
