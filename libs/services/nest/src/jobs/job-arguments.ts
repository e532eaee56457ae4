/** Decides which parameter of a method with `@Exclusive` gets the grant of its run. */
import { InvalidOptionError } from '@corral/client';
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

type Method = (...args: never[]) => unknown;

/** TypeScript records these types for a parameter that cannot take a grant, such as `force?: boolean`. */
const VALUE_TYPES: readonly unknown[] = [Array, BigInt, Boolean, Date, Number, String];

const grantIndexOf = (prototype: object, property: string | symbol): number | undefined =>
  Reflect.getOwnMetadata(GRANT_INDEX, prototype, property) as number | undefined;

/** Returns the source of a method from its first parameter on. */
const parametersOf = (method: Method): string => /\(\s*([^]*)/u.exec(String(method))?.[1] ?? '';

/** The `length` of a function counts its parameters up to the first that has a default, or is a rest parameter. */
const hasNoPlainFirst = (method: Method): boolean => method.length === 0 && !parametersOf(method).startsWith('...');

/**
 * Returns a function that gives the arguments for a call of the method. Without `@JobGrant()`, the grant goes to the first parameter only
 * if the caller gave no arguments, and that parameter has neither a default nor another type.
 */
export function jobArgumentsOf(
  prototype: object,
  property: string | symbol,
  original: Method,
): (given: readonly unknown[], grant: Grant) => unknown[] {
  const isFirstFree = !hasNoPlainFirst(original);
  return (given, grant) => {
    const index = grantIndexOf(prototype, property);
    if (index !== undefined) return Object.assign([...given], { [index]: grant });
    const [type] = (Reflect.getOwnMetadata('design:paramtypes', prototype, property) as unknown[] | undefined) ?? [];
    // `@Cron` calls its method with one argument, which is undefined.
    const hasNone = given.length <= 1 && given[0] === undefined;
    return hasNone && isFirstFree && !VALUE_TYPES.includes(type) ? [grant] : [...given];
  };
}

/** A first parameter that has a default but looks meant for the grant would silently never see its signal abort. @throws InvalidOptionError */
export function checkGrantParameter(prototype: object, property: string | symbol, original: Method): void {
  if (!hasNoPlainFirst(original) || grantIndexOf(prototype, property) !== undefined) return;
  if (!/^(?:\w*grant\s*=|\{[^}]*\b(?:dueAtMs|fence|signal)\b)/iu.test(parametersOf(original))) return;
  throw new InvalidOptionError(
    `the first parameter of ${prototype.constructor.name}.${String(property)}`,
    'has a default, so it does not get the grant of its run. Put @JobGrant() before it, or remove the default',
  );
}
