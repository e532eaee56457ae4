import { afterEach, expect, it, jest } from '@jest/globals';
import { datedName } from '../../backup/dated-backups.js';

const readdir = jest.fn<() => Promise<string[]>>();
const execFile = jest.fn();
const [files, processes] = await Promise.all([import('node:fs/promises'), import('node:child_process')]);
jest.unstable_mockModule('node:fs/promises', () => ({ ...files, readdir }));
jest.unstable_mockModule('node:child_process', () => ({ ...processes, execFile }));
const { runBackupSchedule } = await import('./backup-schedule.js');

afterEach(() => void jest.useRealTimers());

it('waits for a volume that hangs with one read in the background, and then goes on', async () => {
  jest.useFakeTimers();
  let answer!: (names: string[]) => void;
  readdir.mockReturnValue(new Promise((resolve) => (answer = resolve)));
  const schedule = { directory: '/no/such/volume', everyMs: 3_600_000, keepMs: 86_400_000 };
  void runBackupSchedule(schedule, {}, () => undefined, new AbortController().signal);
  await jest.advanceTimersByTimeAsync(600_000);
  expect(readdir).toHaveBeenCalledTimes(1);
  answer([datedName(Date.now())]);
  await jest.advanceTimersByTimeAsync(3_000_000);
  expect(execFile).not.toHaveBeenCalled();
  await jest.advanceTimersByTimeAsync(700_000);
  expect(execFile).toHaveBeenCalledTimes(1);
});
