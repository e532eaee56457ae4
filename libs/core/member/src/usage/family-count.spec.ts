import type { SnapshotZnodeView } from '@corral/wire';
import { expect, it } from '@jest/globals';
import { FamilyCount } from './usage-reads.js';

it('finds the znodes with the most children, and those with the most bytes in them', () => {
  const count = new FamilyCount();
  const add = (path: string, dataLength: number): void => {
    const buffer = Buffer.from(path);
    count.znode({ buffer, pathStart: 0, pathEnd: buffer.length, dataLength } as SnapshotZnodeView);
  };
  add('', 0);
  for (const path of ['/big', '/many', '/zoo']) add(path, 1);
  add('/big/one', 1_000_000);
  for (let at = 0; at < 100; at += 1) add(`/many/${at}`, 2);
  for (let at = 0; at < 1_000; at += 1) add(`/zoo/${at}/only`, -1);
  const families = count.end();
  expect(families[0]).toEqual({ path: '/many', children: 100, bytes: 200 });
  expect(families).toContainEqual({ path: '/', children: 3, bytes: 3 });
  expect(families).toContainEqual({ path: '/big', children: 1, bytes: 1_000_000 });
  expect([count.znodes, families.length < 200]).toEqual([1_105, true]);
});
