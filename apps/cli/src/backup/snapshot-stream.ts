import { type Acl, type Client, NoNodeError, type Stat, UnimplementedError, type Zxid } from '@corral/client';
import { openSnapshot, type SnapshotStream } from '@corral/client/internal';
import { childPath, ownershipOf } from '@corral/model';
import { formatZxid } from '@corral/primitives';
import { SnapshotFileEncoder } from '@corral/storage';
import {
  OPEN_ACL_KEY,
  PERSISTED_STAT_SIZE_BYTES,
  PersistedStatAt,
  RecordWriter,
  writeSnapshotAcl,
  writeSnapshotCount,
  writeSnapshotTreeEnd,
  writeSnapshotZnode,
} from '@corral/wire';
import { createReadStream, mkdtempSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailedError } from '../command.js';
import type { RateLimit } from './rate-limit.js';

/** Members write their tree to disk once a second. */
const ATTEMPT_INTERVAL_MS = 100;
const FRESH_WITHIN_MS = 30_000;

/** A full copy of the tree, as a snapshot file of ZooKeeper. */
export interface SnapshotFileStream {
  readonly zxid: Zxid;
  readonly chunks: AsyncIterable<Buffer>;
  /** What the file holds, once all chunks are read. */
  readonly summary: () => string;
}

/** Streams the tree with all that was acknowledged before the call. @throws NoAuthError */
export async function streamSnapshotFile(
  client: Client,
  rate: RateLimit,
  scratchDirectory?: string,
): Promise<SnapshotFileStream> {
  let isOneMoment = true;
  const { pieces, zxid } = await openFreshSnapshot(client).catch((error: unknown) => {
    if (!(error instanceof UnimplementedError)) throw error;
    isOneMoment = false;
    return readWholeTree(client, scratchDirectory);
  });
  const file = new SnapshotFileEncoder();
  const summary = (): string =>
    `${String(file.digest.znodeCount)} znodes as of ${formatZxid(zxid)}, ${sizeText(file.sizeBytes)}, digest ${file.digest.value.toString(16)}` +
    (isOneMoment ? '' : '; read znode by znode, so writes since then may be in it or not');
  return { zxid, chunks: fileOf({ pieces, zxid }, file, rate), summary };
}

async function openFreshSnapshot(client: Client): Promise<SnapshotStream> {
  await client.sync();
  const neededZxid = client.lastZxid;
  const deadlineMs = performance.now() + FRESH_WITHIN_MS;
  for (;;) {
    const snapshot = await openSnapshot(client);
    if (snapshot.zxid >= neededZxid) return snapshot;
    if (performance.now() > deadlineMs) {
      const place = `${formatZxid(snapshot.zxid)} of ${formatZxid(neededZxid)}`;
      throw new CommandFailedError(`the server does not write its tree to disk: ${place} after 30 s; see its log`);
    }
    await delay(ATTEMPT_INTERVAL_MS);
  }
}

async function* fileOf({ pieces, zxid }: SnapshotStream, file: SnapshotFileEncoder, rate: RateLimit) {
  yield file.begin();
  for await (const piece of pieces) {
    await rate.take(piece.length);
    yield file.add(piece);
  }
  yield file.end(zxid);
}

/** `3.4 MB`. */
export function sizeText(bytes: number): string {
  if (bytes < 1000) return `${String(bytes)} bytes`;
  const [size, unit] = bytes < 1_000_000 ? [bytes / 1000, 'kB'] : [bytes / 1_000_000, 'MB'];
  return `${size.toFixed(1)} ${unit}`;
}

/** Read at the same time. */
const BATCH_ZNODES = 100;
const OPEN_ACL_TEXT = 'world:anyone:31';

interface ReadZnode {
  readonly path: string;
  readonly data: Buffer;
  readonly stat: Stat;
  readonly acl: readonly Acl[];
  readonly children: readonly string[];
}

/**
 * Reads the tree of a server that sends no snapshots, such as Apache ZooKeeper, znode by znode. What clients write meanwhile may be in it or not. Ephemeral
 * znodes and sessions are left out.
 */
export async function readWholeTree(client: Client, scratchDirectory = tmpdir()): Promise<SnapshotStream> {
  await client.sync();
  const zxid = client.lastZxid;
  const directory = mkdtempSync(join(scratchDirectory, 'corral-backup-'));
  const file = join(directory, 'znodes');
  try {
    const acls = await spoolZnodes(client, file);
    return { zxid, pieces: piecesOf(acls, file, directory) };
  } catch (error) {
    rmSync(directory, { recursive: true });
    throw error;
  }
}

/** A snapshot begins with its ACLs, which are known only when all znodes are read. */
async function* piecesOf(acls: readonly (readonly Acl[])[], file: string, directory: string): AsyncIterable<Buffer> {
  try {
    const writer = new RecordWriter();
    const noSessions = 0;
    writeSnapshotCount(writer, noSessions);
    writeSnapshotCount(writer, acls.length);
    acls.forEach((acl, at) => {
      writeSnapshotAcl(writer, at + 1, acl);
    });
    yield takeBytes(writer);
    for await (const chunk of createReadStream(file)) yield chunk as Buffer;
    writeSnapshotTreeEnd(writer);
    yield takeBytes(writer);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Writes all znodes to a file, parents first. Returns the ACLs, by their numbers from 1 on. */
async function spoolZnodes(client: Client, path: string): Promise<(readonly Acl[])[]> {
  const acls: (readonly Acl[])[] = [];
  const keys = new Map([[OPEN_ACL_TEXT, OPEN_ACL_KEY]]);
  const writer = new RecordWriter();
  const file = await open(path, 'wx', 0o600);
  try {
    const waiting = ['/'];
    while (waiting.length > 0) {
      const batch = waiting.splice(-BATCH_ZNODES);
      for (const znode of await Promise.all(batch.map((each) => readZnode(client, each)))) {
        if (znode === undefined || ownershipOf(znode.stat.ephemeralOwner).kind === 'ephemeral') continue;
        const text = znode.acl.map(({ id, perms, scheme }) => `${scheme}:${id}:${String(perms)}`).join('\n');
        if (!keys.has(text)) keys.set(text, acls.push(znode.acl));
        writeZnode(writer, znode, keys.get(text)!);
        for (const name of znode.children) waiting.push(childPath(znode.path, name));
      }
      await file.writeFile(takeBytes(writer));
    }
  } finally {
    await file.close();
  }
  return acls;
}

/** `undefined`: it was deleted meanwhile. */
async function readZnode(client: Client, path: string): Promise<ReadZnode | undefined> {
  try {
    const [{ data, stat }, { acl }, children] = await Promise.all([
      client.get(path),
      client.getAcl(path),
      client.children(path),
    ]);
    return { path, data, stat, acl, children };
  } catch (error) {
    if (error instanceof NoNodeError) return undefined;
    throw error;
  }
}

function writeZnode(writer: RecordWriter, { data, path, stat }: ReadZnode, aclKey: number): void {
  const pathBytes = Buffer.from(path === '/' ? '' : path);
  writeSnapshotZnode(writer, {
    path: { bytes: pathBytes, start: 0, end: pathBytes.length },
    data: { bytes: data, start: 0, end: data.length },
    aclKey,
    stat: persistedStat(stat),
  });
}

function persistedStat(stat: Stat): Buffer {
  const bytes = Buffer.alloc(PERSISTED_STAT_SIZE_BYTES);
  const longs = {
    czxid: stat.czxid,
    mzxid: stat.mzxid,
    ctimeMs: stat.ctimeMs,
    mtimeMs: stat.mtimeMs,
    pzxid: stat.pzxid,
  };
  for (const [name, value] of Object.entries(longs)) {
    bytes.writeBigInt64BE(BigInt(value), PersistedStatAt[name as keyof typeof longs]);
  }
  bytes.writeInt32BE(stat.version, PersistedStatAt.version);
  bytes.writeInt32BE(stat.aversion, PersistedStatAt.aversion);
  // Each child that came counts once in cversion, and each that went once more.
  bytes.writeInt32BE((stat.cversion + stat.numChildren) / 2, PersistedStatAt.creates);
  bytes.writeBigInt64BE(stat.ephemeralOwner, PersistedStatAt.owner);
  return bytes;
}

function takeBytes(writer: RecordWriter): Buffer {
  const bytes = Buffer.from(writer.buffer.subarray(0, writer.length));
  writer.clear();
  return bytes;
}
