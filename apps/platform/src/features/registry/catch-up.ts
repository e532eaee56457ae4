import type { Registry } from '@corral/registry';
import type { Ensemble } from '../../core/ensemble/ensemble.js';

/** Whether a client that has `seen` may know more than a feed at `revision`. Revisions begin with a zxid. */
export function isAhead(seen: string | undefined, revision: string | undefined): boolean {
  if (seen === undefined || revision === undefined || seen === revision) return false;
  return Number.parseInt(seen, 16) >= Number.parseInt(revision, 16);
}

/**
 * Brings this platform's view of a service up to date, for a client that comes from a platform that was further. It would otherwise go back
 * in time and lose new instances. If the ensemble does not answer, the client gets what there is.
 */
export async function catchUp(ensemble: Ensemble, registry: Registry, service: string): Promise<void> {
  if (!ensemble.isConnected) return;
  const { client } = ensemble;
  const path = registry.layout.service(service);
  const call = { signal: ensemble.deadline() };
  const catchingUp = async (): Promise<void> => {
    await client.sync(path, call);
    // The events have arrived. In this turn the view asks for their znodes, and replies come in order.
    await ensemble.clock.nextTurn();
    await client.exists(path, call);
    await registry.caughtUp(service, '');
    await ensemble.clock.nextTurn();
  };
  await ensemble.within(catchingUp()).catch(() => undefined);
}
