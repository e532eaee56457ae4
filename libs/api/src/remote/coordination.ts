import { hostname } from 'node:os';
import {
  type AcquireRequest,
  checkKind,
  COORDINATION,
  type CoordinationApi,
  heldProblem,
  type HoldingKind,
  nameForPlatform,
  termsOf,
} from '../contract/coordination/coordination.js';
import { type HoldingOperations, HOLDINGS } from '../contract/coordination/holdings.js';
import type { HeldLease } from '../contract/coordination/responses.js';
import { WAIT_MS_MAX } from '../contract/operation.js';
import { isProblem } from '../contract/problem.js';
import type { Connection } from './connection.js';
import { LeasedHold } from './leased-hold.js';
import { remoteOperations } from './operations.js';
import { type Routes, routesOf } from './routes.js';

export function remoteCoordination(connection: Connection): CoordinationApi {
  const routesFor = (kind: HoldingKind): Routes<HoldingOperations> => routesOf(connection, HOLDINGS[checkKind(kind)]);
  return {
    ...remoteOperations(connection, COORDINATION),
    list: async ({ kind }, options) => routesFor(kind).list({ kind }, options),
    holders: async ({ kind, name }, options) => {
      const { holders, revoked, waiting } = await routesFor(kind).holders(
        { kind, name: nameForPlatform(name) },
        options,
      );
      return { holders, waiting, ...(revoked && { revoked }) };
    },
    acquire: async (wanted, { signal } = {}) => {
      const { kind, name } = wanted;
      const hold = new LeasedHold(
        connection,
        { kind, name },
        termsOf(wanted).ttlMs,
        await leaseOf(connection, wanted, signal),
      );
      await hold.start(signal);
      return hold;
    },
  };
}

async function leaseOf(
  connection: Connection,
  wanted: AcquireRequest,
  signal: AbortSignal | undefined,
): Promise<HeldLease> {
  const { clock } = connection;
  const { id = `${hostname()}:${process.pid}`, ...terms } = termsOf(wanted);
  const holdable = { kind: checkKind(wanted.kind), name: nameForPlatform(wanted.name) };
  const { acquire } = routesOf(connection, HOLDINGS[holdable.kind]);
  const endsAtMs = clock.nowMs() + (wanted.waitMs ?? Infinity);
  for (let waitMs = terms.waitMs ?? WAIT_MS_MAX; ;) {
    try {
      return await acquire({ ...terms, ...holdable, id, waitMs }, { waitMs, signal });
    } catch (error) {
      if (!isProblem(error, 'held')) throw error;
      if (waitMs < WAIT_MS_MAX) throw heldProblem(wanted, wanted.waitMs!);
      waitMs = Math.max(0, Math.min(WAIT_MS_MAX, Math.round(endsAtMs - clock.nowMs())));
    }
  }
}
