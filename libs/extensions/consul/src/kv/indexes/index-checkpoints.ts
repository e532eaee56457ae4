import type { Client } from '@corral/client';
import { IntegrityError } from '@corral/live-config';
import {
  decodeContent,
  encodeLargeContent,
  encodeRecordZnode,
  isRace,
  limits,
  splitRecordZnode,
} from '@corral/live-config/internal';
import type { KeyIndexes } from './key-indexes.js';

/** The indexes of a scope's keys, as of the releases that the transactions `zxids` made. */
export interface Checkpoint {
  readonly zxids: readonly number[];
  readonly indexes: KeyIndexes;
}

/** The checkpoint is absent if its znode is missing or damaged, and the version only if it is missing. */
export interface StoredCheckpoint {
  readonly checkpoint: Checkpoint | undefined;
  readonly version: number | undefined;
}

interface CheckpointJson {
  readonly zxids: readonly number[];
  readonly start: string;
  readonly changed: readonly (readonly [name: string, create: string, modify: string])[];
  readonly deleted: readonly (readonly [name: string, index: string])[];
}

export async function readCheckpoint(client: Client, path: string, signal: AbortSignal): Promise<StoredCheckpoint> {
  const znode = await client.getOrUndefined(path, { signal });
  try {
    return { checkpoint: znode && decode(znode.data, path), version: znode?.stat.version };
  } catch (error) {
    if (error instanceof IntegrityError) return { checkpoint: undefined, version: znode?.stat.version };
    throw error;
  }
}

/** Replaces the checkpoint that was read with `version`. It returns false if another platform has written one since. */
export async function writeCheckpoint(
  client: Client,
  path: string,
  { checkpoint, version }: StoredCheckpoint & { readonly checkpoint: Checkpoint },
  signal: AbortSignal,
): Promise<boolean> {
  const data = await encode(checkpoint);
  if (data.length > limits.znodeBytesMax) throw new RangeError(`the indexes of ${path} do not fit into one znode`);
  try {
    await (version === undefined ? client.create(path, data, { signal }) : client.set(path, data, { version, signal }));
    return true;
  } catch (error) {
    if (isRace(error)) return false;
    throw error;
  }
}

async function encode({ indexes: { changed, deleted, start }, zxids }: Checkpoint): Promise<Buffer> {
  const json: CheckpointJson = {
    zxids,
    start: String(start),
    changed: [...changed].map(([name, { create, modify }]) => [name, String(create), String(modify)]),
    deleted: [...deleted].map(([name, index]) => [name, String(index)]),
  };
  return encodeRecordZnode(await encodeLargeContent(JSON.stringify(json)));
}

function decode(data: Buffer, path: string): Checkpoint {
  const { bytes, record } = splitRecordZnode(data, path);
  const { changed, deleted, start, zxids } = JSON.parse(decodeContent(record, bytes, path)) as CheckpointJson;
  const indexes = {
    start: BigInt(start),
    changed: new Map(
      changed.map(([name, create, modify]) => [name, { create: BigInt(create), modify: BigInt(modify) }]),
    ),
    deleted: new Map(deleted.map(([name, index]) => [name, BigInt(index)])),
  };
  return { zxids, indexes };
}
