import { InvalidOptionError } from '@corral/client';
import { checkOptionNames } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import type { PoolCallOptions, PoolOptions } from '@corral/registry';
import { POOL_OPTIONS } from '@corral/registry/internal';

/** Which host names are services, and how their instances are called. */
export interface HttpOptions extends PoolOptions, Pick<PoolCallOptions, 'attemptsMax' | 'timeoutMs'> {
  /** Every host without a dot or a port is a service. List others here, and those whose instances should be known from the start. */
  readonly services?: readonly string[];
}

const OPTIONS: OptionNames<HttpOptions> = { services: true, ...POOL_OPTIONS, attemptsMax: true, timeoutMs: true };

/** @throws InvalidOptionError; the pools check the other values */
export function checkHttpOptions(options: HttpOptions): HttpOptions {
  const { services = [] } = checkOptionNames(options, OPTIONS, 'http');
  const isHostName = (name: unknown): boolean => typeof name === 'string' && /^[\w.-]+$/.test(name);
  if (Array.isArray(services) && services.every(isHostName)) return options;
  throw new InvalidOptionError('http.services', "must be a list of names that are valid hosts, such as ['pricing']");
}
