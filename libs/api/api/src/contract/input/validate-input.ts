import { nearest } from '@corral/primitives';
import type { ValidationError } from 'class-validator';
import { type FieldProblem, invalidFields } from '../problem.js';
import { passesFastPath } from './fast-path.js';
import type { IgnoredFields } from './ignored-fields.js';
import { type Conversion, fieldsOf, type InputClass } from './input-fields.js';
import { Validator } from './validators.js';

/** The most problems that one answer lists. Validation stops there, so a long invalid list costs little. */
const PROBLEMS_MAX = 50;
/** An unknown field name is cut to this length before a similar one is looked for, because that search is slow for long names. */
const NAME_LENGTH_MAX = 64;
const OPTIONS = { stopAtFirstError: true, forbidUnknownValues: false };
const validator = new Validator();

type Fields = Record<string, unknown>;

interface ValidationContext {
  readonly problems: FieldProblem[];
  readonly ignored: IgnoredFields | undefined;
  readonly isUnset: (value: unknown, field: Conversion | undefined) => boolean;
}

/**
 * Returns the input as an instance of its class, validated by class-validator. Errors put `prefix`, such as `query.`, before field names.
 * With `ignored`, the unknown fields of a report are left out and collected there.
 * @throws ProblemError that names the invalid and the unknown fields
 */
export function validateInput<T extends object>(
  inputClass: InputClass<T>,
  plain: unknown,
  prefix = '',
  ignored?: IgnoredFields,
): T {
  if (!isObject(plain) || Array.isArray(plain)) {
    throw invalidFields([{ field: prefix === '' ? 'body' : prefix.slice(0, -1), message: 'must be an object' }]);
  }
  return read(
    inputClass,
    plain,
    prefix,
    (value, field) => value === undefined || (value === null && field?.mayBeNull === true),
    ignored,
  );
}

/**
 * Works like `validateInput` for a proto3 message, where a default value means "not set". The entries of a map are kept even if they are
 * empty.
 */
export function validateMessage<T extends object>(inputClass: InputClass<T>, message: object): T {
  return read(inputClass, message as Fields, '', isDefault);
}

function isDefault(value: unknown, field: Conversion | undefined): boolean {
  if (value === '' || value === false) return field?.mayBeEmpty !== true;
  if (Array.isArray(value)) return value.length === 0;
  return isObject(value) ? Object.keys(value).length === 0 : value === undefined || value === null;
}

function read<T extends object>(
  inputClass: InputClass<T>,
  plain: Fields,
  prefix: string,
  isUnset: ValidationContext['isUnset'],
  ignored?: IgnoredFields,
): T {
  const problems: FieldProblem[] = [];
  const input = readObject(inputClass, plain, prefix, { problems, isUnset, ignored });
  if (problems.length > 0) throw invalidFields(problems.slice(0, PROBLEMS_MAX));
  return input as T;
}

/** Nested objects are converted only after their field is valid, so the bound of a list is checked before its items. */
function readObject(inputClass: InputClass, plain: Fields, prefix: string, context: ValidationContext): object {
  const { ignored, isUnset, problems } = context;
  const fields = fieldsOf(inputClass);
  const input = Object.create(inputClass.prototype as object) as Fields;
  for (const name of Object.keys(plain)) {
    if (problems.length >= PROBLEMS_MAX) return input;
    const field = fields.get(name);
    if (isUnset(plain[name], field)) continue;
    if (field === undefined && ignored?.ignores(prefix + name) === true) continue;
    if (field === undefined) problems.push({ field: prefix + name, message: unknownField(name, [...fields.keys()]) });
    else input[name] = field.fromText ? field.fromText(plain[name]) : plain[name];
  }
  if (problems.length >= PROBLEMS_MAX) return input;
  const errors = passesFastPath(inputClass, input) ? undefined : validator.validateSync(input, OPTIONS);
  for (const [name, { fromValid, hasAnyKeys, part }] of fields) {
    const error = errors?.find(({ property }) => property === name);
    const value = input[name];
    if (error !== undefined) problems.push({ field: prefix + name, message: messageOf(error) });
    else if (fromValid !== undefined && value !== undefined) input[name] = fromValid(value as never);
    else if (hasAnyKeys === true) checkKeys(value, prefix + name, problems);
    else if (part !== undefined && isObject(value)) input[name] = readPart(part(), value, prefix + name, context);
  }
  return input;
}

function readPart(part: InputClass, value: Fields, path: string, context: ValidationContext): unknown {
  if (!Array.isArray(value)) return readObject(part, value, `${path}.`, context);
  return value.map((item: Fields, index) => readObject(part, item, `${path}[${index}].`, context));
}

function messageOf({ constraints = {}, property, value }: ValidationError): string {
  const [text = 'is invalid'] = Object.values(constraints);
  // The default messages of class-validator begin with the name of the field.
  const message = text.startsWith(`${property} `) ? text.slice(property.length + 1) : text;
  return value === undefined ? `is missing: ${message}` : message;
}

function unknownField(name: string, known: readonly string[]): string {
  const meant = nearest(name.slice(0, NAME_LENGTH_MAX), known);
  const hint = meant === undefined ? `the fields are ${known.join(', ')}` : `did you mean ${meant}?`;
  return known.length === 0 ? 'does not exist' : `does not exist; ${hint}`;
}

/** These keys are rejected, because they could change the apparent class of any object that the input is copied to. */
const RESERVED: ReadonlySet<string> = new Set(['constructor', '__proto__']);

/** Deeper input is rejected, so that code that walks it cannot overflow the stack. No request of Corral's needs this many levels. */
const DEPTH_MAX = 64;

function checkKeys(value: unknown, path: string, problems: FieldProblem[], depth = 1): void {
  if (!isObject(value)) return;
  if (depth > DEPTH_MAX) {
    problems.push({ field: path.slice(0, 128), message: `is nested deeper than ${DEPTH_MAX} levels` });
    return;
  }
  for (const key of Object.keys(value)) {
    const field = Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`;
    if (RESERVED.has(key)) problems.push({ field, message: 'does not exist: no field can be called so' });
    else checkKeys(value[key], field, problems, depth + 1);
  }
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}
