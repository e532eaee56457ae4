import { checkProfiledScope } from '@corral/live-config/internal';
import { join } from 'node:path';
import { ConfigUsageError } from '../config/config-errors.js';
import type { ConfigOptions } from '../corral-options.js';
import { loadedVariables } from './loaded-variables.js';

type Named = Pick<ConfigOptions, 'application' | 'namespace' | 'profiles'>;

const keyOf = ({ application, namespace, profiles = [] }: Named): string =>
  [namespace, application, ...profiles].join('+');

/** The file in a directory of local copies that belongs to a configuration. */
export const copyFileOf = (directory: string, config: Named): string => join(directory, `${keyOf(config)}.config`);

/** Returns the profiles of `CORRAL_PROFILES`, unless `CORRAL_CONFIG` says that they belong to another application than `scope`. */
export function profilesOfEnvironment(scope?: string): string[] {
  const { CORRAL_CONFIG, CORRAL_PROFILES: profiles } = process.env;
  const isOfOther = scope !== undefined && (CORRAL_CONFIG?.trim() || scope) !== scope;
  return profiles && !isOfOther ? profiles.split(',').map((name) => name.trim()) : [];
}

/** Reads which configuration holds the variables of this process. @throws ConfigUsageError, InvalidInputError */
export function configOfEnvironment(): ConfigOptions {
  const { CORRAL_CONFIG, CORRAL_LOCAL, CORRAL_LOCAL_COPY: directory } = process.env;
  const scope = CORRAL_CONFIG?.trim() || (CORRAL_LOCAL ? 'local/application' : undefined);
  if (scope === undefined)
    throw new ConfigUsageError(
      'set CORRAL_CONFIG to an application, such as shop/api, or CORRAL_LOCAL to a file to run without a server',
    );
  const config = checkProfiledScope(scope, profilesOfEnvironment());
  return directory && !CORRAL_LOCAL ? { ...config, localCopy: copyFileOf(directory, config) } : config;
}

/** Whether the variables of this process have come from this application. */
export function holdsVariables({ application, namespace }: Named): boolean {
  if (loadedVariables()?.values === undefined) return false;
  const loaded = configOfEnvironment();
  return loaded.namespace === namespace && loaded.application === application;
}

/**
 * Completes the options from the environment. A process that has loaded variables follows the configuration that they have come from.
 * @throws ConfigUsageError if the options name other profiles
 */
export function withLoadedConfig(given: ConfigOptions): ConfigOptions {
  if (!holdsVariables(given)) {
    const profiles = given.profiles ?? profilesOfEnvironment(`${given.namespace}/${given.application}`);
    return profiles.length === 0 ? given : { ...given, profiles };
  }
  const loaded = configOfEnvironment();
  if (given.profiles === undefined || keyOf(given) === keyOf(loaded)) return { ...given, ...loaded };
  throw new ConfigUsageError(
    `the variables were loaded with other profiles; set CORRAL_PROFILES=${given.profiles.join()}`,
  );
}
