import { expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';

scenario('locks of a table', 'table-locks/query', (stage) => {
  it('let every query see a whole table, and do not outlive a query that dies', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'corral-table-'));
    for (const part of ['part-1', 'part-2', 'part-3']) writeFileSync(join(directory, part), 'empty');
    const endless = stage.start('read', directory, '1000000');
    await until(
      'a first result',
      () => Promise.resolve(endless.lines.length),
      (count) => count > 0,
    );
    const queries = [
      ...Array.from({ length: 2 }, () => stage.start('read', directory, '40')),
      ...Array.from({ length: 2 }, () => stage.start('rewrite', directory, '40')),
    ];
    await endless.stop('SIGKILL');
    await Promise.all(queries.map((query) => query.ended()));

    expect(queries.map(({ exitCode, output }) => (exitCode === 0 ? 0 : output))).toEqual([0, 0, 0, 0]);
    const results = [endless, ...queries].flatMap(({ lines }) => lines);
    expect(results.length).toBeGreaterThan(80);
    expect(new Set(results)).toEqual(new Set(['whole']));
    rmSync(directory, { recursive: true });
  });
});
