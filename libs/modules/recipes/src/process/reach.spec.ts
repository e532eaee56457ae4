import { describe, expect, it } from '@jest/globals';
import { Reach, withConfigScope } from './reach.js';

let nowMs = 0;
const reachOn = (name: string, ...addresses: string[]): Reach =>
  new Reach({ nowMs: () => nowMs }, { name: () => name, addresses: () => addresses });

describe('an instance on loopback', () => {
  const local = {
    service: 'web',
    address: '127.0.0.1',
    host: 'web-1',
    hostAddresses: ['10.0.0.1', '172.17.0.1'],
    metadata: {},
  };

  it.each([
    ['its own machine', 'other-name', ['10.0.0.1'], false, true],
    ['a laptop whose address has changed', 'web-1', ['192.168.0.7'], true, true],
    ['another machine with the same bridge', 'web-2', ['10.0.0.2', '172.17.0.1'], true, false],
    ['another pod that reports the same node', 'web-1', ['10.0.0.2'], false, false],
  ])('is called from %s: %s %j', (_where, name, addresses, isCorralLocal, isCalled) => {
    const reach = Object.assign(reachOn(name, ...addresses), { isCorralLocal });
    const remote = { ...local, address: '10.0.0.1' };
    expect(reach.select([local, remote])).toEqual(isCalled ? [local, remote] : [remote]);
  });
});

describe('an instance of another namespace', () => {
  const [prod, staging] = ['prod', 'staging'].map((namespace) =>
    withConfigScope({ service: 'pricing', address: '10.0.0.1', metadata: {} }, { namespace, application: 'pricing' }),
  );
  function callerInProd(
    release: (application: string) => number,
  ): (...instances: NonNullable<typeof prod>[]) => Promise<unknown> {
    const reach = reachOn('web-1');
    reach.useConfig({
      namespace: 'prod',
      application: 'cart',
      statusOf: async ({ application }) => ({ release: release(application) }),
    });
    return async (...instances) => {
      reach.select(instances);
      await reach.settled();
      return reach.select(instances);
    };
  }

  it("gets no call while the caller's namespace has the application, even without instances", async () => {
    const select = callerInProd(() => 1);
    expect([await select(staging!), await select(staging!, prod!)]).toEqual([[], [prod]]);
  });

  it('serves another team, and takes over a service whose application has been removed', async () => {
    expect(await callerInProd(() => 0)(staging!)).toEqual([staging]);
    let release = 1;
    const select = callerInProd(() => release);
    expect(await select(staging!)).toEqual([]);
    [release, nowMs] = [0, nowMs + 5000];
    await select(staging!);
    expect(await select(staging!)).toEqual([staging]);
  });

  it('is not mistaken for an unrelated application of the same name, unless that has run the service', async () => {
    const [theirs, ours] = ['finance', 'prod'].map((namespace) =>
      withConfigScope({ ...prod!, service: 'payments' }, { namespace, application: 'api' }),
    );
    const select = callerInProd((application) => Number(application === 'api'));
    await select({ ...ours!, service: 'orders' });
    expect([await select(theirs!), await select(theirs!, ours!)]).toEqual([[theirs], [ours]]);
    nowMs += 5000;
    await select(theirs!);
    await Promise.resolve();
    expect(await select(theirs!)).toEqual([]);
  });

  it('gets no call from a caller that may not ask, once that has seen an instance of its own', async () => {
    const select = callerInProd(() => {
      throw new Error('forbidden');
    });
    expect([await select(staging!), await select(staging!, prod!), await select(staging!)]).toEqual([
      [staging],
      [prod],
      [],
    ]);
  });
});
