import { expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type DatedBackup, datedName, expiredBackups, resolveBackup } from './dated-backups.js';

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

const hourly = (count: number): DatedBackup[] =>
  Array.from({ length: count }, (_, at) => ({ path: String(at), timeMs: (count - at) * HOUR_MS }));

it('never deletes the newest three backups', () => {
  expect(expiredBackups(hourly(4), 4 * HOUR_MS, 1).map(({ path }) => path)).toEqual(['3']);
});

it('keeps a good backup of each day while the clock stays 30 days ahead', () => {
  const good = hourly(100);
  let kept = good;
  for (let timeMs = 820 * HOUR_MS; timeMs < 826 * HOUR_MS; timeMs += HOUR_MS) {
    kept = [{ path: 'ahead', timeMs }, ...kept];
    const expired = expiredBackups(kept, timeMs, 168 * HOUR_MS);
    kept = kept.filter((each) => !expired.includes(each));
  }
  expect(kept.filter((each) => good.includes(each)).map(({ timeMs }) => timeMs / HOUR_MS)).toEqual(
    expect.arrayContaining([100, 95, 71, 47, 23]),
  );
});

it.each([9, 720])('restores from the newest backup, and names one that is dated %i hours ahead', (aheadHours) => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-backups-'));
  const paths = [-1, aheadHours].map((hours) => join(directory, datedName(Date.now() + hours * HOUR_MS)));
  for (const path of paths) writeFileSync(path, '');
  const warnings: string[] = [];
  expect(resolveBackup(directory, (text) => warnings.push(text))).toBe(paths[0]);
  expect(warnings).toEqual([expect.stringContaining(paths[1]!)]);
  rmSync(directory, { recursive: true });
});
