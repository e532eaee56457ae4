import { FlagdCore } from '@openfeature/flagd-core';
import {
  ErrorCode,
  type EvaluationContext,
  type FlagValue,
  type FlagValueType,
  type Logger,
  type ResolutionDetails,
} from '@openfeature/server-sdk';
import { isDeepStrictEqual } from 'node:util';
import { findFault, isObject, SILENT } from './check-definition.js';

/** The flags of one release. A faulty definition affects only its own flag. */
export class FlagSet {
  /** What is wrong with each flag that cannot work as it is written. */
  readonly faults = new Map<string, string>();
  readonly #values = new Map<string, unknown>();
  readonly #evaluator = new FlagdCore(undefined, SILENT);

  /** `section` is the value of the key `flags`, and `shared` that of `$evaluators` beside it, where flagd's files have their rules. */
  constructor(section: unknown, shared?: unknown) {
    const { $evaluators, ...flags } = isObject(section) ? section : {};
    const rules = { ...(isObject(shared) && shared), ...(isObject($evaluators) && $evaluators) };
    for (const [name, written] of Object.entries(flags)) {
      if (written === null) continue;
      const value = resolveReferences(written, rules);
      const fault = isObject(value) ? findFault(value) : undefined;
      if (fault !== undefined) this.faults.set(name, fault);
      this.#values.set(name, value);
    }
    const definitions = [...this.#values].filter(([, value]) => isLoadable(value));
    this.#evaluator.setConfigurations(JSON.stringify({ flags: Object.fromEntries(definitions) }, withTextIds));
  }

  /** Returns the names of the flags that were added, changed or removed. */
  changedSince(before: FlagSet): string[] {
    const names = new Set([...this.#values.keys(), ...before.#values.keys()]);
    return [...names].filter((name) => !isDeepStrictEqual(this.#values.get(name), before.#values.get(name)));
  }

  /** Returns why this flag cannot replace that of `before`. A switch must stay one, because the program still asks for a boolean. */
  faultSince(before: FlagSet, name: string): string | undefined {
    const [was, is] = [before, this].map((flags) => flags.resolve('boolean', name, false, {}, SILENT).errorCode);
    const isRetyped =
      was === undefined &&
      !/^(?:on|off|yes|no)$/i.test(String(before.#values.get(name))) &&
      is === ErrorCode.TYPE_MISMATCH;
    return (
      this.faults.get(name) ?? (isRetyped ? 'must be true or false; to change its type, remove it first' : undefined)
    );
  }

  resolve<T extends FlagValue>(
    type: FlagValueType,
    name: string,
    fallback: T,
    context: EvaluationContext,
    logger: Logger,
  ): ResolutionDetails<T> {
    const [value, fault] = [this.#values.get(name), this.faults.get(name)];
    if (fault !== undefined && !isLoadable(value))
      return failure(fallback, ErrorCode.PARSE_ERROR, `flags.${name}: ${fault}`);
    if (value === undefined || isObject(value)) return this.#evaluator.resolve(type, name, fallback, context, logger);
    const converted = typeof value === 'string' ? fromText(value, type) : value;
    if (typeof converted === type) return { value: converted as T, reason: 'STATIC' };
    return failure(fallback, ErrorCode.TYPE_MISMATCH, `flags.${name} is no ${type}`);
  }
}

/** A process that has started on a faulty rule evaluates it as flagd does. */
const isLoadable = (value: unknown): boolean => isObject(value) && !findFault({ ...value, targeting: undefined });

/** flagd hashes only strings, so a share by a numeric id would select nobody. A missing id stays missing. */
function withTextIds(key: string, operands: unknown): unknown {
  if (key !== 'fractional' || !Array.isArray(operands)) return operands;
  const [id, ...buckets] = operands as unknown[];
  return isObject(id) && 'var' in id
    ? [{ if: [{ '===': [id, null] }, null, { cat: [id, ''] }] }, ...buckets]
    : operands;
}

function failure<T>(value: T, errorCode: ErrorCode, errorMessage: string): ResolutionDetails<T> {
  return { value, reason: 'ERROR', errorCode, errorMessage };
}

/** Properties and `.env` files have only strings, so a plain flag is converted if its text is of the wanted type. */
function fromText(text: string, type: FlagValueType): unknown {
  if (type === 'boolean' && /^(?:true|on|yes|false|off|no)$/i.test(text)) return /^(?:true|on|yes)$/i.test(text);
  return type === 'number' && /^-?\d+(?:\.\d+)?$/.test(text) ? Number(text) : text;
}

/** Replaces each `{ $ref }` by the shared rule that it names. As in flagd, such a rule cannot refer to another. */
function resolveReferences(value: unknown, rules: Record<string, unknown>): unknown {
  if (Array.isArray(value)) return value.map((item) => resolveReferences(item, rules));
  if (!isObject(value)) return value;
  const { $ref } = value;
  if (typeof $ref === 'string' && Object.hasOwn(rules, $ref)) return rules[$ref];
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, resolveReferences(item, rules)]));
}
