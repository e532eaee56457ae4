import { optionChecker, type OptionNames, valueChecks } from '@corral/primitives';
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

/**
 * Rejects options that do not exist, which plain JavaScript would pass without an effect. `above` is what they are part of, such as `wait`.
 * @throws InvalidInputError naming the nearest option that exists
 */
export const checkOptionNames: <Options extends object>(
  options: Options,
  known: OptionNames<Options>,
  above?: string,
) => Options = optionChecker(
  (option, problem, isUnknown) => new InvalidInputError(option, isUnknown ? `is unknown: ${problem}` : problem),
);
