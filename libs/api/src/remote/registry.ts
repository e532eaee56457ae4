import type { ServiceInstance } from '@corral/registry';
import { RegisterDto, WatchFilterDto } from '../contract/registry/inputs.js';
import { fieldsAbout, REGISTRY, type RegistryApi, type ServiceRef } from '../contract/registry/registry.js';
import type { Connection } from './connection.js';
import { LeasedRegistration } from './leased-registration.js';
import { remoteOperations } from './operations.js';
import { CallerReports } from './caller-reports.js';
import { CALLER_HEADER } from '../contract/registry/caller-progress.js';

const SERVICE = '/v1/registry/services/{service}';
const OBSERVER = { headers: { [CALLER_HEADER]: 'kind=observer' } };

interface Selection {
  readonly path: ServiceRef;
  readonly query: Omit<WatchFilterDto, 'metadata'> & { readonly metadata: string[] | undefined };
}

export function remoteRegistry(connection: Connection): RegistryApi {
  const { platform, request: send } = connection;
  return {
    ...remoteOperations(connection, REGISTRY),
    instances: async (request, { isObserver, ...options } = {}): Promise<readonly ServiceInstance[]> =>
      (await send('get', `${SERVICE}/instances`, { ...options, ...selectionOf(request), ...(isObserver && OBSERVER) }))
        .instances,
    async *watch(request, { progress, ...options } = {}) {
      const selection = selectionOf(request);
      const reports = progress && new CallerReports(connection, request.service, progress);
      const updates = connection.watch(options, (watching) =>
        platform.events(`${SERVICE}/watch`, {
          ...watching,
          ...selection,
          headers: reports?.headers,
          onOpen: reports?.send,
        }),
      );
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

function selectionOf(request: ServiceRef & WatchFilterDto): Selection {
  const { metadata, ...filter } = fieldsAbout(WatchFilterDto, request);
  const entries = metadata && Object.entries(metadata).map(([key, value]) => `${key}:${value}`);
  return { path: { service: request.service }, query: { ...filter, metadata: entries } };
}
