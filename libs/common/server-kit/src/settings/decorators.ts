import {
  addressRule,
  choiceRule,
  flagRule,
  integerRule,
  type SettingRule,
  textRule,
  wordsRule,
} from '@corral/primitives';
import type * as classValidator from 'class-validator';
import type { ValidationError } from 'class-validator';
import { createRequire } from 'node:module';
import { isIP } from 'node:net';

// The parts of class-validator that settings need. Its index loads some 300 modules of built-in constraints, among them a phone number
// database, before a restarted member could serve.

type Library = typeof classValidator;

const { ValidateBy } = createRequire(import.meta.url)('class-validator/cjs/decorator/common/ValidateBy.js') as Library;
export const { ValidateNested } = createRequire(import.meta.url)(
  'class-validator/cjs/decorator/common/ValidateNested.js',
) as Library;
export const { IsDefined } = createRequire(import.meta.url)(
  'class-validator/cjs/decorator/common/IsDefined.js',
) as Library;
const { Validator } = createRequire(import.meta.url)('class-validator/cjs/validation/Validator.js') as Library;

/** The rule as a constraint of class-validator. */
export function Obeys({ accepts, allowed }: Pick<SettingRule, 'accepts' | 'allowed'>): PropertyDecorator {
  return ValidateBy({ name: 'setting', validator: { validate: accepts } }, { message: () => allowed });
}

/** Decorators that declare one setting each. `Place` says where a server's files write it; `record` collects the declarations. */
export function settingDecorators<Place>(
  record: (place: Place, rule: SettingRule, property: string, secret: boolean) => void,
) {
  const RuleSetting =
    (place: Place, rule: SettingRule, secret = false): PropertyDecorator =>
    (target, property) => {
      Obeys(rule)(target, property);
      record(place, rule, String(property), secret);
    };
  return {
    RuleSetting,
    IntegerSetting: (place: Place, range: { min: number; max: number }) => RuleSetting(place, integerRule(range)),
    FlagSetting: (place: Place) => RuleSetting(place, flagRule),
    /** A text that `pattern` matches, described for people by `allowed`. */
    TextSetting: (place: Place, pattern: RegExp, allowed: string) => RuleSetting(place, textRule(pattern, allowed)),
    /** A text that error messages do not repeat. */
    SecretSetting: (place: Place, pattern: RegExp, allowed: string) =>
      RuleSetting(place, textRule(pattern, allowed), true),
    /** A list of words, or a text with commas between them. */
    WordsSetting: (place: Place, pattern: RegExp, allowed: string) => RuleSetting(place, wordsRule(pattern, allowed)),
    ChoiceSetting: (place: Place, choices: readonly string[]) => RuleSetting(place, choiceRule(choices)),
    /** An address to listen on. */
    AddressSetting: (place: Place) =>
      RuleSetting(
        place,
        addressRule((text) => isIP(text) !== 0),
      ),
  };
}

/** What would be allowed instead of each invalid value, by the property of its setting. */
export function invalidSettings(candidate: object): ReadonlyMap<string, string> {
  const flatten = ({ children = [], constraints = {}, property }: ValidationError): [string, string][] => [
    ...Object.values(constraints).map((allowed): [string, string] => [property, allowed]),
    ...children.flatMap(flatten).map(([inner, allowed]): [string, string] => [`${property}.${inner}`, allowed]),
  ];
  return new Map(
    new Validator().validateSync(candidate, { skipUndefinedProperties: true, stopAtFirstError: true }).flatMap(flatten),
  );
}
