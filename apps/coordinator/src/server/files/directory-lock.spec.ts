import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DirectoryInUseError, DirectoryLock } from './directory-lock.js';

const BUILT_MODULE = new URL('../../../dist/server/files/directory-lock.js', import.meta.url).href;
const PATH = process.env['PATH'];

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-lock-'));
});

afterEach(() => {
  process.env['PATH'] = PATH;
  rmSync(directory, { recursive: true });
});

describe('DirectoryLock', () => {
  it('is held by one at a time', async () => {
    const lock = await DirectoryLock.take(directory);
    await expect(DirectoryLock.take(directory)).rejects.toThrow(DirectoryInUseError);
    lock.release();
    lock.release();
    (await DirectoryLock.take(directory)).release();
  });

  it('keeps another process out, and is released when its holder is killed', async () => {
    const hold = `const { DirectoryLock } = await import(process.argv[1]);
      await DirectoryLock.take(process.argv[2]);
      console.log('held');
      process.stdin.resume();`;
    const holder = spawn(process.execPath, ['--input-type=module', '-e', hold, BUILT_MODULE, directory], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    await once(holder.stdout, 'data');
    await expect(DirectoryLock.take(directory)).rejects.toThrow(DirectoryInUseError);
    holder.kill('SIGKILL');
    await once(holder, 'close');
    (await DirectoryLock.take(directory)).release();
  });

  it('is the same lock with and without the flock command', async () => {
    const perl = execFileSync('sh', ['-c', 'command -v perl'], { encoding: 'utf8' }).trim();
    symlinkSync(perl, join(directory, 'perl'));
    for (const [holderPath, otherPath] of [
      [PATH, directory],
      [directory, PATH],
    ]) {
      process.env['PATH'] = holderPath;
      const lock = await DirectoryLock.take(directory);
      process.env['PATH'] = otherPath;
      await expect(DirectoryLock.take(directory)).rejects.toThrow(DirectoryInUseError);
      lock.release();
    }
  });

  it('goes to one of many that want it at the same moment', async () => {
    const attempts = await Promise.allSettled(Array.from({ length: 8 }, () => DirectoryLock.take(directory)));
    const winners = attempts.filter((attempt) => attempt.status === 'fulfilled');
    expect(winners).toHaveLength(1);
    winners[0]?.value.release();
  });

  it('is an ordinary file, which copying tools take along', async () => {
    const lock = await DirectoryLock.take(directory);
    expect(readdirSync(directory)).toEqual(['lock']);
    expect(statSync(join(directory, 'lock')).isFile()).toBe(true);
    const copy = join(directory, 'copy');
    mkdirSync(copy);
    execFileSync('cp', ['-a', join(directory, 'lock'), copy]);
    // The copy is another directory: its lock is free.
    (await DirectoryLock.take(copy)).release();
    lock.release();
  });
});
