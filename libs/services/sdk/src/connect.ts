import { checkOptionNames, logWarnings } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import type { ConnectOptions } from './connect-options.js';
import { openPorts } from './connection/open-ports.js';
import { resolveOptions } from './connection/resolve-options.js';
import { checkCorralOptions, type CorralOptions, PLATFORM_OPTIONS } from './corral-options.js';
import { Corral } from './corral.js';
import { processOf } from './lifecycle/corral-process.js';

const OPTIONS: OptionNames<ConnectOptions> = {
  ...PLATFORM_OPTIONS,
  api: true,
  client: true,
  connect: true,
  http: true,
  leaseMs: true,
  localCopy: true,
  logger: true,
  processName: true,
  roles: true,
  shutdownStreamTimeoutMs: true,
  shutdownTimeoutMs: true,
};

/**
 * Connects to the Corral that `CORRAL_URL` names, or else to the one on this machine. It does not wait for an answer, so that a service
 * can start during an outage.
 * @throws InvalidOptionError
 *
 * @example
 * ```ts
 * import { connect } from '@corral/sdk';
 *
 * const corral = await connect();
 * const response = await corral.fetch('http://catalog/products');
 * await corral.close();
 * ```
 */
export async function connect(options: ConnectOptions = {}): Promise<Corral> {
  const { http: _http, localCopy, ...connection } = checkOptionNames(options, OPTIONS);
  // Nothing may be logged until Corral is unreachable, so an object such as `console` would crash every replica at the first outage.
  if (typeof (options.logger ?? logWarnings) !== 'function') {
    const remedy = 'pass a function, such as (level, message, fields) => console[level](message, fields)';
    logWarnings('warn', 'ignored the option logger, because it is no function', { remedy });
    return connect({ ...options, logger: logWarnings });
  }
  // The values of the local mode must not be taken for those of a server later.
  const directory = process.env['CORRAL_LOCAL'] ? undefined : localCopy;
  const given: CorralOptions = {
    ...connection,
    ...(directory !== undefined && { registry: { localCopy: { directory } } }),
  };
  const log = options.logger ?? logWarnings;
  const resolved = await resolveOptions(checkCorralOptions(given), log);
  const identity = processOf(resolved);
  const ports = await openPorts(resolved, identity, log);
  try {
    return new Corral(ports, identity, { ...options, localCopy: directory, roles: resolved.roles }, log);
  } catch (error) {
    await ports.connection.close();
    throw error;
  }
}
