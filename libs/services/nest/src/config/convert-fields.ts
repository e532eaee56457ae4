import { getMetadataStorage, ValidationTypes } from 'class-validator';
import type { ConfigIssue } from '@corral/sdk/internal';
import { convert, type ScalarType, scalarTypeOf, typeFault, typeOfValue } from './declared-type.js';

const TYPES_OF_VALIDATORS: Readonly<Record<string, ScalarType>> = {
  isBoolean: 'boolean',
  isInt: 'number',
  isNumber: 'number',
};

/**
 * Converts strings in the boolean and number fields of a configuration instance, also in nested instances. It runs after
 * class-transformer, so a `@Transform` still gets the value as it was published. Returns the fields that it cannot convert.
 */
export function convertFields(instance: object, plain: unknown, above: string): ConfigIssue[] {
  const fields = instance as Record<string, unknown>;
  return Object.keys(fields).flatMap((name): ConfigIssue[] => {
    const path = above === '' ? name : `${above}.${name}`;
    const published = (plain as Record<string, unknown> | null | undefined)?.[name];
    const fault = faultByDefault(instance, name);
    if (fault !== undefined) return [{ path, message: fault }];
    const [value, type] = [fields[name], typeOfField(instance, name)];
    if (type === undefined || type === 'string') {
      return typeof value === 'object' && value !== null ? convertFields(value, published, path) : [];
    }
    if (Array.isArray(value)) {
      fields[name] = value.map((item: unknown) => (typeof item === 'string' ? (convert(item, type) ?? item) : item));
      return [];
    }
    // `@Type(() => Boolean)` makes true of every string but the empty one.
    if (value === true && typeof published === 'string' && convert(published, type) === false) fields[name] = false;
    if (typeof value !== 'string') return [];
    const message = takesSeveralTypes(instance, name) ? undefined : typeFault(value, type);
    fields[name] = convert(value, type) ?? value;
    return message === undefined ? [] : [{ path, message }];
  });
}

/** Whether `@Allow()` is on a field whose annotation names no single type. */
export const takesSeveralTypes = (instance: object, name: string): boolean =>
  scalarTypeOf(Reflect.getMetadata('design:type', instance, name)) === undefined &&
  rulesOf(instance).some(({ propertyName, type }) => propertyName === name && type === ValidationTypes.WHITELIST);

const rulesOf = ({ constructor }: object): { propertyName: string; type: string; name?: string }[] =>
  typeof constructor === 'function'
    ? getMetadataStorage().getTargetValidationMetadatas(constructor, '', false, false)
    : [];

/** Only a configuration class is constructed again, and not that of a value, such as a `URL`. */
const defaultOf = (instance: object, name: string): unknown =>
  rulesOf(instance).length > 0 ? new (instance.constructor as new () => Record<string, unknown>)()[name] : undefined;

/** Gives a field without a validator the type of its default, and says why if its value cannot have that. */
function faultByDefault(instance: object, name: string): string | undefined {
  if (rulesOf(instance).some(({ propertyName }) => propertyName === name)) return undefined;
  const [fields, byDefault] = [instance as Record<string, unknown>, defaultOf(instance, name)];
  const [value, type] = [fields[name], typeOfValue(byDefault)];
  if (byDefault == null || value == null) return undefined;
  if (Array.isArray(byDefault)) return Array.isArray(value) ? undefined : 'must be a list';
  if (typeof byDefault === 'object') return typeof value === 'object' ? undefined : 'must be a section';
  // No document can hold a function or a bigint, so such a default says nothing about the published value.
  if (type === undefined) return undefined;
  fields[name] = convert(value, type) ?? value;
  return typeFault(value, type);
}

/** By the annotation, or else by the validators. Without an annotation TypeScript emits `Object`, even if there is a default. */
function typeOfField(instance: object, name: string): ScalarType | undefined {
  const annotated = scalarTypeOf(Reflect.getMetadata('design:type', instance, name));
  if (annotated !== undefined) return annotated;
  const rules = rulesOf(instance).filter(({ propertyName }) => propertyName === name);
  const validated = rules.map((rule) => TYPES_OF_VALIDATORS[rule.name ?? '']).find((type) => type !== undefined);
  return validated ?? typeOfValue(defaultOf(instance, name));
}
