import type { CheckReport } from '@corral/registry';
import { AgentReads } from './agent/agent-reads.js';
import { AgentWrites } from './agent/agent-writes.js';
import { CriticalReaper } from './agent/critical-reaper.js';
import { HostEvidence } from './agent/host-evidence.js';
import { IgnoredFieldsLog } from './agent/ignored-fields.js';
import { OwnServices } from './agent/own-services.js';
import { Predecessors } from './agent/predecessors.js';
import { ReusedAddresses } from './agent/reused-addresses.js';
import { Rivals } from './agent/rivals.js';
import { CATALOG_QUERIES } from './catalog/catalog-queries.js';
import { Catalog } from './catalog/catalog.js';
import { CatalogService } from './catalog/catalog.service.js';
import { DONE, jsonAnswer } from './http/answer.js';
import type { Admission, ConsulCall } from './http/consul-call.js';
import { CONSUL_ROUTES, ConsulEdge } from './http/consul-edge.js';
import { ConsulServer } from './http/consul-server.js';
import type { Handler, Route } from './http/router.js';
import { KvRoutes } from './kv/kv-routes.js';
import { KvService } from './kv/kv.service.js';
import { PollingSubscribers } from './kv/polling-subscribers.js';
import { ReleaseLoader } from './kv/release-loader.js';
import { ScopeTree } from './kv/scope-tree.js';
import { KeyTransactions } from './kv/writes/key-transactions.js';
import { BlockingQueries } from './queries/blocking-queries.js';

const get = (path: string, handle: Handler, admission: Admission = 'reads'): Route => ({
  method: 'GET',
  path: `/v1/${path}`,
  admission,
  role: 'reader',
  handle,
});

const json = (path: string, read: (call: ConsulCall) => unknown, admission?: Admission): Route =>
  get(path, async (call) => jsonAnswer(await read(call)), admission);

const put = (path: string, write: (call: ConsulCall) => Promise<void>, admission: Admission = 'writes'): Route => ({
  ...get(path, (call) => write(call).then(() => DONE), admission),
  method: 'PUT',
  role: 'writer',
});

/** Returns all routes of the Consul port. The first route whose path matches is taken, so the frequent ones come first. */
export function consulRoutes(catalog: CatalogService, kv: KvRoutes, reads: AgentReads, writes: AgentWrites): Route[] {
  const report = (health: CheckReport['health']) => (call: ConsulCall) =>
    writes.report(call, { health, reason: call.query.get('note') ?? undefined });
  return [
    ...kv.routes(),
    put('agent/check/update/', (call) => writes.update(call), 'renewals'),
    put('agent/check/pass/', report('passing'), 'renewals'),
    ...Object.entries(CATALOG_QUERIES).map(([path, query]) => get(path, (call) => catalog.read(call, query))),
    put('agent/check/warn/', report('warning'), 'renewals'),
    put('agent/check/fail/', report('failing'), 'renewals'),
    put('agent/check/register', (call) => writes.registerCheck(call)),
    put('agent/check/deregister/', (call) => writes.deregisterCheck(call)),
    put('agent/service/register', (call) => writes.register(call)),
    put('agent/service/deregister/', (call) => writes.deregister(call)),
    put('agent/service/maintenance/', (call) => writes.maintain(call)),
    get('agent/service/', (call) => reads.service(call)),
    json('agent/services', (call) => reads.services(call)),
    json('agent/checks', (call) => reads.checks(call)),
    json('agent/members', (call) => reads.members(call)),
    json('agent/self', (call) => reads.self(call)),
    // Consul requires no token for these, and clients send none.
    json('catalog/datacenters', () => reads.datacenters(), 'open'),
    json('status/leader', (call) => reads.leaders(call)[0] ?? '', 'open'),
    json('status/peers', (call) => reads.leaders(call), 'open'),
  ];
}

export { ConsulServer };

/** The providers of Consul's API. The module that lists them must also provide `ConsulPlatform` and `Ensemble`. */
export const providers = [
  ...[ConsulServer, ConsulEdge, BlockingQueries, Catalog, CatalogService],
  ...[AgentReads, AgentWrites, OwnServices, Predecessors, HostEvidence, CriticalReaper, IgnoredFieldsLog],
  ReusedAddresses,
  Rivals,
  ...[KvRoutes, KvService, KeyTransactions, PollingSubscribers, ReleaseLoader, ScopeTree],
  { provide: CONSUL_ROUTES, inject: [CatalogService, KvRoutes, AgentReads, AgentWrites], useFactory: consulRoutes },
];
