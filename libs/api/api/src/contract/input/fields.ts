/**
 * Decorators that declare the fields of a request. Each declares both what is valid and how the OpenAPI document shows the field, so that
 * the two cannot differ.
 */
import {
  ArrayMaxSize,
  ArrayMinSize,
  IsArray,
  IsBoolean,
  IsIn,
  IsInt,
  IsNumber,
  IsObject,
  Matches,
  Max,
  Min,
  ValidateBy,
  ValidateIf,
} from './validators.js';
import { Converted, type InputClass } from './input-fields.js';
import { NAME, type NameRule } from './names.js';

/** A revision consists of the release number of the application and that of its namespace's defaults. */
const REVISION = /^\d{1,9}\.\d{1,9}$/;

/** A duration is a number with an optional unit. Without a unit, it means milliseconds. */
const DURATION = /^(\d{1,9})(ms|s)?$/;

/** The maximum number of labels that one instance can have. */
const LABELS_MAX = 32;

/** The options that every field decorator takes. */
export interface FieldOptions {
  readonly description: string;
  readonly example?: unknown;
  /** Whether the field may be left out. `null` counts as leaving it out only for a list or a map. */
  readonly optional?: boolean;
  /** Decides from the other fields whether this field is validated. By default, it always is. */
  readonly when?: (object: Readonly<Record<string, unknown>>) => boolean;
}

/** The OpenAPI schema of every field that has been declared. */
export const fieldSchemas: {
  readonly prototype: object;
  readonly property: string | symbol;
  readonly schema: object;
}[] = [];

/** Applies the decorators in this order. */
export function allOf(...decorators: readonly PropertyDecorator[]): PropertyDecorator {
  return (prototype, property) => decorators.forEach((decorator) => decorator(prototype, property));
}

/** A constraint of class-validator from a predicate. Of the constraints of a field, the first that fails is reported. */
export function MustBe(validate: (value: unknown) => boolean, message: string): PropertyDecorator {
  return ValidateBy({ name: 'mustBe', validator: { validate } }, { message });
}

const MUST_BE_OBJECT = { message: 'must be an object' };

/** A name that becomes part of a znode's path. */
export function NameField(options: FieldOptions, { accepts, lengthMax, rule }: NameRule = NAME): PropertyDecorator {
  return field(options, { type: 'string', maxLength: lengthMax }, [MustBe(accepts, rule)]);
}

/** A revision of a configuration, in the form in which watches report it. */
export function RevisionField(options: FieldOptions): PropertyDecorator {
  return field(options, { type: 'string', pattern: REVISION.source, example: '12.3' }, [
    Matches(REVISION, { message: 'must be a revision as it was read, such as 12.3' }),
  ]);
}

/** A text of bounded length, without NUL. */
export function TextField(options: FieldOptions & { readonly max: number; readonly min?: number }): PropertyDecorator {
  const { min = 0, max } = options;
  return field(options, { type: 'string', minLength: min, maxLength: max }, [
    MustBe(
      (value) => typeof value === 'string' && value.length >= min && value.length <= max,
      `must be a string of ${min} to ${max} characters`,
    ),
    MustBe((value) => !(value as string).includes('\0'), 'must not hold a NUL'),
    Converted({ mayBeEmpty: min === 0 }),
  ]);
}

/** A whole number. */
export function IntegerField(
  options: FieldOptions & { readonly min: number; readonly max: number },
): PropertyDecorator {
  const { min, max } = options;
  return field(
    options,
    { type: 'integer', minimum: min, maximum: max },
    integerRange(min, max, `must be an integer from ${min} to ${max}`),
  );
}

/** A number. */
export function NumberField(options: FieldOptions & { readonly min: number; readonly max: number }): PropertyDecorator {
  const { min, max } = options;
  const withMessage = { message: `must be a number from ${min} to ${max}` };
  return field(options, { type: 'number', minimum: min, maximum: max }, [
    IsNumber({}, withMessage),
    Min(min, withMessage),
    Max(max, withMessage),
  ]);
}

/** A boolean. */
export function FlagField(options: FieldOptions): PropertyDecorator {
  return field(options, { type: 'boolean' }, [IsBoolean({ message: 'must be true or false' })]);
}

/** A string that must be one of the given choices. */
export function ChoiceField(options: FieldOptions & { readonly choices: readonly string[] }): PropertyDecorator {
  const { choices } = options;
  return field(options, { type: 'string', enum: [...choices] }, [
    IsIn(choices, { message: `must be one of ${choices.join(', ')}` }),
  ]);
}

/** A list of names. In a query they are written with commas between them. */
export function NamesField(options: FieldOptions & { readonly max: number }): PropertyDecorator {
  return field(options, { type: 'array', items: { type: 'string' }, maxItems: options.max }, [
    IsArray({ message: 'must be a list of names' }),
    ArrayMaxSize(options.max, { message: `must hold at most ${options.max} names` }),
    MustBe((value) => (value as unknown[]).every(NAME.accepts), `each ${NAME.rule}`),
  ]);
}

/** A list of texts without control characters. */
export function TextsField(
  options: FieldOptions & { readonly min?: number; readonly max: number; readonly lengthMax: number },
): PropertyDecorator {
  const { min = 0, max, lengthMax } = options;
  return field(options, { type: 'array', items: { type: 'string' }, minItems: min, maxItems: max }, [
    ...listSize(min, max, `must be a list of ${min} to ${max} texts`),
    MustBe(
      (value) => (value as unknown[]).every((text) => isPlainText(text, lengthMax)),
      `must hold texts of 1 to ${lengthMax} characters, none of them control characters`,
    ),
  ]);
}

/** The steps of a path in a document, each of which may be any text. */
export function StepsField(options: FieldOptions & { readonly max: number }): PropertyDecorator {
  const message = `must be a list of up to ${options.max} texts`;
  return field(options, { type: 'array', items: { type: 'string' }, maxItems: options.max }, [
    ...listSize(0, options.max, message),
    MustBe((value) => (value as unknown[]).every((step) => typeof step === 'string'), message),
  ]);
}

/** A list of whole numbers. */
export function IntegersField(
  options: FieldOptions & { readonly itemsMax: number; readonly min: number; readonly max: number },
): PropertyDecorator {
  const { itemsMax, max, min } = options;
  const message = `must be a list of 1 to ${itemsMax} integers from ${min} to ${max}`;
  const each = { each: true, message };
  const items = { type: 'integer', minimum: min, maximum: max };
  return field(options, { type: 'array', items, minItems: 1, maxItems: itemsMax }, [
    ...listSize(1, itemsMax, message),
    IsInt(each),
    Min(min, each),
    Max(max, each),
  ]);
}

/** Labels in a query. They are written as `key:value`, and read as a map. */
export function LabelsField(options: FieldOptions): PropertyDecorator {
  return field(options, { type: 'array', items: { type: 'string' }, maxItems: LABELS_MAX }, [
    MustBe(
      (value) => Array.isArray(value) && value.length <= LABELS_MAX && value.every(isLabel),
      `must be at most ${LABELS_MAX} of key:value with commas between them`,
    ),
    Converted({ fromValid: mapOfPairs }),
  ]);
}

/** A query holds a map as a list of `key:value`. Only the first colon separates, so a value may contain others. */
export function mapOfPairs(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(pairs.map((text) => [text.slice(0, text.indexOf(':')), text.slice(text.indexOf(':') + 1)]));
}

/** The size limits of a map of strings. */
export interface MapBounds {
  readonly entriesMax: number;
  readonly valueLengthMax: number;
}

/** A map from keys to strings. */
export function TextMapField(options: FieldOptions & MapBounds): PropertyDecorator {
  const { entriesMax, valueLengthMax } = options;
  const message = `must map at most ${entriesMax} keys of 1 to 128 characters to strings of at most ${valueLengthMax}, without NUL`;
  return allOf(
    field(options, { type: 'object', additionalProperties: { type: 'string' } }, [
      IsObject({ message: 'must be an object of strings' }),
      MustBe((value) => isTextMap(value as object, options), message),
    ]),
    Converted({ hasAnyKeys: true }),
  );
}

/** A map from keys to non-negative numbers. */
export function AmountsField(options: FieldOptions & { readonly entriesMax: number }): PropertyDecorator {
  const { entriesMax } = options;
  const message = `must map at most ${entriesMax} keys of 1 to 128 characters to numbers from 0 on`;
  return allOf(
    field(options, { type: 'object', additionalProperties: { type: 'number', minimum: 0 } }, [
      MustBe((value) => isObject(value) && isAmounts(value as object, entriesMax), message),
    ]),
    Converted({ hasAnyKeys: true }),
  );
}

/** A map from names to port numbers. */
export function PortsField(options: FieldOptions & { readonly entriesMax: number }, name: NameRule): PropertyDecorator {
  const { entriesMax } = options;
  const isPort = (port: unknown): boolean =>
    Number.isInteger(port) && (port as number) >= 1 && (port as number) <= 65_535;
  return allOf(
    field(options, { type: 'object', additionalProperties: { type: 'integer', minimum: 1, maximum: 65_535 } }, [
      MustBe(
        (value) =>
          isObject(value) &&
          Object.keys(value as object).length <= entriesMax &&
          Object.values(value as object).every(isPort),
        `must map at most ${entriesMax} names to integers from 1 to 65535`,
      ),
      MustBe((value) => Object.keys(value as object).every(name.accepts), `each name ${name.rule}`),
    ]),
    Converted({ hasAnyKeys: true }),
  );
}

/** Any JSON object. */
export function ObjectField(options: FieldOptions): PropertyDecorator {
  return allOf(
    field(options, { type: 'object', additionalProperties: true }, [IsObject(MUST_BE_OBJECT)]),
    Converted({ hasAnyKeys: true }),
  );
}

/*
 * `@nestjs/swagger` calls a function to get the type of a nested object only if that function is named `type`. The decorators below
 * therefore wrap `part`, which has another name.
 */

/** An object with fields of its own. */
export function PartField(part: () => InputClass, options: FieldOptions): PropertyDecorator {
  return allOf(field(options, { type: () => part() }, [IsObject(MUST_BE_OBJECT)]), Converted({ part }));
}

/** A list of objects with fields of their own. */
export function PartsField(
  part: () => InputClass,
  options: FieldOptions & { readonly min?: number; readonly max: number },
): PropertyDecorator {
  const { min = 0, max } = options;
  const message = `must be a list of ${min} to ${max} objects`;
  return allOf(
    field(options, { type: () => part(), isArray: true, minItems: min, maxItems: max }, [
      ...listSize(min, max, message),
      MustBe((value) => (value as unknown[]).every(isObject), MUST_BE_OBJECT.message),
    ]),
    Converted({ part }),
  );
}

/** Converts a query parameter to a number if it is written as one. A query has only strings. */
export function FromDigits(): PropertyDecorator {
  return FromText((value) =>
    typeof value === 'string' && /^-?\d{1,15}(\.\d{1,6})?$/.test(value) ? Number(value) : value,
  );
}

/** Converts the query parameters `true` and `false` to booleans. A query has only strings. */
export function FromWord(): PropertyDecorator {
  return FromText((value) => (value === 'true' ? true : value === 'false' ? false : value));
}

/** Splits a query parameter at its commas. A list can also be written by repeating the parameter. */
export function FromCommas(): PropertyDecorator {
  return FromText((value) => (typeof value === 'string' ? value.split(',') : value));
}

function isLabel(value: unknown): boolean {
  return typeof value === 'string' && /^[A-Za-z0-9][A-Za-z0-9._-]{0,127}:[^\p{Cc}]{0,128}$/u.test(value);
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function integerRange(min: number, max: number, message: string): PropertyDecorator[] {
  return [IsInt({ message }), Min(min, { message }), Max(max, { message })];
}

function listSize(min: number, max: number, message: string): PropertyDecorator[] {
  return [ArrayMinSize(min, { message }), ArrayMaxSize(max, { message })];
}

function FromText(fromText: (value: unknown) => unknown): PropertyDecorator {
  return Converted({ fromText });
}

function isTextMap(value: object, { entriesMax, valueLengthMax }: MapBounds): boolean {
  return (
    Object.keys(value).length <= entriesMax &&
    Object.entries(value).every(
      ([key, text]) => /^[^\p{Cc}]{1,128}$/u.test(key) && typeof text === 'string' && isShort(text, valueLengthMax),
    )
  );
}

function isAmounts(value: object, entriesMax: number): boolean {
  const entries = Object.entries(value);
  const isAmount = (amount: unknown): boolean => Number.isFinite(amount) && (amount as number) >= 0;
  return entries.length <= entriesMax && entries.every(([key, amount]) => isPlainText(key, 128) && isAmount(amount));
}

function isPlainText(value: unknown, lengthMax: number): boolean {
  return typeof value === 'string' && value.length > 0 && value.length <= lengthMax && !/\p{Cc}/u.test(value);
}

function isShort(text: string, lengthMax: number): boolean {
  return text.length <= lengthMax && !text.includes('\0');
}

function field(options: FieldOptions, shape: object, constraints: readonly PropertyDecorator[]): PropertyDecorator {
  const { description, example, optional = false, when } = options;
  const required = !optional && when === undefined;
  const shown = { ...shape, description, required, ...(example === undefined ? {} : { example }) };
  const isChecked = (object: Readonly<Record<string, unknown>>, value: unknown): boolean =>
    !(optional && value === undefined) && when?.(object) !== false;
  const { isArray, type } = shape as { readonly isArray?: boolean; readonly type?: unknown };
  const isCollection = isArray === true || type === 'array' || type === 'object';
  return allOf(
    ...(isCollection && !required ? [Converted({ mayBeNull: true })] : []),
    (prototype, property) => void fieldSchemas.push({ prototype, property, schema: shown }),
    ...(required ? [] : [ValidateIf(isChecked)]),
    ...constraints,
  );
}

/** A duration in a query: `500ms`, `30s`, or a number of milliseconds. It is converted to milliseconds. */
export function DurationField(options: FieldOptions & { readonly max: number }): PropertyDecorator {
  const message = `must be a duration from 0 to ${options.max} ms, such as 500ms or 30s`;
  return allOf(
    FromDuration(),
    field(options, { type: 'string', pattern: DURATION.source }, integerRange(0, options.max, message)),
  );
}

function FromDuration(): PropertyDecorator {
  return FromText((value) => {
    const [, count, unit] = (typeof value === 'string' ? DURATION.exec(value) : null) ?? [];
    return count === undefined ? Number.NaN : Number(count) * (unit === 's' ? 1000 : 1);
  });
}
