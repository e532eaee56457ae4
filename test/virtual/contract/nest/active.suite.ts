/** `@RunWhileActive` with a session, through platforms, and with candidates of both kinds in one group. */
import 'reflect-metadata';
import { Failover, type FenceTarget } from '@corral/failover';
import * as corral from '@corral/nest';
import { describe, expect, it } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { once } from 'node:events';
import { restartPlatforms, start, two, type Way } from './replicas.js';

const GROUP = 'shop-db';
const ROUTE = `/v1/failover/${GROUP}`;
const status = () => two.stage.wait(new Failover(two.stage.client).status(GROUP));

/** The candidates of a group, with a log of what their own code has seen. */
class Candidates {
  readonly log: string[] = [];
  readonly terms: corral.ActiveTerm[] = [];
  readonly unhealthy = new Set<string>();
  canFence = true;

  async start(way: Way, id: string, options: corral.ActiveMethodOptions = {}, stopMs = 300) {
    const { log, terms, unhealthy } = this;
    const fence = async (old: FenceTarget) => {
      await two.stage.clock.sleep(200);
      if (!this.canFence) throw new Error('no power switch');
      log.push(`${id} fenced ${old.id}`);
    };
    const probe = async () => {
      if (unhealthy.has(id)) throw new Error('disk full');
    };
    @Injectable()
    class Primary {
      @corral.RunWhileActive(GROUP, { id, address: `${id}:80`, fence, healthCheck: { probe }, ...options })
      async serve(term: corral.ActiveTerm) {
        if (terms.some(({ signal }) => !signal.aborted)) log.push('two actives');
        if (terms.some((earlier) => earlier.fence.token >= term.fence.token)) log.push('token did not grow');
        terms.push(term);
        log.push(`${id} acts: ${term.cause}`);
        await once(term.signal, 'abort');
        await replica.host.clock.sleep(stopMs);
        log.push(`${id} stopped`);
      }
    }
    const replica = await start(way, {}, { providers: [Primary] });
    await two.stage.sleep(3000);
    return replica;
  }

  /** Waits until the log has these further lines and no others. */
  async expect(...lines: string[]): Promise<void> {
    await two.stage.cluster.until(lines.join(', '), () => this.log.length >= lines.length);
    await two.stage.sleep(1000);
    expect(this.log.splice(0)).toEqual(lines);
  }
}

describe.each<[Way, Way]>([
  ['platform', 'platform'],
  ['platform', 'session'],
  ['session', 'platform'],
])('@RunWhileActive with a %s at the active and a %s at the standby', (firstWay, secondWay) => {
  async function pair(options: corral.ActiveMethodOptions = {}, stopMs?: number) {
    const group = new Candidates();
    const a = await group.start(firstWay, 'a', options, stopMs);
    const b = await group.start(secondWay, 'b');
    await group.expect('a acts: first-start');
    return { group, a, b, close: async () => void [await b.close(), await a.close()] };
  }

  it('keeps the active through restarts of the platforms, and hands over at once when it shuts down', async () => {
    const { a, b, group } = await pair();
    await restartPlatforms();
    await two.stage.sleep(30_000);
    expect(await status()).toMatchObject({
      active: { id: 'a', address: 'a:80', token: group.terms[0]!.fence.token },
      candidates: [{ id: 'a' }, { id: 'b' }],
      readiness: { state: 'ready' },
    });
    await a.close();
    await two.stage.sleep(500);
    expect(group.log).toEqual(['a stopped', 'b acts: shutdown']);
    await b.close();
    await two.stage.sleep(0);
    expect(await status()).toMatchObject({ active: undefined, candidates: [] });
  });

  it('aborts and fences an active that is cut off before the next one acts, and rejects its late write', async () => {
    const { a, close, group } = await pair();
    const write = (term: number) =>
      two.stage.wait(two.stage.client.set(`/failover/${GROUP}`, '', { fence: group.terms[term]!.fence }));
    await write(0);
    two.stage.cluster.cutOff(a.host);
    await group.expect('a stopped', 'b fenced a', 'b acts: crash');
    await expect(write(0)).rejects.toMatchObject({ name: 'FencedError' });
    await write(1);
    two.stage.cluster.heal(a.host);
    await two.stage.sleep(20_000);
    expect([group.log, await status()]).toMatchObject([[], { active: { id: 'b' }, readiness: { state: 'ready' } }]);
    await close();
  });

  it('does not act while it cannot fence a frozen active', async () => {
    const { a, close, group } = await pair();
    group.canFence = false;
    a.host.freeze();
    await two.stage.sleep(40_000);
    expect([group.log, await status()]).toMatchObject([
      [],
      { active: undefined, candidates: [{ id: 'b', fencingError: 'failed to fence a: no power switch' }] },
    ]);
    group.canFence = true;
    await group.expect('b fenced a', 'b acts: crash');
    a.host.resume();
    await group.expect('a stopped');
    await close();
  });

  it('follows a switchover, its health check and the time until a fail-back', async () => {
    const { close, group } = await pair({ priority: 1, failBackAfterMs: 20_000 });
    group.unhealthy.add('a');
    await group.expect('a stopped', 'b fenced a', 'b acts: unhealthy');
    group.unhealthy.clear();
    await two.stage.sleep(8000);
    expect((await two.apis[0].send('POST', `${ROUTE}/switchover`, {})).body).toMatchObject({ from: 'b', to: 'a' });
    await group.expect('b stopped', 'a acts: switchover');
    await close();
  });

  it('fences an active whose method ignores a switchover', async () => {
    const { close, group } = await pair({ stopTimeoutMs: 1000 }, 5000);
    await two.apis[1].send('POST', `${ROUTE}/switchover`, {});
    await group.expect('b fenced a', 'b acts: switchover', 'a stopped');
    await close();
  });
});

describe('@RunWhileActive through a platform', () => {
  it('fails back after a time in which its lease has rewritten its znode', async () => {
    const group = new Candidates();
    const policy = { failBackAfterMs: 400_000, healthCheck: undefined };
    const replicas = [await group.start('session', 'a', policy)];
    replicas.push(await group.start('platform', 'b', { ...policy, priority: 1 }));
    await two.stage.sleep(390_000);
    await group.expect('a acts: first-start');
    await two.stage.sleep(10_000);
    expect(group.log).toEqual(['a stopped', 'b acts: fail-back']);
    for (const { close } of replicas) await close();
  });

  it('stops while no platform runs, and acts again afterwards', async () => {
    const group = new Candidates();
    const { close } = await group.start('platform', 'a');
    for (const platform of two.platforms) platform.crash();
    await two.stage.sleep(30_000);
    await group.expect('a acts: first-start', 'a stopped');
    await two.platforms[0].start();
    await group.expect('a acts: restart');
    await close();
  });

  it('waits while another process has its id, and lists itself again after its znode was deleted', async () => {
    const group = new Candidates();
    const [first, second] = [await group.start('platform', 'a'), await group.start('platform', 'a')];
    await group.expect('a acts: first-start');
    await first.close();
    await group.expect('a stopped', 'a acts: restart');
    await two.stage.wait(two.stage.client.delete(`/failover/${GROUP}/candidates/a`));
    await two.stage.sleep(20_000);
    expect([group.log, (await status()).candidates]).toMatchObject([[], [{ id: 'a' }]]);
    await second.close();
  });

  it('gives a candidate no address if its instance has no port', async () => {
    @Injectable()
    class Primary {
      @corral.RunWhileActive(GROUP, { id: 'a' })
      act() {}
    }
    const registerService = { name: 'shop-jobs', address: '127.0.0.1', drainGraceMs: 0 };
    const replica = await start('platform', { registerService }, { providers: [Primary] });
    await two.stage.sleep(3000);
    expect((await status()).candidates.map(({ address, id }) => [id, address])).toEqual([['a', undefined]]);
    await replica.close();
  });

  it('stores only well-formed data, for the holder of the grant, and nothing in a group of databases', async () => {
    const send = async (method: string, path: string, body: object) => two.apis[0].send(method, ROUTE + path, body);
    const join = (data: string) => send('POST', '/candidates', { id: 'a', ttlMs: 5000, data });
    const { leaseId } = (await join('{"priority":0}')).body;
    const answers = [
      await join('{"priority":0}'),
      await join('{"priority":0,"address":{}}'),
      await join('{"priority":0,"replication":{}}'),
      await send('PUT', `/leases/${leaseId}/record`, { data: '{"transitions":[]}' }),
      await send('PUT', `/leases/${leaseId}/record`, { data: '{"transitions":[null]}' }),
      await two.apis[0].send('PUT', `/v1/failover/shop-other/leases/${leaseId}/heartbeat`),
    ];
    const database = JSON.stringify({ priority: 0, replication: { role: 'starting' } });
    await two.stage.wait(two.stage.client.create(`/failover/${GROUP}/candidates/db`, database));
    answers.push(await send('POST', '/terms', { id: 'a', ttlMs: 5000 }));
    expect(answers.map((answer) => answer.status)).toEqual([409, 400, 400, 404, 400, 404, 403]);
  });
});
