import { isProblem, type RegistryApi, unlessMissing } from '@corral/api';
import { CommandFailedError, UsageError } from '../../command.js';
import type { PlatformOptions } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';

/** Runs with the services of the ensemble or of a platform. */
export function withRegistry<T>(options: PlatformOptions, run: (registry: RegistryApi) => Promise<T>): Promise<T> {
  return withApi(options, (api) =>
    run(api.registry).catch((error: unknown) => {
      throw isProblem(error, 'invalid-input') ? new UsageError(error.message, { cause: error }) : error;
    }),
  );
}

/** For `catch`: says where the instances of the service are listed. */
export const explainMissing =
  (service: string, id: string) =>
  (error: unknown): never => {
    unlessMissing(error);
    throw new CommandFailedError(
      `service ${service} has no instance ${id}; "corral service status ${service}" shows its instances`,
    );
  };
