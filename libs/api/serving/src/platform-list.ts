import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import type { PlatformDescription } from '@corral/presence';
import { type Layout, objectIn } from '@corral/registry/internal';

/** A platform whose znode cannot be read has no description. */
export interface ListedPlatform extends Partial<PlatformDescription> {
  readonly id: string;
  /** Some of the instances, as `service/id`, that this platform cannot reach although another can. */
  readonly unreachedInstances?: readonly string[];
}

/** The platforms that have a session, by name. A killed platform is listed until its session expires. */
export async function listPlatforms(client: Client, layout: Layout): Promise<ListedPlatform[]> {
  const read = async (id: string): Promise<ListedPlatform | []> => {
    const znode = await client.getOrUndefined(`${layout.platforms}/${id}`);
    if (znode === undefined) return [];
    const { name, unreachedInstances: list, version } = objectIn(znode.data) ?? {};
    const unreached = Array.isArray(list) && list.length > 0 && { unreachedInstances: list.map(String) };
    return { id, ...(typeof name === 'string' && typeof version === 'string' && { name, version }), ...unreached };
  };
  const ids = await client.children(layout.platforms).catch(noneIfMissing);
  const platforms = (await Promise.all(ids.map(read))).flat();
  return platforms.sort((a, b) => (a.name ?? a.id).localeCompare(b.name ?? b.id));
}
