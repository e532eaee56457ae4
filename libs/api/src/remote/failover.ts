import { FAILOVER, type FailoverApi } from '../contract/failover/failover.js';
import { checkName, ZNODE_NAME } from '../contract/input/names.js';
import type { Connection } from './connection.js';
import { remoteOperations } from './operations.js';

export function remoteFailover(connection: Connection): FailoverApi {
  const { platform, request } = connection;
  const pathOf = (group: string): { group: string } => ({ group: checkName('group', group, ZNODE_NAME) });
  return {
    ...remoteOperations(connection, FAILOVER),
    status: async ({ group }, options) => {
      let stale = false;
      const { revision: _revision, ...status } = await request('get', '/v1/failover/{group}', {
        ...options,
        path: pathOf(group),
        onStale: (isStale) => (stale = isStale),
      });
      return { ...status, stale };
    },
    async *watch({ group }, options = {}) {
      const path = pathOf(group);
      const events = connection.watch(options, (watching) =>
        platform.events('/v1/failover/{group}/watch', { ...watching, path }),
      );
      for await (const { data, stale } of events) {
        const { revision: _revision, ...status } = data;
        yield { ...status, stale };
      }
    },
  };
}
