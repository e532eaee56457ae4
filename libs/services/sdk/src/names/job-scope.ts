import { ConfigUsageError } from '../config/config-errors.js';
import type { CorralUses } from '../corral-options.js';

/** The options of `@Exclusive` and `@Leader`. */
export interface JobOptions {
  /**
   * Which processes share the name. With `service`, only the replicas of this service share it, and the full name is `SERVICE.NAME`. With
   * `cluster`, all services share it on purpose. Default: `service`, or the `jobScope` of `CorralModule`.
   *
   * The service is `registerService.name`, or else `config.application`. Replicas with different scopes do not exclude each other, so
   * the job can run twice during the deployment that changes its scope.
   */
  readonly scope?: 'cluster' | 'service' | undefined;
}

/** A job or an election, as its decorator names it. */
export interface JobName extends JobOptions {
  readonly name: string;
}

/** @throws TypeError for an unknown option or scope */
export function checkJobOptions(decorator: string, name: string, options: JobOptions): JobName {
  const { scope, ...others } = Object(options) as JobOptions;
  const isValid = typeof options === 'object' && Object.keys(others).length === 0;
  if (isValid && [undefined, 'cluster', 'service'].includes(scope)) return { name, scope };
  throw new TypeError(`${decorator}('${name}'): the options must be { scope: 'service' } or { scope: 'cluster' }`);
}

/** Returns the name of the application's service, if the options contain one. */
export function serviceOf({ config, registerService }: CorralUses): string | undefined {
  return registerService?.name ?? config?.application;
}

/** The name under which a job is stored. @throws ConfigUsageError if it belongs to a service that has no name */
export function fullNameOf({ name, scope }: JobName, uses: CorralUses): string {
  if ((scope ?? uses.jobScope) === 'cluster') return name;
  const service = serviceOf(uses);
  if (service !== undefined) return `${service}.${name}`;
  throw new ConfigUsageError(
    `the job ${name} has the scope "service", but its service has no name: set registerService or config of CorralModule, or call register() or config() first; or give the job { scope: 'cluster' }`,
  );
}

/** @throws TypeError unless the name can be a part of a znode path */
export function checkJobName(decorator: string, name: string): string {
  if (typeof name === 'string' && /^[a-z0-9][\w.:-]*$/i.test(name)) return name;
  throw new TypeError(
    `${decorator}('${name}'): a name has letters, digits, '_', '.', ':' and '-', and begins with a letter or digit`,
  );
}
