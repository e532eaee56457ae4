import { type IgnoredFields, type InputClass, validateInput } from '@corral/api/internal';
import { type ArgumentMetadata, Injectable, type PipeTransform } from '@nestjs/common';

/** Caches the result of validating an empty query against each class, because most requests have no query. */
const emptyQueries = new Map<InputClass, object>();

/** Validates the bodies and queries of handwritten controllers, so that none of them can forget it. */
@Injectable()
export class InputPipe implements PipeTransform<unknown, unknown> {
  transform(value: unknown, { type, metatype }: ArgumentMetadata): unknown {
    if (metatype === undefined || metatype === Object || metatype === String || type === 'param' || type === 'custom') {
      return value;
    }
    return (type === 'query' ? readQuery : readBody)(metatype as InputClass, value);
  }
}

/** @throws ProblemError invalid-input */
export function readQuery(inputClass: InputClass, value: unknown): object {
  if (!isEmpty(value)) return validateInput(inputClass, value, 'query.');
  let query = emptyQueries.get(inputClass);
  if (query === undefined) {
    query = Object.freeze(validateInput(inputClass, {}, 'query.'));
    emptyQueries.set(inputClass, query);
  }
  return query;
}

/** Validates a body. An empty body arrives as `undefined`, and counts as an empty object. @throws ProblemError invalid-input */
export function readBody(inputClass: InputClass, value: unknown, ignored?: IgnoredFields): object {
  return validateInput(inputClass, value === undefined ? {} : value, '', ignored);
}

function isEmpty(query: unknown): boolean {
  for (const _ in query as object) return false;
  return true;
}
