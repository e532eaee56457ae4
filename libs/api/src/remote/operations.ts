import { fieldsOf } from '../contract/input/input-fields.js';
import {
  type CallOptions,
  checkRequest,
  type DeclaredOperation,
  type Feature,
  operationsOf,
} from '../contract/operation.js';
import type { Connection } from './connection.js';

const AUTHOR_FIELDS = ['askedBy', 'author'];

/** Calls the operations of a feature at their routes. `toWire` may rewrite the valid fields of a request. */
export function remoteOperations<Operations>(
  connection: Connection,
  feature: Feature<Operations>,
  toWire = (input: object): object => input,
): Operations {
  const entries = operationsOf(feature).map((operation) => [
    operation.name,
    async (request: object, options?: CallOptions) => {
      // JSON and a query would turn some invalid values into valid ones.
      const { input, names } = checkRequest(operation, request);
      return call(connection, operation, { input: { ...toWire(input) }, names }, options);
    },
  ]);
  return Object.fromEntries(entries) as Operations;
}

function call(
  { author, request: send }: Connection,
  operation: DeclaredOperation,
  { input, names }: ReturnType<typeof checkRequest>,
  { signal, timeoutMs }: CallOptions = {},
): Promise<unknown> {
  const { effect, hasBody, input: inputClass, isRead, method, path, workMs = 0 } = operation;
  for (const field of AUTHOR_FIELDS) if (inputClass && fieldsOf(inputClass).has(field)) input[field] ??= author;
  const segments = Object.entries(operation.names).map(([field, { alias }]) => [
    field,
    alias && names[field] === alias.value ? alias.inPath : names[field],
  ]);
  const options = {
    path: Object.fromEntries(segments) as object,
    ...(inputClass && { [hasBody ? 'body' : 'query']: input }),
    idempotent: isRead || effect === 'idempotent',
    waitMs: workMs + (operation.waitMs?.(input) ?? 0),
    signal,
    timeoutMs,
  };
  return (send as (method: string, path: string, options: object) => Promise<unknown>)(
    method.toLowerCase(),
    path,
    options,
  );
}
