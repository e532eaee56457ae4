import { logWarnings } from '@corral/client/internal';
import type { SubscribeOptions } from '@corral/live-config';
import { FileCopy } from '@corral/recipes/internal';
import { openPorts } from '../connection/open-ports.js';
import { resolveOptions } from '../connection/resolve-options.js';
import { checkCorralOptions, type ConfigOptions } from '../corral-options.js';
import { type CorralProcess, processOf } from '../lifecycle/corral-process.js';
import type { FullSubscription, Ports } from '../ports/ports.js';
import { configOfEnvironment } from './config-of-environment.js';

/** A connection that exists before the application does, so that only the environment describes it. */
export interface OwnConnection extends Ports {
  readonly config: ConfigOptions;
  readonly identity: CorralProcess;
  subscribe(options: SubscribeOptions): Promise<FullSubscription>;
}

export async function openOwnConnection(): Promise<OwnConnection> {
  const config = configOfEnvironment();
  const given = checkCorralOptions({ processName: process.env['CORRAL_PROCESS_NAME'] || undefined });
  const options = await resolveOptions(given, () => undefined);
  const identity = processOf(options);
  const ports = await openPorts(options, identity, logWarnings);
  const { application, localCopy, namespace, profiles } = config;
  const { host, incarnation, name: instanceId } = identity;
  // A subscription that has never been healthy does not write the local copy.
  const fixed = {
    host,
    incarnation,
    instanceId,
    profiles,
    isHealthy: false,
    localCopy: localCopy === undefined ? undefined : { store: new FileCopy(localCopy) },
  };
  return {
    ...ports,
    config,
    identity,
    subscribe: (more) => ports.configuration.subscribe({ namespace, application }, { ...fixed, ...more }),
  };
}
