import { isProblem } from '../../contract/problem.js';
import type { RegisterDto } from '../../contract/registry/inputs.js';
import { rejectsIncarnation } from './rejected-fields.js';

/**
 * Platforms reject fields that they do not know. Release 0.2.0 rejects `drain` and `hostAddresses`, and release 0.1.0 also rejects
 * `host` and `incarnation`. The registration is then repeated without those fields.
 */
export async function registerCompatibly<Result>(
  fields: RegisterDto,
  post: (body: RegisterDto) => Promise<Result>,
): Promise<Result> {
  const { drain: _drain, hostAddresses: _addresses, ...withoutDrain } = fields;
  const { host: _host, incarnation: _incarnation, ...withoutHost } = withoutDrain;
  try {
    return await post(fields);
  } catch (error) {
    if (rejectsIncarnation(error)) return post(withoutHost);
    if (rejectsDrain(error)) return post(withoutDrain);
    throw error;
  }
}

function rejectsDrain(error: unknown): boolean {
  return (
    isProblem(error, 'invalid-input') &&
    error.extras.errors?.some(({ field }) => field === 'drain' || field === 'hostAddresses') === true
  );
}
