import { isLanesService } from '@corral/primitives';
import type { ServiceInstance, ServiceUpdate } from '@corral/registry';
import { CALLER_HEADER } from '../contract/registry/caller-progress.js';
import { RegisterDto, WatchFilterDto } from '../contract/registry/inputs.js';
import { INSTANCES } from '../contract/registry/instances.js';
import { fieldsAbout, REGISTRY, type RegistryApi, type ServiceRef } from '../contract/registry/registry.js';
import type { InstanceChanges, InstanceList } from '../contract/registry/responses.js';
import type { Connection, Watched } from './connection.js';
import { checkPlatformHasLanes } from './lane-support.js';
import { LeasedRegistration } from './leased-registration.js';
import { watchOnLink } from './link/watch-on-link.js';
import { remoteOperations } from './operations.js';
import { inQuery, routesOf } from './routes.js';

export type ServiceEvent = InstanceChanges | InstanceList;

const OBSERVER = { headers: { [CALLER_HEADER]: 'kind=observer' } };

export function remoteRegistry(connection: Connection): RegistryApi {
  const instances = routesOf(connection, INSTANCES);
  const operations = remoteOperations(connection, REGISTRY);
  return {
    ...operations,
    registerStatic: async (request, options = {}) => {
      // The name has not been validated yet.
      if (isLanesService(String(request.service))) await checkPlatformHasLanes(connection, options);
      return operations.registerStatic(request, options);
    },
    instances: async (request, { isObserver, ...options } = {}): Promise<readonly ServiceInstance[]> =>
      (await instances.list(selectionOf(request), { ...options, ...(isObserver && OBSERVER) })).instances,
    async *watch(request, { progress, isOnLink = progress !== undefined, ...options } = {}) {
      const selection = selectionOf(request);
      const query = { ...selection, metadata: inQuery(selection.metadata) };
      const events = isOnLink
        ? watchOnLink<ServiceEvent>(connection, { ...options, kind: 'service', request: query, progress })
        : instances.watch(selection, { ...options, keepsRevision: true });
      for await (const event of events) yield updateOf(event);
    },
    register: async (request, options = {}) => {
      const registration = new LeasedRegistration(connection, request.service, fieldsAbout(RegisterDto, request));
      await registration.start(options);
      connection.handles.add(registration.left, () => registration.leave());
      return registration;
    },
  };
}

export function updateOf({ data, isRepeated, stale }: Watched<ServiceEvent>): ServiceUpdate {
  const { preserved, revision, service } = data;
  if (isRepeated) return { kind: 'delta', service, revision, preserved, stale, added: [], updated: [], removed: [] };
  return 'instances' in data ? { kind: 'full', ...data, stale } : { kind: 'delta', ...data, stale };
}

function selectionOf(request: ServiceRef & WatchFilterDto): ServiceRef & WatchFilterDto {
  return { ...fieldsAbout(WatchFilterDto, request), service: request.service };
}
