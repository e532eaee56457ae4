import { expect, it } from '@jest/globals';
import { Failover } from '@corral/failover';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';

scenario('a pair of name nodes', 'namenode/namenode', (stage) => {
  it('has one writer at a time: the old active is dead before the next one writes', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'corral-namenode-'));
    const logFile = join(directory, 'edits');
    writeFileSync(logFile, '');
    const edits = (): string[] => readFileSync(logFile, 'utf8').split('\n').slice(0, -1);
    const untilWrites = (id: string): Promise<unknown> =>
      until(
        `an edit of ${id}`,
        () => Promise.resolve(edits().at(-1)),
        (edit) => edit?.endsWith(` ${id}`) === true,
      );

    const first = stage.start('nn1', logFile);
    await untilWrites('nn1');
    const second = stage.start('nn2', logFile);
    await until(
      'a standby',
      () => new Failover(stage.client).status('namenode'),
      ({ candidates }) => candidates.length === 2,
    );
    first.signal('SIGSTOP');
    await untilWrites('nn2');
    await first.ended();
    stage.start('nn1', logFile);
    await second.stop('SIGKILL');
    await untilWrites('nn1');
    await stage.stopPrograms();

    const log = edits();
    expect(log.map((edit) => Number(edit.split(' ')[0]))).toEqual(log.map((_, at) => at + 1));
    expect(log.map((edit) => edit.split(' ')[1]).filter((id, at, all) => id !== all[at - 1])).toEqual([
      'nn1',
      'nn2',
      'nn1',
    ]);
    rmSync(directory, { recursive: true });
  });
});
