import type { Client } from '@corral/client';
import type { Actor, RegistryStage } from '@corral/registry/testing';
import { LeaseKeeper, type LeaseKeeperOptions } from '@corral/serving';

export const LEASES = '/corral/registry/leases';

export interface Platform extends Actor {
  readonly leases: LeaseKeeper;
}

export async function platformOn(
  stage: RegistryStage,
  options: LeaseKeeperOptions = {},
  sessionTimeoutMs?: number,
): Promise<Platform> {
  const actor = await stage.actor({}, sessionTimeoutMs);
  const leases = new LeaseKeeper(actor.client, actor.registry, { timers: stage.ensemble.timers, ...options });
  await stage.result(leases.loaded());
  return { ...actor, leases };
}

export function kill({ ensemble }: RegistryStage, { client }: Actor): void {
  ensemble.cut(client);
  ensemble.expire(client);
}

/** Lists a client as a platform of release 0.2.0, under the id `earlier`. */
export async function listAsEarlierPlatform(stage: RegistryStage, client: Client): Promise<void> {
  await stage.result(client.create('/corral/registry/platforms/earlier', '{}', { mode: 'ephemeral' }));
  await stage.ensemble.settle();
}
