import { type Zxid, zxidOf } from '@corral/primitives';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EpochFiles } from '../epochs/epoch-files.js';
import { TreeFileDamagedError } from '../lmdb/errors.js';
import { checkTreeExists, type MemberFiles, Quarantine } from './quarantine.js';

let home: string;
let files: MemberFiles;
const epochs = (): EpochFiles => EpochFiles.open({ directory: files.epochDirectory, lastZxid: 0 as Zxid });
const copies = (): string[] => readdirSync(home).filter((name) => name.startsWith('damaged-'));

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'corral-quarantine-'));
  files = { treeFile: join(home, 'tree.lmdb'), logDirectory: join(home, 'log'), epochDirectory: join(home, 'epochs') };
  mkdirSync(files.logDirectory);
  writeFileSync(files.treeFile, 'tree');
  writeFileSync(join(files.logDirectory, 'other'), 'log');
  epochs().storeAcceptedEpoch(6);
  epochs().storeCurrentEpoch(5);
});

afterEach(() => {
  rmSync(home, { recursive: true });
});

describe('a quarantine', () => {
  const expectMoved = (directory: string): void => {
    const kept = ['tree.lmdb', 'log/other', 'currentEpoch'].map((name) => readFileSync(join(directory, name), 'utf8'));
    expect(kept).toEqual(['tree', 'log', '5']);
    expect([existsSync(files.treeFile), readdirSync(files.logDirectory)]).toEqual([false, []]);
    expect([epochs().acceptedEpoch, epochs().currentEpoch]).toEqual([6, 0]);
  };

  it('keeps tree and log, and the promise of the accepted epoch', () => {
    expectMoved(new Quarantine(files).moveAside('test', new Date(0)));
  });

  it('is finished by the next start after a crash in the middle', () => {
    const directory = join(home, 'damaged-1');
    writeFileSync(join(home, 'resynchronizing.json'), JSON.stringify({ directory: 'damaged-1', isPrepared: false }));
    mkdirSync(directory);
    renameSync(files.treeFile, join(directory, 'tree.lmdb'));
    new Quarantine(files).resume();
    expectMoved(directory);
  });

  it('allows only votes for later epochs if the log is empty, also after more damage', () => {
    const quarantine = new Quarantine(files);
    for (const second of [1, 2]) {
      quarantine.moveAside('test', new Date(second * 1000));
      quarantine.resume();
      expect(quarantine.lostData).toEqual({ logEnd: { peerEpoch: 6, zxid: zxidOf(0, 0) } });
    }
  });

  it('removes old copies only after a synchronization, and keeps three', () => {
    const quarantine = new Quarantine(files);
    for (const second of [1, 2, 3, 4, 5]) quarantine.moveAside('test', new Date(second * 1000));
    const all = copies();
    expect(all).toHaveLength(5);
    epochs().storeCurrentEpoch(6);
    quarantine.resume();
    expect([quarantine.lostData, copies()]).toEqual([undefined, all.slice(2)]);
  });
});

describe('an empty tree file', () => {
  it('is damage in a member that has synchronized', () => {
    writeFileSync(files.treeFile, '');
    expect(() => checkTreeExists(files)).toThrow(TreeFileDamagedError);
  });

  it('is damage in a standalone server unless its log begins with the first transaction', () => {
    const standalone = { treeFile: files.treeFile, logDirectory: files.logDirectory };
    writeFileSync(files.treeFile, '');
    writeFileSync(join(files.logDirectory, 'log.500000001'), '');
    expect(() => checkTreeExists(standalone)).toThrow(TreeFileDamagedError);
    writeFileSync(join(files.logDirectory, 'log.1'), '');
    expect(() => checkTreeExists(standalone)).not.toThrow();
  });
});
