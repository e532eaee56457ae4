import { valueChecks } from '@corral/primitives';
import { InvalidInputError } from './errors.js';

export const {
  flag: checkFlag,
  number: checkNumber,
  oneOf: checkOneOf,
  whole: checkWhole,
} = valueChecks((field, reason) => new InvalidInputError(field, reason));

/** Validates a duration in milliseconds. @throws InvalidInputError */
export function checkMs(field: string, ms: number): number {
  if (!(ms >= 0 && ms <= 3_600_000)) throw new InvalidInputError(field, 'must be from 0 to 3600000 milliseconds');
  return ms;
}
