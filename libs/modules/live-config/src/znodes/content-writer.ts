import { type MultiOperation, ops } from '@corral/client';
import { type EncodedContent, splitContent } from '../records/content.js';
import type { ScopePaths } from '../records/paths.js';
import { childrenOf, type ConfigClient, createIfAbsent, withSignal } from './client-port.js';
import { partPath } from './scope-reader.js';

/** What a create adds to a request besides its path and data: the header and a usual ACL. */
const CREATE_BYTES = 512;

export interface ContentOptions {
  readonly roomBytes: number;
  readonly signal: AbortSignal | undefined;
}

/**
 * Returns the operations by which a release's multi makes sure of its contents. New ones are created in that multi as far as they fit into
 * `roomBytes`, which saves a round trip to a quorum for each. The others are written now, and the multi checks that they are still there.
 */
export async function prepareContents(
  client: ConfigClient,
  paths: ScopePaths,
  contents: readonly EncodedContent[],
  { roomBytes, signal }: ContentOptions,
): Promise<MultiOperation[]> {
  const byPath = [...new Map(contents.map((content) => [`${paths.contents}/${content.ref.hash}`, content]))];
  const stats = await Promise.all(byPath.map(([path]) => client.exists(path, withSignal(signal))));
  const operations: MultiOperation[] = [];
  let bytesLeft = roomBytes;
  for (const [index, [path, content]] of byPath.entries()) {
    const { bytes, ref } = content;
    const stat = stats[index];
    const sizeBytes = bytes.length + path.length + CREATE_BYTES;
    if (ref.parts === 1 && stat === undefined && sizeBytes <= bytesLeft) {
      bytesLeft -= sizeBytes;
      operations.push(ops.create(path, bytes));
      continue;
    }
    const isIntact = ref.parts === 1 && stat?.version === 0 && stat.dataLength === bytes.length;
    if (!isIntact) await writeContents(client, paths, [content], signal);
    operations.push(ops.check(path, 0));
  }
  return operations;
}

/**
 * Writes contents that are not there yet, and replaces damaged ones. They are named by their hash and never changed, so writing one twice,
 * from two publishers, or again after a crash half-way, comes to the same. Nothing refers to them until a release does.
 */
export async function writeContents(
  client: ConfigClient,
  paths: ScopePaths,
  contents: readonly EncodedContent[],
  signal?: AbortSignal,
): Promise<void> {
  for (const content of contents) {
    const path = `${paths.contents}/${content.ref.hash}`;
    if (content.ref.parts === 1) {
      await createUnlessIntact(client, path, content.bytes, signal);
      continue;
    }
    await createUnlessIntact(client, path, null, signal);
    let part = 0;
    for (const bytes of splitContent(content)) {
      await createUnlessIntact(client, partPath(path, part), bytes, signal);
      part += 1;
    }
  }
}

async function createUnlessIntact(
  client: ConfigClient,
  path: string,
  data: Uint8Array | null,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (;;) {
    if (await createIfAbsent(client, path, data, signal)) return;
    const stat = await client.exists(path, withSignal(signal));
    // Nothing of ours ever sets its data, so another version means that it was changed by hand.
    if (stat?.version === 0 && stat.dataLength === (data?.length ?? 0)) return;
    if (stat === undefined) continue;
    const parts = stat.numChildren === 0 ? [] : await childrenOf(client, path, signal);
    const deletions = [...parts.map((part) => ops.delete(`${path}/${part}`)), ops.delete(path, stat.version)];
    await client.multi(deletions, withSignal(signal));
  }
}
