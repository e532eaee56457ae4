import { type Client, isConnected } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { type Registration, Registry } from '@corral/registry';
import type { Backend, ListedInstance } from '../backend.js';
import { within } from '../waiting.js';
import { applyUpdate } from './instance-updates.js';

export type EnsembleRegistry = Pick<Backend, 'instances' | 'instanceWriter'>;

interface RegistryAccess {
  readonly client: Client;
  readonly logger: Logger;
  readonly onStale: (isStale: boolean) => void;
  readonly region: string | undefined;
}

export function ensembleRegistry({ client, logger, onStale, region }: RegistryAccess): EnsembleRegistry {
  const registry = new Registry(client, { logger, region });
  return {
    async *instances(service, signal) {
      const known = new Map<string, ListedInstance>();
      for await (const update of registry.watch(service, { signal })) {
        if (update.stale && !isConnected(client.state)) onStale(true);
        yield applyUpdate(known, update);
      }
    },
    instanceWriter: async (spec) => {
      let registration: Registration | undefined;
      return {
        write: async (status, signal) => {
          if (registration === undefined) registration = await registry.register({ ...spec, status }, { signal });
          else await registration.update({ status }, { signal });
        },
        remove: async (signal) => {
          const left = registration?.leave();
          registration = undefined;
          if (left !== undefined) await within(client.lifetime.timers, Infinity, left, signal);
        },
      };
    },
  };
}
