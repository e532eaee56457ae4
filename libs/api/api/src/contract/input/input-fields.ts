import { registerConstraints } from './pending-constraints.js';
import { getMetadataStorage } from './validators.js';

/** A class whose fields have decorators of class-validator. */
export type InputClass<T extends object = object> = new () => T;

/** How a plain value becomes the value of a field, before class-validator checks it. */
export interface Conversion {
  /** Converts the string of a query parameter. */
  readonly fromText?: (value: unknown) => unknown;
  /** Converts a value that has passed its constraints, where a query can hold it only in another form. */
  readonly fromValid?: (value: never) => unknown;
  /** The class of a nested object, or of the items of a list. */
  readonly part?: () => InputClass;
  /** If true, the caller chooses the keys of the object, so they are not declared as fields. */
  readonly hasAnyKeys?: boolean;
  /** If true, an empty string or `false` is a value even in proto3, where it otherwise means "not set". */
  readonly mayBeEmpty?: boolean;
  /** If true, `null` means "not set". Generated clients need that to tell an unset list or map from an empty one. */
  readonly mayBeNull?: boolean;
}

/** The conversions that decorators have declared, by prototype and field name. */
const conversions = new Map<object, Record<string | symbol, Conversion>>();
const known = new Map<InputClass, ReadonlyMap<string, Conversion>>();

/** Declares how a field is converted. Several of these decorators on one field are merged. */
export function Converted(conversion: Conversion): PropertyDecorator {
  return (prototype, property) => {
    const own = conversions.get(prototype) ?? {};
    conversions.set(prototype, { ...own, [property]: { ...own[property], ...conversion } });
  };
}

/** What class-validator has recorded for a class and its ancestors. */
export function constraintsOf(inputClass: InputClass) {
  registerConstraints(inputClass.prototype as object);
  return getMetadataStorage().getTargetValidationMetadatas(inputClass, '', false, false);
}

/** The fields of a class, inherited ones first. */
export function fieldsOf(inputClass: InputClass): ReadonlyMap<string, Conversion> {
  let fields = known.get(inputClass);
  if (fields === undefined) {
    const prototype = inputClass.prototype as object;
    const names = constraintsOf(inputClass)
      .sort((a, b) => Number(a.target === inputClass) - Number(b.target === inputClass))
      .map(({ propertyName }) => propertyName);
    fields = new Map(names.map((name) => [name, conversionOf(prototype, name)]));
    known.set(inputClass, fields);
  }
  return fields;
}

function conversionOf(prototype: object | null, name: string): Conversion {
  if (prototype === null) return {};
  return conversions.get(prototype)?.[name] ?? conversionOf(Object.getPrototypeOf(prototype) as object | null, name);
}
