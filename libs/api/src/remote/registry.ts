import type { ServiceInstance } from '@corral/registry';
import { RegisterDto, WatchFilterDto } from '../contract/registry/inputs.js';
import {
  fieldsAbout,
  type Registration,
  REGISTRY,
  type RegistryApi,
  type ServiceRef,
} from '../contract/registry/registry.js';
import type { Connection } from './connection.js';
import { LeasedRegistration } from './leased-registration.js';
import { remoteOperations } from './operations.js';

const SERVICE = '/v1/registry/services/{service}';

interface Selection {
  readonly path: ServiceRef;
  readonly query: Omit<WatchFilterDto, 'metadata'> & { readonly metadata: string[] | undefined };
}

/** `registrations` has those that have not left. */
export function remoteRegistry(connection: Connection, registrations: Set<Registration>): RegistryApi {
  const { platform, request: send } = connection;
  return {
    ...remoteOperations(connection, REGISTRY),
    instances: async (request, options): Promise<readonly ServiceInstance[]> =>
      (await send('get', `${SERVICE}/instances`, { ...options, ...selectionOf(request) })).instances,
    async *watch(request, options = {}) {
      const selection = selectionOf(request);
      for await (const update of connection.watch(options, (watching) =>
        platform.events(`${SERVICE}/watch`, { ...watching, ...selection }),
      )) {
        yield 'instances' in update ? { kind: 'full', ...update } : { kind: 'delta', ...update };
      }
    },
    register: async (request, { onError, ...options } = {}) => {
      const registration = new LeasedRegistration(connection, request.service, fieldsAbout(RegisterDto, request));
      await registration.start(options, onError);
      registrations.add(registration);
      registration.left.addEventListener('abort', () => registrations.delete(registration));
      return registration;
    },
  };
}

function selectionOf(request: ServiceRef & WatchFilterDto): Selection {
  const { metadata, ...filter } = fieldsAbout(WatchFilterDto, request);
  const entries = metadata && Object.entries(metadata).map(([key, value]) => `${key}:${value}`);
  return { path: { service: request.service }, query: { ...filter, metadata: entries } };
}
