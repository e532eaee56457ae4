import { InvalidOptionError } from '@corral/client';
import { type Logger, shownValue } from '@corral/primitives';
import type { CorralOptions } from '../corral-options.js';
import { supervisedName } from '../restarts/supervisor-link.js';
import { isGuest, ownLane } from './guest.js';
import { resolveConnection, type ResolvedOptions } from './resolve-connection.js';

/** Completes the options from the environment of this process. With `CORRAL_LOCAL`, it starts the server of the local mode. */
export async function resolveOptions(given: CorralOptions, log: Logger): Promise<ResolvedOptions> {
  const { CORRAL_LOCAL: file } = process.env;
  const processName = supervisedName(given);
  const options = withRoles(processName === undefined ? given : { ...given, processName });
  const lane = ownLane();
  if (lane !== undefined)
    log('info', 'running in a lane: this process gets only its requests, and takes no role', { lane });
  else if (isGuest()) log('info', 'running as a guest: this process does not register, take roles or become a canary');
  else if (options.roles === false) log('info', 'roles and scheduled jobs are off in this process');
  if (!file || 'client' in given || 'api' in given) return resolveConnection(withLocalCopy(options), process.env);
  log(
    'warn',
    'running without a Corral server, because CORRAL_LOCAL is set; every job and leader runs in this process',
  );
  return (await import('./local-mode.js')).startLocalMode(options, file, log);
}

/** @throws InvalidOptionError */
function withRoles(options: CorralOptions): CorralOptions {
  const value = process.env['CORRAL_ROLES'] || 'on';
  if (value !== 'on' && value !== 'off')
    throw new InvalidOptionError('CORRAL_ROLES', `must be on or off, not ${shownValue(value)}`);
  if (isGuest()) return { ...options, roles: false };
  return value === 'off' ? { ...options, roles: options.roles ?? false } : options;
}

/** A process that starts from its copy during an outage also needs the instances that it calls. */
function withLocalCopy(options: CorralOptions): CorralOptions {
  const directory = process.env['CORRAL_LOCAL_COPY'];
  if (!directory || options.registry?.localCopy !== undefined) return options;
  return { ...options, registry: { ...options.registry, localCopy: { directory } } };
}
