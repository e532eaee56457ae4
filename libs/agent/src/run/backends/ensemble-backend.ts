import { CallTimeoutError, type Client, ConnectionLossError, isConnected, SessionExpiredError } from '@corral/client';
import type { Logger } from '@corral/primitives';
import type { Backend } from '../backend.js';
import type { EnsembleRegistry } from './ensemble-registry.js';
import { stalenessLog } from './staleness-log.js';

/** Each module is loaded when the run first uses it, through a file of its own: the bundle then leaves out the rest of its package. */
export function ensembleBackend(client: Client, keyFile: string | undefined, logger: Logger, region?: string): Backend {
  const onStale = stalenessLog(logger);
  client.onState((state) => {
    if (state !== 'closed') onStale(!isConnected(state));
  });
  let opened: Promise<EnsembleRegistry> | undefined;
  const registry = (): Promise<EnsembleRegistry> =>
    (opened ??= import('./ensemble-registry.js').then(({ ensembleRegistry }) =>
      ensembleRegistry({ client, logger, onStale, region }),
    ));
  return {
    subscribe: async (scope, options) => {
      const { KeyRing, subscribeDirect } = await import('./ensemble-config.js');
      const keys = keyFile === undefined ? KeyRing.fromEnvironment(process.env) : await KeyRing.fromFile(keyFile);
      return subscribeDirect(client, scope, { ...options, keys, onStale });
    },
    async *instances(service, signal) {
      yield* (await registry()).instances(service, signal);
    },
    async *active(group, signal) {
      yield* (await import('./ensemble-groups.js')).watchActive(client, group, signal);
    },
    instanceWriter: async (spec) => (await registry()).instanceWriter(spec),
    lock: async (name, signal) => (await import('./ensemble-lock.js')).lock(client, name, signal),
    isTransient: (error) =>
      [CallTimeoutError, ConnectionLossError, SessionExpiredError].some((kind) => error instanceof kind),
    get outage() {
      return isConnected(client.state) ? undefined : 'the ensemble is unreachable';
    },
  };
}
