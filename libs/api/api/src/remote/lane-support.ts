import type { CallOptions } from '../contract/operation.js';
import { isProblem, ProblemError } from '../contract/problem.js';
import { REGISTRY } from '../contract/registry/registry.js';
import type { Connection } from './connection.js';
import { routesOf } from './routes.js';

/**
 * A platform without lanes would store a hidden service as an ordinary one, where no caller looks for it. The lane's calls would then reach
 * the old code, so each write to such a service asks first. @throws ProblemError
 */
export async function checkPlatformHasLanes(connection: Connection, { signal, timeoutMs }: CallOptions): Promise<void> {
  try {
    await routesOf(connection, REGISTRY).lanes({}, { signal, timeoutMs });
  } catch (error) {
    if (!isProblem(error, 'not-found')) throw error;
    throw new ProblemError('not-found', 'the platform is too old for lanes; upgrade all platforms first', error.extras);
  }
}
