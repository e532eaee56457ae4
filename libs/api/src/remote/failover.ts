import { FAILOVER, type FailoverApi, type FailoverGroupRef } from '../contract/failover/failover.js';
import { FAILOVER_GROUPS } from '../contract/failover/groups.js';
import { checkName, ZNODE_NAME } from '../contract/input/names.js';
import type { Connection } from './connection.js';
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
      for await (const { data, stale } of groups.watch(checked(request), options)) {
        const { revision: _revision, ...status } = data;
        yield { ...status, stale };
      }
    },
  };
}
