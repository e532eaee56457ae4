import { getMetadataStorage, ValidationTypes } from './validators.js';
import { constraintsOf, type InputClass } from './input-fields.js';

type Check = (input: Readonly<Record<string, unknown>>) => boolean;
type Constraint = ReturnType<typeof constraintsOf>[number];

const marked: InputClass[] = [];
const checks = new Map<InputClass, Check>();

/**
 * For registrations, heartbeats and cached reads; subclasses inherit it. `validateSync` searches the constraints of all classes for
 * each object, which costs more than such a request. Here they are looked up once, and only invalid input reaches it.
 */
export function FastPath(): ClassDecorator {
  return (inputClass) => void marked.push(inputClass as unknown as InputClass);
}

/** `true`: the class has a fast path and the input meets all its constraints. `false` says nothing about the input. */
export function passesFastPath(inputClass: InputClass, input: Readonly<Record<string, unknown>>): boolean {
  let check = checks.get(inputClass);
  if (check === undefined) {
    const isMarked = marked.some((each) => each === inputClass || inputClass.prototype instanceof each);
    check = isMarked ? compile(inputClass) : () => false;
    checks.set(inputClass, check);
  }
  return check(input);
}

function compile(inputClass: InputClass): Check {
  const fields = Object.values(getMetadataStorage().groupByPropertyName(constraintsOf(inputClass))).map((all) => ({
    conditions: all.filter(isCondition).map(conditionOf),
    rules: all.filter((constraint) => !isCondition(constraint)).map(ruleOf),
  }));
  return (input) =>
    fields.every(
      ({ conditions, rules }) => !conditions.every((holds) => holds(input)) || rules.every((holds) => holds(input)),
    );
}

function isCondition({ type }: Constraint): boolean {
  return type === ValidationTypes.CONDITIONAL_VALIDATION;
}

function conditionOf({ constraints, propertyName }: Constraint): Check {
  const condition = constraints[0] as (object: object, value: unknown) => boolean;
  return (input) => condition(input, input[propertyName]);
}

function ruleOf({ constraintCls, constraints, each, propertyName: property }: Constraint): Check {
  const validator = getMetadataStorage().getTargetValidatorConstraints(constraintCls)[0]?.instance;
  // Anything but a plain constraint is left to `validateSync`.
  if (validator === undefined || each) return () => false;
  return (object) => {
    const value = object[property];
    return validator.validate(value, { value, constraints, object, property, targetName: '' }) === true;
  };
}
