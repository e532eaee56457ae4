import { expect, it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

scenario('a nightly job', 'nightly-job/report', (stage) => {
  it('runs once, though the first machine dies and the second one stalls', async () => {
    await using sales = await Service.start({ isBusy: true });
    const machines = Array.from({ length: 4 }, () => stage.start('2026-01-31', sales.url));
    /** Resolves with the machine that is the nth to begin. */
    const nth = async (count: number): Promise<(typeof machines)[number]> => {
      await until(
        `machine ${count} at work`,
        () => Promise.resolve(sales.begun.length),
        (length) => length === count,
      );
      return machines.find(({ pid }) => sales.begun.at(-1) === String(pid))!;
    };
    await (await nth(1)).stop('SIGKILL');
    const stalled = await nth(2);
    stalled.signal('SIGSTOP');
    const third = await nth(3);
    sales.answer();
    await third.ended();
    stalled.signal('SIGCONT');
    await Promise.all(machines.map((machine) => machine.ended()));

    expect(machines.filter(({ lines }) => lines.length > 0)).toEqual([third]);
    expect((await stage.client.get('/reports/2026-01-31')).data.toString()).toBe(String(third.pid));
    expect([stalled.exitCode, stalled.output]).toEqual([1, expect.stringContaining('GrantLostError')]);
    expect(sales.begun).toHaveLength(3);
  });
});
