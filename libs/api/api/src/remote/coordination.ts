import { linkSignals } from '@corral/timing';
import { hostname } from 'node:os';
import {
  checkKind,
  COORDINATION,
  type CoordinationApi,
  type HoldingKind,
  nameForPlatform,
  termsOf,
} from '../contract/coordination/coordination.js';
import { type HoldingOperations, HOLDINGS } from '../contract/coordination/holdings.js';
import { JOB_CONTROL } from '../contract/coordination/job-control.js';
import { JOBS } from '../contract/coordination/jobs.js';
import { WAIT_MS_MAX } from '../contract/operation.js';
import { isProblem } from '../contract/problem.js';
import { acquireHold } from './acquire-hold.js';
import type { Connection } from './connection.js';
import { remoteOperations } from './operations.js';
import { endLeaseAfterOutage } from './roles/retries.js';
import { type Routes, routesOf } from './routes.js';

export function remoteCoordination(connection: Connection): CoordinationApi {
  const routesFor = (kind: HoldingKind): Routes<HoldingOperations> => routesOf(connection, HOLDINGS[checkKind(kind)]);
  return {
    ...remoteOperations(connection, COORDINATION),
    ...remoteOperations(connection, JOB_CONTROL),
    list: async ({ kind }, options) => routesFor(kind).list({ kind }, options),
    holders: async ({ kind, name }, options) => {
      const { holders, revoked, waiting } = await routesFor(kind).holders(
        { kind, name: nameForPlatform(name) },
        options,
      );
      return { holders, waiting, ...(revoked && { revoked }) };
    },
    jobs: (_request, options) => routesOf(connection, JOBS).list({}, options),
    acquire: async (wanted, call = {}) => {
      const { id = `${hostname()}:${process.pid}`, ...terms } = termsOf(wanted);
      const { kind, waitMs: patienceMs } = wanted;
      const contender = {
        ...terms,
        kind,
        routes: releasingAfterOutage(connection, routesFor(kind)),
        name: nameForPlatform(wanted.name),
        id,
        waitMs: WAIT_MS_MAX,
      };
      const { release, signal } = linkSignals(connection.handles.closed, call.signal);
      try {
        // A wrong URL must fail at once, so the wait outlasts outages only after a platform has answered.
        if (connection.reachability.answerCount === 0 && patienceMs !== 0)
          await checkReachable(contender.routes, kind, signal);
        return await acquireHold(connection, { ...contender, patienceMs }, signal);
      } finally {
        release();
      }
    },
  };
}

/** A holder releases only once, so a release that meets an outage is sent again after it. */
function releasingAfterOutage(connection: Connection, routes: Routes<HoldingOperations>): Routes<HoldingOperations> {
  const release: typeof routes.release = (hold, limit) =>
    routes.release(hold, limit).catch((error: unknown) => {
      if (connection.reachability.isOutage(error))
        void endLeaseAfterOutage({ connection, closed: connection.handles.closed }, () => routes.release(hold, limit));
      throw error;
    });
  return { ...routes, release };
}

async function checkReachable(
  routes: Routes<HoldingOperations>,
  kind: HoldingKind,
  signal: AbortSignal,
): Promise<void> {
  try {
    await routes.list({ kind }, { signal });
  } catch (error) {
    if (isProblem(error, 'unreachable')) throw error;
  }
}
