import type { Client } from '@corral/client';
import { deleteIdleTree } from '@corral/recipes/internal';
import type { Layout } from './layout.js';
import { readRecord } from './znode-data.js';

/**
 * Deletes the record of a group that has had no candidate since `sinceMs`. A group stays if its record still protects something: the data
 * of a database, or a successor that must fence the last active. A pause or a maintenance keeps it too.
 */
export async function deleteEndedGroup(
  client: Client,
  layout: Layout,
  { signal, sinceMs }: { readonly sinceMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const group = await client.getOrUndefined(layout.group, { signal });
  if (group?.stat.numChildren !== 1) return;
  const znode = await client.getOrUndefined(layout.record, { signal });
  const record = znode && readRecord(znode);
  if (record === undefined || record.replication !== undefined || record.lastActive?.end === undefined) return;
  // No time says when the last candidate left, so this write records when the group was first seen with these children.
  const mark = String(group.stat.cversion);
  if (group.data.toString() !== mark) await client.set(layout.group, mark, { signal });
  else await deleteIdleTree(client, layout.group, { sinceMs, signal });
}
