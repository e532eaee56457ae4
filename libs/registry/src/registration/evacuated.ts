import { type CallOptions, type Client, NoAuthError } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { objectIn } from '../instance/curator-json.js';
import { type Located, Place } from '../instance/place.js';
import type { Layout } from '../layout.js';

/** The host whose instances the record of an evacuation keeps DRAINING; `undefined` in its other phases. */
export function drainedPlaceIn(data: Buffer | undefined): Place | undefined {
  const { names, phase, unsharedAddresses } = (data && objectIn(data)) ?? {};
  if (phase !== 'draining' || !Array.isArray(names)) return undefined;
  return new Place(names.map(String), Array.isArray(unsharedAddresses) ? unsharedAddresses.map(String) : []);
}

/** Whether an evacuation drains the instance, by the name of its host or by its address. */
export async function isEvacuated(
  client: Client,
  layout: Layout,
  instance: Located,
  call: CallOptions = {},
): Promise<boolean> {
  try {
    const names = await client.children(layout.evacuations, call).catch(noneIfMissing);
    const znodes = await Promise.all(names.map((name) => client.getOrUndefined(`${layout.evacuations}/${name}`, call)));
    return znodes.some((znode) => drainedPlaceIn(znode?.data)?.has(instance) === true);
  } catch (error) {
    // Platforms drain the instance after it has registered.
    if (error instanceof NoAuthError) return false;
    throw error;
  }
}
