import { FAILOVER, FAILOVER_GROUPS, type FailoverApi, type FailoverGroupRef } from '../contract/failover/failover.js';
import type { GroupView } from '../contract/failover/responses.js';
import { checkName, ZNODE_NAME } from '../contract/input/names.js';
import type { Connection } from './connection.js';
import { watchOnLink } from './link/watch-on-link.js';
import { remoteOperations } from './operations.js';
import { routesOf } from './routes.js';

export function remoteFailover(connection: Connection): FailoverApi {
  const groups = routesOf(connection, FAILOVER_GROUPS);
  const checked = ({ group }: FailoverGroupRef): FailoverGroupRef => ({ group: checkName('group', group, ZNODE_NAME) });
  return {
    ...remoteOperations(connection, FAILOVER),
    status: async (request, options) => {
      let stale = false;
      const onStale = (isStale: boolean): void => void (stale = isStale);
      const { revision: _revision, ...status } = await groups.status(checked(request), { ...options, onStale });
      return { ...status, stale };
    },
    async *watch(request, options) {
      const events =
        options?.isOnLink === true
          ? watchOnLink<GroupView>(connection, { ...options, kind: 'failover', request: { ...checked(request) } })
          : groups.watch(checked(request), options);
      for await (const { data, stale } of events) {
        const { revision: _revision, ...status } = data;
        yield { ...status, stale };
      }
    },
  };
}
