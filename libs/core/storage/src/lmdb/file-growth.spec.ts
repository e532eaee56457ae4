import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Change, OPEN_ACL, OpCode } from '@corral/model';
import type { SessionId, Zxid } from '@corral/primitives';
import { JuteAclCodec } from '@corral/wire';
import { Tree } from '@corral/znode';
import { allocate } from '../allocate.js';
import { TreeChecksums } from '../backup/tree-checksums.js';
import { LmdbTreeStore } from './lmdb-tree-store.js';

let directory: string;
let file: string;
let store: LmdbTreeStore;
let tree: Tree;
let readerAgeMs: number;

function open() {
  store = LmdbTreeStore.open({ file, onReaderAge: (ageMs) => (readerAgeMs = ageMs) });
  tree = new Tree({ store, aclCodec: new JuteAclCodec(), allocate, deliver: () => undefined });
}

function apply(change: Change) {
  const zxid = (store.state.appliedZxid + 1) as Zxid;
  tree.apply({ header: { sessionId: 1n as SessionId, cxid: 0, zxid, timeMs: 0 }, change });
}

async function create(count: number, sizeBytes: number) {
  for (let at = 0; at < count; at += 1) {
    const data = Buffer.alloc(sizeBytes, at);
    apply({ type: OpCode.create, path: `/n${at}`, data, acl: OPEN_ACL, ephemeral: false, parentCreates: at + 1 });
  }
  await store.flushAll();
}

/** LMDB renews its shared read transaction on a timer, so each round lets that run. */
async function overwrite(rounds: number, count: number, sizeBytes: number) {
  for (let round = 1; round <= rounds; round += 1) {
    for (let at = 0; at < count; at += 1)
      apply({ type: OpCode.setData, path: `/n${at}`, data: Buffer.alloc(sizeBytes, round), version: round });
    await store.flushAll();
    await delay(2);
  }
}

function contents() {
  const snapshot = store.openSnapshot();
  const bytes = Buffer.concat(Array.from(snapshot.pieces(), (piece) => Buffer.from(piece)));
  snapshot.close();
  return { state: { ...store.state }, bytes: bytes.toString('latin1') };
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-growth-'));
  file = join(directory, 'tree.lmdb');
  open();
});

afterEach(async () => {
  await store.abandon();
  rmSync(directory, { recursive: true });
});

describe('a snapshot that is closed halfway', () => {
  it.each([1, 2, 3, 4, 5])('leaves no reader after %d pieces, so the file reuses its pages', async (count) => {
    await create(2500, 200);
    while (!store.scrub());
    const snapshot = store.openSnapshot();
    const pieces = snapshot.pieces()[Symbol.iterator]();
    for (let read = 0; read < count; read += 1) expect(pieces.next().done).toBe(false);
    snapshot.close();
    await overwrite(6, 300, 200);
    const sizeBytes = statSync(file).size;
    await overwrite(6, 300, 200);
    expect(readerAgeMs).toBe(0);
    expect(statSync(file).size).toBeLessThan(sizeBytes * 1.1);
  });

  it('leaves no reader after a comparison of trees, and never passes for a whole tree', async () => {
    await create(2500, 200);
    const checksums = new TreeChecksums(store.openSnapshot());
    let visited = 0;
    const steps = checksums.read(() => (visited += 1))[Symbol.iterator]();
    while (visited === 0) steps.next();
    checksums.close();
    await overwrite(3, 1, 200);
    expect(readerAgeMs).toBe(0);
    expect(() => steps.next()).toThrow('a closed snapshot is not read');
  });
});

it('reports the age of a reader that stays open', async () => {
  await create(1, 200);
  store.openSnapshot();
  await overwrite(3, 1, 200);
  expect(readerAgeMs).toBeGreaterThan(0);
});

describe('a file whose pages are mostly free', () => {
  const MIB = 1024 * 1024;
  let before: ReturnType<typeof contents>;

  beforeEach(async () => {
    await create(20, 100_000);
    store.openSnapshot();
    await overwrite(20, 20, 100_000);
    before = contents();
    await store.close();
    expect(statSync(file).size).toBeGreaterThan(36 * MIB);
  });

  it('shrinks at the next start, with all its data, and only once', async () => {
    open();
    const { ino, size } = statSync(file);
    expect(size).toBeLessThan(3 * MIB);
    expect(contents()).toEqual(before);
    await store.close();
    open();
    expect(statSync(file).ino).toBe(ino);
  });

  it('is served as it is if the copy cannot be written', () => {
    mkdirSync(`${file}.migrating`);
    open();
    expect(statSync(file).size).toBeGreaterThan(36 * MIB);
    expect(contents()).toEqual(before);
  });
});
