import { isProblem } from '../../contract/problem.js';

/** Platforms of release 0.1.0 reject the fields that they do not know. The request must be repeated without them. */
export function rejectsIncarnation(error: unknown): boolean {
  return (
    isProblem(error, 'invalid-input') &&
    error.extras.errors?.some(({ field }) => field.endsWith('incarnation') || field === 'host') === true
  );
}
