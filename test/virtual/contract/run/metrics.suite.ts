import { HttpStatusError } from '@corral/run';
import type { ServiceTraffic } from '@corral/api';
import { expect, it } from '@jest/globals';
import type { CliStage } from '../cli/cli-stage.js';
import type { FakeProcess } from '../cli/fake-process.js';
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

  it.each([
    ['ensemble', 'route="/orders/:id"', 'GET /orders/:id'],
    ['platform', 'route="/orders/:id"', 'GET /orders/:id'],
    ['platform', 'path="/users/ada"', 'other requests'],
  ] as const)('also feeds "service top" (%s, %s), which shows no raw path', async (via, label, name) => {
    const app = new Replicas(stage);
    let readCount = 0;
    for (const i of [0, 1])
      stage.pages.set(`http://127.0.0.1:${10_000 + i}/metrics`, () => {
        readCount += 1;
        const count = Math.floor((stage.nowMs - app.commands[i]!.process.startedAtMs) / 100);
        return `http_requests_total{code="${i === 0 ? 200 : 500}",method="get",${label}} ${count}\n`;
      });
    await app.start(via, 2, { flags: '--metrics /metrics' });
    await stage.pass(200_000);
    const [code, output] = await stage.run('platform', `service top ${app.name} --output json`);
    const { instances, routes } = JSON.parse(output) as ServiceTraffic;
    expect([code, routes.map((each) => each.name)]).toEqual([0, [name]]);
    expect(instances).toMatchObject([
      { name: 'r0', failedShare: 0 },
      { name: 'r1', failedShare: 1 },
    ]);
    for (const { perSecond } of instances) expect(Math.abs(perSecond - 10)).toBeLessThanOrEqual(5);
    await stage.pass(40_000);
    readCount = 0;
    await stage.pass(30_000);
    expect(readCount).toBeLessThanOrEqual(4);
  });

  /** Starts two replicas whose page is `page`, releases a value with `--canary`, and resolves with how that has ended. */
  async function releaseTo(page: (replica: FakeProcess, path: string) => string | Promise<string>, flags = '') {
    const app = new Replicas(stage);
    for (const i of [0, 1])
      for (const path of ['/metrics', '/metrics/'])
        stage.pages.set(`http://127.0.0.1:${10_000 + i}${path}`, () => page(app.commands[i]!.process, path));
    await app.start('platform', 2, { flags: `--metrics /metrics ${flags}` });
    await stage.pass(20_000);
    const changes = [{ name: 'main', format: 'yaml', content: 'state: two' } as const];
    const { warnings } = await stage.result(app.store.planRelease({ scope: app.scope, changes, strategy: 'canary' }));
    await app.release({ state: 'two' }, { strategy: 'canary' });
    const ended = await stage.until('it ends', async () => (await app.store.status(app.scope)).lastRollout, 400_000);
    return { ...ended, warnings, log: app.commands[0]!.stderr };
  }
  const ageS = ({ startedAtMs }: FakeProcess): number => Math.floor((stage.nowMs - startedAtMs) / 1000);

  it('comes from a page behind a redirect', async () => {
    const ended = await releaseTo((replica, path) => {
      if (path === '/metrics') throw new HttpStatusError('redirected', 307, '/metrics/');
      return `http_requests_total{code="${replica.env['STATE'] === 'two' ? 500 : 200}"} ${10 * ageS(replica)}\n`;
    });
    expect(ended).toMatchObject({ outcome: 'rolled-back', reason: expect.stringContaining('failed 100.0 %') });
  });

  it("is missing if a counter without paths has only the run's own requests", async () => {
    const scrapes = new Map<FakeProcess, number>();
    const ended = await releaseTo((replica) => {
      scrapes.set(replica, (scrapes.get(replica) ?? 0) + 1);
      return `http_requests_total{code="200"} ${scrapes.get(replica)! + replica.checkCount}\n`;
    }, '--check-interval 100ms');
    expect(ended).toMatchObject({ outcome: 'completed', evidence: [expect.stringMatching(/no traffic/)] });
  });

  it('includes the requests that pile up in a canary', async () => {
    const ended = await releaseTo((replica) => {
      const [served, open] = replica.env['STATE'] === 'two' ? [0, ageS(replica)] : [5 * ageS(replica), 1];
      return `http_requests_total{code="200"} ${served}\nhttp_requests_inprogress ${open}\n`;
    });
    expect(ended).toMatchObject({ outcome: 'rolled-back', reason: expect.stringContaining('failed 100.0 %') });
  });

  it('leaves out the streams that open in a canary which serves other requests', async () => {
    const ended = await releaseTo((replica) => {
      const open = replica.env['STATE'] === 'two' ? ageS(replica) : 1;
      return `http_requests_total{path="/a",code="200"} ${ageS(replica) >> 3}\nhttp_requests_inprogress ${open}\n`;
    });
    expect(ended).toMatchObject({ outcome: 'completed', evidence: [expect.stringContaining('failed 0.0 %')] });
  });

  it('shows a canary whose only worker hangs, so that each read takes its whole time limit', async () => {
    const ended = await releaseTo(async (replica) => {
      if (replica.env['STATE'] !== 'two' || ageS(replica) < 15)
        return `http_requests_total{path="/a",code="200"} ${replica.env['STATE'] === 'two' ? 0 : ageS(replica)}\n`;
      await stage.clock.sleep(6000);
      throw new Error('no answer');
    });
    expect(ended).toMatchObject({ outcome: 'rolled-back', reason: expect.stringContaining('failed to read') });
  });

  it('counts a failure once if several workers answer in turn, each with its own counters', async () => {
    let readCount = 0;
    const ended = await releaseTo(() => {
      const failed = Number((readCount += 1) % 3 === 0);
      return `http_requests_total{path="/a",code="500"} ${failed}\n`;
    });
    expect(ended).toMatchObject({ outcome: 'completed', evidence: [expect.stringContaining('sum of all worker')] });
  });

  it('still shows a failing release if several workers answer in turn', async () => {
    let readCount = 0;
    const ended = await releaseTo((replica) => {
      const count = ageS(replica) * (1 + (Math.floor((readCount += 1) / 2) % 3));
      return `http_requests_total{path="/a",code="${replica.env['STATE'] === 'two' ? 500 : 200}"} ${count}\n`;
    });
    expect(ended.outcome).toBe('rolled-back');
  });

  it('is missing if the page cannot be read, and the log, the plan and the outcome say why', async () => {
    const ended = await releaseTo(() => {
      throw new HttpStatusError('the request was answered with status 403: SECRET_KEY=hunter2', 403);
    });
    const why = expect.stringContaining('failed to read /metrics (status 403)');
    expect(ended).toMatchObject({ warnings: [why], evidence: [why], log: expect.stringContaining('status 403') });
    expect(JSON.stringify(ended)).not.toContain('hunter2');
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
