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

/** Calls the operations of a feature at their routes. */
export function remoteOperations<Operations>(connection: Connection, feature: Feature<Operations>): Operations {
  const entries = operationsOf(feature).map((operation) => [
    operation.name,
    (request: object, options?: CallOptions) => call(connection, operation, request, options),
  ]);
  return Object.fromEntries(entries) as Operations;
}

async function call(
  { author, request: send }: Connection,
  operation: DeclaredOperation,
  request: object,
  { signal, timeoutMs }: CallOptions = {},
): Promise<unknown> {
  // JSON and a query would turn some invalid values into valid ones.
  const { input, names } = checkRequest(operation, request);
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
