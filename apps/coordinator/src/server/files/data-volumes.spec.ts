import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { recordVolumes, refuseLostVolume } from './data-volumes.js';

let home: string;
beforeEach(() => void (home = mkdtempSync(join(tmpdir(), 'corral-volumes-'))));
afterEach(() => rmSync(home, { recursive: true }));

const loneServerIn = (dataDirectory: string) => ({
  dataDirectory,
  logDirectory: dataDirectory,
  ensemble: undefined,
  file: join(home, 'zoo.cfg'),
});

it('refuses a volume that has lost its data, until the record is deleted', () => {
  // /dev is a file system of its own on Linux and macOS, and has no data of ours.
  const server = loneServerIn('/dev');
  refuseLostVolume(server);
  recordVolumes(server);
  expect(() => refuseLostVolume(server)).toThrow(`mount its volume, or delete ${server.file}.volumes`);
  refuseLostVolume(loneServerIn(join(home, 'elsewhere')));
  rmSync(`${server.file}.volumes`);
  refuseLostVolume(server);
});

it('keeps no record of a directory beside the configuration, which a developer may delete', () => {
  mkdirSync(join(home, 'data'));
  recordVolumes(loneServerIn(join(home, 'data')));
  expect(existsSync(join(home, 'zoo.cfg.volumes'))).toBe(false);
});

it('refuses an empty directory below a mount point that is listed, but not mounted', () => {
  const tables = { wanted: join(home, 'fstab'), present: join(home, 'mounts') };
  const line = `/dev/sdb1 ${home}/disk ext4 nofail 0 2\n`;
  writeFileSync(tables.wanted, `/dev/sda1 / ext4 defaults 0 1\n#/dev/sdc1 ${home} ext4\n${line}`);
  const server = loneServerIn(`${home}/disk/zk`);
  expect(() => refuseLostVolume(server, tables)).toThrow(`${home}/disk is not mounted`);
  refuseLostVolume(loneServerIn(`${home}/disk2`), tables);
  writeFileSync(tables.present, line);
  refuseLostVolume(server, tables);
});
