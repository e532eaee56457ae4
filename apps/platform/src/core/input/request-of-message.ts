import {
  checkRequest,
  type DeclaredOperation,
  fieldsOf,
  type InputClass,
  TextField,
  validateMessage,
} from '@corral/api/internal';

type Fields = Record<string, unknown>;

/** Declares the `revision` after which a watch resumes. A method that shares its message type with a watch ignores the field. */
class WatchFields {
  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}

/**
 * Validates a gRPC message whose fields are those that the operation declares, and returns the request. @throws ProblemError invalid-input
 */
export function requestOfMessage(operation: DeclaredOperation, message: object): object {
  if (operation.message !== undefined) return validateMessage(operation.message, message);
  const fields: Fields = { ...message };
  // In proto3, an unset string arrives as an empty one, so an empty name counts as absent.
  for (const field of Object.keys(operation.names)) if (fields[field] === '') fields[field] = undefined;
  if (operation.input === undefined || !fieldsOf(operation.input).has('revision')) extractFields(WatchFields, fields);
  const query = operation.query && extractFields(operation.query, fields);
  const { input, names } = checkRequest(operation, fields, validateMessage);
  return { ...input, ...query, ...names };
}

/** Validates the fields of a class, and clears them in the message. */
function extractFields(inputClass: InputClass, message: Fields): object {
  const own: Fields = {};
  for (const field of fieldsOf(inputClass).keys()) {
    own[field] = message[field];
    message[field] = undefined;
  }
  return validateMessage(inputClass, own);
}
