import type { PlatformClient } from '@corral/platform-client';
import type { CommandHost } from '../../host/command-host.js';
import { isProblem, isTransient } from '../../platform/problems.js';
import type { RegistryPort } from './registry-port.js';

const SERVICE = '/v1/registry/services/{service}';
const INSTANCE = `${SERVICE}/instances/{id}` as const;
const STATIC_INSTANCE = `${SERVICE}/static-instances/{id}` as const;

export function platformRegistry(platform: PlatformClient, host: CommandHost): RegistryPort {
  return {
    services: async () => (await platform.request('get', '/v1/registry/services', {})).services,
    instances: async (service) =>
      (await platform.request('get', `${SERVICE}/instances`, { path: { service } })).instances,
    async *watch(service, signal, { tags, metadata } = {}) {
      const query = { tags, metadata: metadata && Object.entries(metadata).map(([key, value]) => `${key}:${value}`) };
      for await (const { data } of platform.events(`${SERVICE}/watch`, { path: { service }, query, signal })) {
        yield 'instances' in data ? { kind: 'full', ...data } : { kind: 'delta', ...data };
      }
    },
    change: (service, id, body) =>
      platform
        .request('patch', `${INSTANCE}/availability`, { path: { service, id }, body, idempotent: true })
        .catch((error: unknown) => {
          if (!isProblem(error, 'not-found')) throw error;
          return undefined;
        }),
    registerStatic: ({ service, id, ...body }) =>
      platform.request('put', STATIC_INSTANCE, { path: { service, id }, body, idempotent: true }),
    deregisterStatic: (service, id) =>
      platform.request('delete', STATIC_INSTANCE, { path: { service, id } }).then(
        () => true,
        (error: unknown) => {
          if (!isProblem(error, 'not-found')) throw error;
          return false;
        },
      ),
    keepRegistered: (...input) => keepRegistered(platform, host, ...input),
  };
}

/** Renews the lease, and registers again under the same id if it has ended during an outage. */
async function keepRegistered(
  platform: PlatformClient,
  { clock, writeError }: CommandHost,
  ...[{ service, ...fields }, signal, onRegistered]: Parameters<RegistryPort['keepRegistered']>
): Promise<void> {
  const register = (id: string | undefined) =>
    platform.request('post', `${SERVICE}/instances`, { path: { service }, body: { ...fields, id } });
  let held = await register(fields.id);
  const { id } = held.instance;
  const own = () => ({ path: { service, id }, query: { leaseId: held.lease.leaseId }, idempotent: true });
  await onRegistered(held.instance);
  while (!signal.aborted) {
    const { heartbeatEveryMs } = held.lease;
    // A platform waits one default interval for the ensemble before it names that as the cause.
    const timeoutMs = Math.round(heartbeatEveryMs * 1.3);
    try {
      await clock.sleep(heartbeatEveryMs, signal);
      await platform.request('put', `${INSTANCE}/heartbeat`, { ...own(), signal, timeoutMs }).catch(async (error) => {
        if (!isProblem(error, 'not-found')) throw error;
        held = await register(id);
      });
    } catch (error) {
      if (signal.aborted) break;
      if (!isTransient(error)) throw error;
      writeError(`corral: failed to renew the registration: ${error.message}\n`);
    }
  }
  await platform.request('delete', INSTANCE, own());
}
