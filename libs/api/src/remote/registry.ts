import type { ServiceInstance } from '@corral/registry';
import { CALLER_HEADER } from '../contract/registry/caller-progress.js';
import { RegisterDto, WatchFilterDto } from '../contract/registry/inputs.js';
import { INSTANCES } from '../contract/registry/instances.js';
import { fieldsAbout, REGISTRY, type RegistryApi, type ServiceRef } from '../contract/registry/registry.js';
import { CallerReports } from './caller-reports.js';
import type { Connection } from './connection.js';
import { LeasedRegistration } from './leased-registration.js';
import { remoteOperations } from './operations.js';
import { routesOf } from './routes.js';

const OBSERVER = { headers: { [CALLER_HEADER]: 'kind=observer' } };

export function remoteRegistry(connection: Connection): RegistryApi {
  const instances = routesOf(connection, INSTANCES);
  return {
    ...remoteOperations(connection, REGISTRY),
    instances: async (request, { isObserver, ...options } = {}): Promise<readonly ServiceInstance[]> =>
      (await instances.list(selectionOf(request), { ...options, ...(isObserver && OBSERVER) })).instances,
    async *watch(request, { progress, ...options } = {}) {
      const selection = selectionOf(request);
      const reports = progress && new CallerReports(connection, request.service, progress);
      const updates = instances.watch(selection, {
        ...options,
        headers: reports?.headers,
        onOpen: reports?.opened,
        keepsRevision: true,
      });
      try {
        for await (const { data, isRepeated, stale } of updates) {
          const { guarded, preserved, revision, service } = data;
          const state = { service, revision, preserved, guarded, stale };
          if (isRepeated) yield { kind: 'delta', ...state, added: [], updated: [], removed: [] };
          else yield 'instances' in data ? { kind: 'full', ...data, stale } : { kind: 'delta', ...data, stale };
        }
      } finally {
        reports?.close();
      }
    },
    register: async (request, { onError, ...options } = {}) => {
      const registration = new LeasedRegistration(connection, request.service, fieldsAbout(RegisterDto, request));
      await registration.start(options, onError);
      connection.handles.add(registration.left, () => registration.leave());
      return registration;
    },
  };
}

function selectionOf(request: ServiceRef & WatchFilterDto): ServiceRef & WatchFilterDto {
  return { ...fieldsAbout(WatchFilterDto, request), service: request.service };
}
