import { expect, it } from '@jest/globals';
import { SharedValue } from '@corral/recipes';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

const STEPS = 120;

scenario('a master with its state in the ensemble', 'batch-master/master', (stage) => {
  it('is replaced when it dies or stalls, and no step is left out or done twice', async () => {
    await using job = await Service.start({ isBusy: true });
    const done = new SharedValue<readonly number[]>(stage.client, '/batch/done');
    const masters = Array.from({ length: 3 }, () => stage.start(String(STEPS), job.url));
    /** Resolves with the master that has done this step. It cannot reach the next master's step, however late the test is. */
    const masterAt = (step: number): Promise<(typeof masters)[number] | undefined> => {
      job.answer((path) => Number(path) < step + 20);
      return until(
        `step ${step}`,
        () => Promise.resolve(masters.find(({ lines }) => lines.includes(`step ${step}`))),
        (master) => master !== undefined,
      );
    };
    await (await masterAt(20))?.stop('SIGKILL');
    const stalled = await masterAt(40);
    stalled?.signal('SIGSTOP');
    await masterAt(80);
    stalled?.signal('SIGCONT');
    job.answer();
    await Promise.all(masters.map((master) => master.ended()));

    const tokens = (await done.get()) ?? [];
    expect(tokens).toHaveLength(STEPS);
    expect(tokens).toEqual([...tokens].sort((a, b) => a - b));
    expect(new Set(tokens).size).toBeGreaterThanOrEqual(3);
  });
});
