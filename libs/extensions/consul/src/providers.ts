import { AgentReads } from './agent/agent-reads.js';
import { AgentWrites } from './agent/agent-writes.js';
import { CriticalReaper } from './agent/critical-reaper.js';
import { HostEvidence } from './agent/host-evidence.js';
import { IgnoredFieldsLog } from './agent/ignored-fields-log.js';
import { OwnServices } from './agent/own-services.js';
import { Predecessors } from './agent/predecessors.js';
import { ReusedAddresses } from './agent/reused-addresses.js';
import { Catalog } from './catalog/catalog.js';
import { CatalogService } from './catalog/catalog.service.js';
import { consulRoutes } from './consul-routes.js';
import { CONSUL_ROUTES, ConsulEdge } from './http/consul-edge.js';
import { ConsulServer } from './http/consul-server.js';
import { KvRoutes } from './kv/kv-routes.js';
import { KvService } from './kv/kv.service.js';
import { PollingSubscribers } from './kv/polling-subscribers.js';
import { ReleaseLoader } from './kv/release-loader.js';
import { ScopeTree } from './kv/scope-tree.js';
import { KeyTransactions } from './kv/writes/key-transactions.js';
import { BlockingQueries } from './queries/blocking-queries.js';

export { ConsulServer };

/** The providers of Consul's API. The module that lists them must also provide `ConsulPlatform` and `Ensemble`. */
export const providers = [
  ...[ConsulServer, ConsulEdge, BlockingQueries, Catalog, CatalogService],
  ...[AgentReads, AgentWrites, OwnServices, Predecessors, HostEvidence, CriticalReaper, IgnoredFieldsLog],
  ReusedAddresses,
  ...[KvRoutes, KvService, KeyTransactions, PollingSubscribers, ReleaseLoader, ScopeTree],
  { provide: CONSUL_ROUTES, inject: [CatalogService, KvRoutes, AgentReads, AgentWrites], useFactory: consulRoutes },
];
