import { afterEach, expect, it, jest } from '@jest/globals';
import { datedName } from '../../backup/dated-backups.js';
import { runBackupSchedule } from './prepare-host.js';

afterEach(() => void jest.useRealTimers());

it('waits for a volume that hangs with one read in the background, and then goes on', async () => {
  jest.useFakeTimers();
  let answer!: (names: string[]) => void;
  const readNames = jest.fn(() => new Promise<string[]>((resolve) => (answer = resolve)));
  const schedule = { directory: '/no/such/volume', everyMs: 3_600_000, keepMs: 86_400_000, readNames };
  void runBackupSchedule(schedule, {}, () => undefined, new AbortController().signal);
  await jest.advanceTimersByTimeAsync(600_000);
  expect(readNames).toHaveBeenCalledTimes(1);
  answer([datedName(Date.now())]);
  await jest.advanceTimersByTimeAsync(61_000);
  expect(readNames).toHaveBeenCalledTimes(2);
});
