/** Reads and writes the records of `availability-record.ts`. An ensemble that was secured without them denies access, and then keeps none. */
import { type CallOptions, type Client, NoAuthError, NoNodeError } from '@corral/client';
import { parentPath } from '@corral/model';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import { availabilityIn, changedAvailability, changeFor } from '../instance/availability-record.js';
import type { RegisteredInstance } from '../instance/curator-json.js';
import type { InstancePatch } from '../instance/instance.js';
import type { OperatorChange } from '../instance/operator-change.js';
import type { Layout } from '../layout.js';

const TRIES_MAX = 8;

function unlessDenied(error: unknown): undefined {
  if (error instanceof NoAuthError) return undefined;
  throw error;
}

/** Whether a process's own change ends what an operator has set. */
export const setsAvailability = ({ status, weight }: InstancePatch): boolean =>
  status !== undefined || weight !== undefined;

/** What an operator has set for this process. */
export async function readAvailability(
  client: Client,
  layout: Layout,
  instance: RegisteredInstance,
  call?: CallOptions,
): Promise<ReturnType<typeof changeFor>> {
  const znode = await client
    .getOrUndefined(layout.availability(instance.service, instance.id), call)
    .catch(unlessDenied);
  return changeFor(instance, availabilityIn(znode?.data));
}

export async function storeAvailability(
  client: Client,
  layout: Layout,
  instance: RegisteredInstance,
  change: OperatorChange,
  by?: string,
): Promise<void> {
  const path = layout.availability(instance.service, instance.id);
  const attempt = async (): Promise<void> => {
    const znode = await client.getOrUndefined(path);
    const record = changedAvailability(instance, availabilityIn(znode?.data), change);
    if (znode === undefined) {
      if (record === undefined) return;
      await client.ensurePath(parentPath(path));
      await client.create(path, JSON.stringify({ ...record, by }));
    } else if (record === undefined) await client.delete(path, { version: znode.stat.version });
    else await client.set(path, JSON.stringify({ ...record, by }), { version: znode.stat.version });
  };
  await compareAndSet(attempt, { triesMax: TRIES_MAX, shouldRetry: isOvertaken }).catch(unlessDenied);
}

export async function removeAvailability(
  client: Client,
  layout: Layout,
  { id, service }: Pick<RegisteredInstance, 'id' | 'service'>,
  call?: CallOptions & { readonly version?: number },
): Promise<void> {
  await client
    .delete(layout.availability(service, id), call)
    .catch((error: unknown) => (error instanceof NoNodeError ? undefined : unlessDenied(error)));
}
