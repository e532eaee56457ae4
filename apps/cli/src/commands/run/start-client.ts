import { Client, InvalidOptionError } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { connectOptionsOf } from '../../ensemble/connect-options.js';
import type { ConnectionOptions } from '../../ensemble/connection-options.js';
import { usageErrorOf } from '../../ensemble/errors-in-words.js';

/** A client that connects in the background, and logs only its problems. */
export function startClient(options: ConnectionOptions, logger: Logger): Client {
  const warnings: Logger = (level, message, fields) => (level === 'info' ? undefined : logger(level, message, fields));
  try {
    return new Client({ ...connectOptionsOf(options), staleReads: true, logger: warnings }).start();
  } catch (error) {
    throw error instanceof InvalidOptionError ? usageErrorOf(error) : error;
  }
}
