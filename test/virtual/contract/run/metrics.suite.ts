import { expect, it } from '@jest/globals';
import type { CliStage } from '../cli/cli-stage.js';
import { Replicas } from './replicas.js';

export function metricsSuite(stage: CliStage): void {
  it.each([
    ['200', 2, 'the canaries of \\S+ failed 0.0 % of'],
    ['401', 1, 'refused 100.0 %'],
    ['nothing', 1, 'failed 100.0 %'],
  ])('comes from the metrics of a canary that answers with %s', async (status, inForce, words) => {
    const app = new Replicas(stage);
    for (const i of [0, 1]) {
      stage.pages.set(`http://127.0.0.1:${10_000 + i}/metrics`, () => {
        const { env, startedAtMs } = app.commands[i]!.process;
        if (env['STATUS'] === 'nothing') throw new Error('the request was answered with status 401');
        return `http_requests_total{code="${env['STATUS'] ?? 200}"} ${Math.floor((stage.nowMs - startedAtMs) / 100)}\n`;
      });
    }
    await app.start('platform', 2, { flags: '--metrics /metrics' });
    const readyAtMs = stage.nowMs;
    await stage.becomes(async () => stage.nowMs > readyAtMs + 3000, true);
    await app.release({ status }, { strategy: 'canary' });
    await stage.becomes(async () => (await app.store.status(app.scope)).lastRollout !== undefined, true, 100_000);
    const { lastRollout, release } = await stage.result(app.store.status(app.scope));
    expect([release, JSON.stringify(lastRollout)]).toEqual([inForce, expect.stringMatching(words)]);
  });

  it('is unknown in a preflight without --validate', async () => {
    const app = await new Replicas(stage).start('platform', 1);
    const changes = [{ name: 'main', format: 'yaml', content: 'exit: 1' } as const];
    expect(await stage.result(app.store.preflight({ scope: app.scope, changes }))).toMatchObject({
      accepted: [],
      unknown: [{ reason: expect.stringContaining('--validate') }],
    });
  });
}
