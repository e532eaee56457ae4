import { type Api, directApi, type DirectOptions, ProblemError, remoteApi } from '@corral/api';
import type { Client } from '@corral/client';
import type { BadInstance } from '@corral/registry';
import { CommandFailedError } from '../command.js';
import { withClient } from '../ensemble/clients.js';
import { inWords } from '../ensemble/errors-in-words.js';
import { hostOf } from '../host/system-host.js';
import { type PlatformOptions, platformUrlsOf } from './platform-options.js';

/** Runs with the API of the ensemble or of the platforms, as the options say. A problem becomes a `CommandFailedError` with it as the cause. */
export async function withApi<T>(
  options: PlatformOptions,
  run: (api: Api) => Promise<T>,
  direct: Pick<DirectOptions, 'keys'> = {},
): Promise<T> {
  const urls = platformUrlsOf(options);
  if (urls === undefined) return withClient(options, (client) => onEnsemble(client, direct, run));
  const { clock, random } = hostOf(options);
  const { withPlatform } = await import('./with-platform.js');
  return withPlatform(urls, options, async (platform) => {
    const api = remoteApi(platform, { clock, random });
    return run(api).finally(() => api.close());
  });
}

async function onEnsemble<T>(client: Client, options: DirectOptions, run: (api: Api) => Promise<T>): Promise<T> {
  const invalid: BadInstance[] = [];
  const api = directApi(client, { ...options, onBadInstance: (bad) => invalid.push(bad) });
  try {
    return await run(api);
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    // Some errors of the client have a remedy among the options of the command.
    const explained = error.kind === 'ensemble-refused' ? inWords(error.cause) : undefined;
    throw new CommandFailedError((explained instanceof CommandFailedError ? explained : error).message, {
      cause: error,
    });
  } finally {
    await api.close();
    if (client.state === 'read-only') console.error('corral: the member has no quorum; its data may be stale');
    const [first] = invalid;
    if (first !== undefined) {
      const { error, id, service } = first;
      console.error(`corral: ignored invalid instances: ${invalid.length}, first ${service}/${id}: ${error.message}`);
    }
  }
}

/** The problem that `withApi` has failed with. */
export const problemIn = (error: unknown): ProblemError | undefined =>
  error instanceof CommandFailedError && error.cause instanceof ProblemError ? error.cause : undefined;
