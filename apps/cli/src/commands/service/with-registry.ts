import type { Client } from '@corral/client';
import { type BadInstance, InvalidInstanceError, Registry, RegistryError } from '@corral/registry';
import { CommandFailedError, UsageError } from '../../command.js';
import { hostOf } from '../../host/system-host.js';
import type { PlatformOptions } from '../../platform/platform-options.js';
import { withEither } from '../../platform/with-either.js';
import { platformRegistry } from './platform-registry.js';
import { ensembleRegistry, type RegistryPort } from './registry-port.js';

/** Runs with the services of the ensemble or of a platform. */
export function withRegistry<T>(options: PlatformOptions, run: (registry: RegistryPort) => Promise<T>): Promise<T> {
  return withEither(options, {
    ensemble: (client) => onEnsemble(client, run),
    platform: (platform) => run(platformRegistry(platform, hostOf(options))),
  });
}

async function onEnsemble<T>(client: Client, run: (registry: RegistryPort) => Promise<T>): Promise<T> {
  const invalid: BadInstance[] = [];
  const registry = new Registry(client, { onBadInstance: (bad) => invalid.push(bad) });
  try {
    return await run(ensembleRegistry(client, registry));
  } catch (error) {
    if (error instanceof InvalidInstanceError) throw new UsageError(error.message, { cause: error });
    if (error instanceof RegistryError) throw new CommandFailedError(error.message, { cause: error });
    throw error;
  } finally {
    await registry.close();
    const [first] = invalid;
    if (first !== undefined) {
      const { error, id, service } = first;
      console.error(`corral: ignored invalid instances: ${invalid.length}, first ${service}/${id}: ${error.message}`);
    }
  }
}
