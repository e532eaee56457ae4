import { expect, it } from '@jest/globals';
import { type DatedBackup, datedName, expiredBackups } from './dated-backups.js';

const HOUR_MS = 3_600_000;

it('keeps a day of hourly backups, and the last of each earlier day within the retention', () => {
  let kept: DatedBackup[] = [];
  for (let timeMs = 0; timeMs <= 240 * HOUR_MS; timeMs += HOUR_MS) {
    kept.unshift({ path: datedName(timeMs), timeMs });
    const expired = expiredBackups(kept, timeMs, 72 * HOUR_MS);
    kept = kept.filter((each) => !expired.includes(each));
  }
  expect(kept.slice(24).map(({ path }) => path)).toEqual([
    'corral-1970-01-10T000000Z.backup',
    'corral-1970-01-09T230000Z.backup',
    'corral-1970-01-08T230000Z.backup',
  ]);
});

it('never deletes the newest backup', () => {
  expect(expiredBackups([{ path: 'a', timeMs: 0 }], HOUR_MS, 1)).toEqual([]);
});
