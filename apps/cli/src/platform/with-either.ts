import type { Client } from '@corral/client';
import type { PlatformClient } from '@corral/platform-client';
import { hostname, userInfo } from 'node:os';
import { withClient } from '../ensemble/with-client.js';
import { type PlatformOptions, platformUrlsOf } from './platform-options.js';

/** The two ways to get what a command needs. */
export interface Adapters<T> {
  readonly ensemble: (client: Client) => Promise<T>;
  readonly platform: (platform: PlatformClient) => Promise<T>;
}

/** Connects as the options say, and runs the adapter for that connection. Errors of servers and networks become a `CommandFailedError`. */
export async function withEither<T>(options: PlatformOptions, { ensemble, platform }: Adapters<T>): Promise<T> {
  const urls = platformUrlsOf(options);
  if (urls === undefined) return withClient(options, (client) => ensemble(client).finally(() => warnIfStale(client)));
  const { withPlatform } = await import('./with-platform.js');
  return withPlatform(urls, options, platform);
}

function warnIfStale(client: Client): void {
  if (client.state === 'read-only') console.error('corral: the member has no quorum; its data may be stale');
}

/** Who runs the command. A platform records the name of the token as well. */
export const localAuthor = (): string => `${userInfo().username}@${hostname()}`;
