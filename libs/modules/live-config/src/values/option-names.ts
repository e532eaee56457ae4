import { optionChecker, type OptionNames } from '@corral/primitives';
import { InvalidInputError } from './errors.js';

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
