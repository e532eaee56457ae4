/** Writes the records of platforms about instances. */
import { type Client, NoNodeError } from '@corral/client';
import { parentPath } from '@corral/model';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import type { Layout, RecordKey } from '@corral/registry/internal';

const TRIES_MAX = 16;

/** Changes a record, and tries again when another platform has written it meanwhile. `change` may decline. */
export async function writeRecord(
  client: Client,
  layout: Layout,
  { service, kind, id }: RecordKey,
  change: (present: Buffer | undefined) => string | undefined,
): Promise<void> {
  const path = layout.record(service, kind, id);
  const shouldRetry = async (error: unknown): Promise<boolean> => {
    if (error instanceof NoNodeError) await client.ensurePath(parentPath(path));
    return isOvertaken(error);
  };
  const attempt = async (): Promise<void> => {
    const znode = await client.getOrUndefined(path);
    const data = change(znode?.data);
    if (data === undefined || znode?.data.toString('utf8') === data) return;
    await (znode === undefined ? client.create(path, data) : client.set(path, data, { version: znode.stat.version }));
  };
  await compareAndSet(attempt, { triesMax: TRIES_MAX, shouldRetry });
}

/** Deletes a record, if it exists. */
export async function removeRecord(client: Client, layout: Layout, { service, kind, id }: RecordKey): Promise<void> {
  try {
    await client.delete(layout.record(service, kind, id));
  } catch (error) {
    if (!(error instanceof NoNodeError)) throw error;
  }
}
