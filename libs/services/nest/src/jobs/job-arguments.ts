import type { Grant } from '@corral/recipes';

const GRANT_INDEX = Symbol('corral:job-grant');

/**
 * Passes the `Grant` of a run to this parameter of a method with `@Exclusive`. Put it after the method's own parameters, and make it optional,
 * so that callers can leave it out.
 *
 * @example
 * ```ts
 * import { Exclusive, type Grant, JobGrant } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 *
 * @Injectable()
 * class Reports {
 *   @Exclusive('report', { hasSchedule: false })
 *   async send(recipient: string, @JobGrant() grant?: Grant) {
 *     grant?.throwIfLost();
 *   }
 * }
 * ```
 */
export function JobGrant(): ParameterDecorator {
  return (prototype, property, index) => Reflect.defineMetadata(GRANT_INDEX, index, prototype, property ?? '');
}

/**
 * Returns the arguments for a method with `@Exclusive`. If the caller gave arguments, the grant goes only to a parameter with
 * `@JobGrant()`, because any other parameter may have a default.
 */
export function jobArguments(
  prototype: object,
  property: string | symbol,
  given: readonly unknown[],
  grant: Grant,
): unknown[] {
  const index = Reflect.getOwnMetadata(GRANT_INDEX, prototype, property) as number | undefined;
  if (index !== undefined) return Object.assign([...given], { [index]: grant });
  // `@Cron` calls its method with one argument, which is undefined.
  return given.length <= 1 && given[0] === undefined ? [grant] : [...given];
}
