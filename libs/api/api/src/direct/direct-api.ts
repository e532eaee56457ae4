import type { Client } from '@corral/client';
import { logWarnings } from '@corral/client/internal';
import type { KeyRing } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import type { Registry, RegistryOptions } from '@corral/registry';
import type { Api } from '../contract/api.js';
import type { ConfigApi } from '../contract/config/config.js';
import { lazyFeature } from '../lazy-feature.js';
import { localAuthor } from '../local-author.js';
import { OpenHandles } from '../open-handles.js';
import type { Actor } from './calls.js';
import { Journal } from './timeline/journal.js';

export interface DirectOptions extends Pick<RegistryOptions, 'onBadInstance' | 'region'> {
  /** The author that the journal and histories record. Default: `user@host`. */
  readonly author?: string | undefined;
  /** Encrypts and decrypts secrets in configuration. */
  readonly keys?: KeyRing | undefined;
  readonly logger?: Logger | undefined;
  /** A registry on the same client for the API to use. The caller must close it. By default, the API opens its own. */
  readonly registry?: Registry | undefined;
}

/** Returns the API on a direct session with the ensemble. The ensemble's ACLs are its only access control. */
export function directApi(
  client: Client,
  { author = localAuthor(), keys, logger, registry: shared, ...registryOptions }: DirectOptions = {},
): Api {
  const actor: Actor = { name: author, authorOf: (given) => given ?? author };
  const journal = new Journal(client, (error) =>
    (logger ?? logWarnings)('warn', 'the change was made, but is missing from the journal', { error }),
  );
  const parts = { client, journal };
  const handles = new OpenHandles();
  let opened: Promise<Registry> | undefined;
  const registry = async (): Promise<Registry> =>
    shared ??
    (opened ??= import('./registry.js').then(({ openRegistry }) =>
      openRegistry(client, { ...registryOptions, logger }),
    ));
  const subscribe: ConfigApi['subscribe'] = async (scope, options) => {
    const subscription = (await import('./subscription.js')).subscribeDirect(client, scope, {
      keys,
      logger,
      ...options,
    });
    handles.add(subscription.closed, () => subscription.close());
    return subscription;
  };
  return {
    registry: lazyFeature(async () => (await import('./registry.js')).directRegistry(parts, actor, await registry())),
    config: lazyFeature(
      async () => (await import('./config.js')).directConfig(parts, actor, await registry(), { keys, logger }),
      { subscribe },
    ),
    events: lazyFeature(async () => (await import('./events.js')).directEvents(client, actor)),
    failover: lazyFeature(async () => (await import('./failover.js')).directFailover(parts, actor)),
    hosts: lazyFeature(async () => (await import('./hosts.js')).directHosts(parts, actor, await registry())),
    sharding: lazyFeature(async () => (await import('./sharding.js')).directSharding(parts, actor)),
    coordination: lazyFeature(async () =>
      (await import('./coordination.js')).directCoordination(parts, actor, handles),
    ),
    close: async () =>
      void (await Promise.all([journal.flush(), handles.close(), opened?.then((open) => open.close())])),
  };
}
