/** A shop on Kubernetes under load, through all that happens to a deployment. Each test continues with the cluster of the one before. */
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { needsKubernetes } from '../discovery/kubernetes/control-plane.js';
import type { Pod } from './cluster/pod.js';
import { Customers } from './shop/customers.js';
import { manual, Shop } from './shop/shop.js';

jest.setTimeout(400_000);

describeWith('a shop on Kubernetes, under load', [needsCorral, needsKubernetes], () => {
  let shop: Shop;
  let customers: Customers;
  /** The job fires every two seconds, and this is the number of the first firing that has not been judged. */
  let nextFiring: number;
  const currentFiring = () => Math.floor(Date.now() / 2000);
  const namesOf = (pods: readonly Pod[]) => pods.map(({ name }) => name);
  const platforms = () => shop.nodes.running('corral-platform');
  const atEachPlatform = (token: string, status: number) =>
    until(
      `each platform answers ${status}`,
      () => delay(500).then(() => Promise.all(platforms().map((pod) => shop.statusAt(pod, token)))),
      (statuses) => statuses.every((each) => each === status),
    );

  /** Returns what has gone wrong since the last call, by the customers' answers, the pods' output and the kubelet's log. */
  async function harm({ skippedMax = 0 } = {}) {
    const lastFiring = currentFiring();
    await until(
      'the last firing is over',
      async () => currentFiring(),
      (firing) => firing > lastFiring,
    );
    const failedCalls = await customers.takeFailures();
    const output = shop.nodes.pods.map((pod) => pod.output).join('');
    const firings = Array.from({ length: lastFiring + 1 - nextFiring }, (_, index) => nextFiring + index);
    nextFiring = lastFiring + 1;
    const runsOf = (firing: number) => output.split(`report of firing ${firing}\n`).length - 1;
    const isSkipped = (firing: number) => runsOf(firing) === 0 && output.includes(`ran into firing ${firing}\n`);
    const excused = firings.filter(isSkipped).slice(0, skippedMax);
    const wrongFirings = firings
      .filter((firing) => !excused.includes(firing))
      .map((firing) => ({ at: new Date(firing * 2000), runs: runsOf(firing) }))
      .filter(({ runs }) => runs !== 1);
    return { failedCalls, wrongFirings, incidents: shop.nodes.incidents.splice(0) };
  }
  const NONE = { failedCalls: [], wrongFirings: [], incidents: [] };

  async function release(change: string, gate: string) {
    const stages = [{ select: { percent: 1 }, soakMs: '15s', gate, gateTimeoutMs: '60s' }];
    shop.write('canary.yaml', JSON.stringify({ stages }));
    const command = shop.operator(`corral config set shop/pricing ${change} --rollout canary.yaml --wait`);
    return { code: (await command.ended()).code, output: command.output };
  }

  beforeAll(async () => {
    shop = new Shop();
    await shop.start();
    const storefront = `http://${shop.nodes.addressOf('storefront.shop')}:3000`;
    await until('the Service has its pods', async () => (await fetch(`${storefront}/ready`)).ok, Boolean);
    customers = new Customers(storefront);
    nextFiring = currentFiring() + 1;
  }, 900_000);

  afterAll(async () => {
    customers?.stop();
    await shop?.stop();
  });

  it('replaces every pod of the services in a rolling update', async () => {
    const services = ['pricing', 'billing', 'storefront'];
    const before = services.flatMap((name) => shop.nodes.running(name));
    for (const name of services)
      await shop.cluster.sh(`kubectl set image deployment/${name} -n shop ${name}=registry.example.net/${name}:1.1.0`);
    await shop.rolledOut('shop', ...services.map((name) => `deployment/${name}`));
    await Promise.all(before.map((pod) => pod.containers[0]!.ended()));
    expect(await harm()).toEqual(NONE);
    expect([before.length, customers.callCount > 100]).toEqual([8, true]);
  });

  it('scales out', async () => {
    await shop.cluster.sh('kubectl scale deployment/pricing -n shop --replicas 5');
    await shop.rolledOut('shop', 'deployment/pricing');
    expect(await harm()).toEqual(NONE);
    expect(shop.nodes.running('pricing').filter(({ isReady }) => isReady)).toHaveLength(5);
  });

  it('drains the node with the most kinds of pods', async () => {
    const podsOn = (name: string) =>
      shop.nodes.pods.filter(({ isTerminating, object }) => !isTerminating && object.spec.nodeName === name);
    const kindsOn = (name: string) => new Set(podsOn(name).map(({ object }) => object.metadata.labels!['app'])).size;
    const withPricing = shop.nodes.running('pricing').map(({ object }) => object.spec.nodeName!);
    const [name] = withPricing.sort((a, b) => kindsOn(b) - kindsOn(a));
    await shop.cluster.sh(manual('kubectl drain').replace('node-1', name!));
    await shop.rolledOut('default', 'statefulset/corral', 'deployment/corral-platform');
    await shop.rolledOut('shop', 'deployment/pricing', 'deployment/billing', 'deployment/storefront');
    // A member stops while five pods start on the same cores, so a run can begin a whole period late. Runs do not overlap.
    expect(await harm({ skippedMax: 1 })).toEqual(NONE);
    expect(namesOf(podsOn(name!))).toEqual([]);
  });

  // No token may expire in less than ten minutes, so the old ones end with the key that has signed them.
  it('rotates the tokens, and then rejects the old ones', async () => {
    const holders = shop.nodes.pods.filter(({ files, isTerminating }) => !isTerminating && files.token !== undefined);
    const service = holders.find(({ name }) => name.startsWith('pricing-'))!;
    const oldToken = service.files.token!;
    await atEachPlatform(oldToken, 200);
    await shop.cluster.rotateSigningKey();
    await Promise.all(holders.map(({ files }) => files.rotateToken()));
    await atEachPlatform(service.files.token!, 200);
    await shop.cluster.withdrawEarlierKeys();
    await atEachPlatform(oldToken, 401);
    expect(await harm()).toEqual(NONE);
  });

  it('restarts each platform', async () => {
    const before = namesOf(platforms());
    for (const name of before) {
      await shop.cluster.sh(`kubectl delete pod ${name}`);
      await shop.rolledOut('default', 'deployment/corral-platform');
    }
    expect(await harm()).toEqual(NONE);
    expect(namesOf(platforms()).map((name) => before.includes(name))).toEqual([false, false]);
  });

  it('survives the crash of a platform', async () => {
    const [platform] = platforms();
    await platform!.containers[0]!.process.kill();
    await until('it is ready again', async () => platform!.containers.length === 2 && platform!.isReady, Boolean);
    const { wrongFirings, ...others } = await harm();
    expect(others).toEqual({ failedCalls: [], incidents: [`${platform!.name} exited with SIGKILL`] });
    // A platform that dies while it grants the job's lock blocks the job for about 10 s, as the manual says.
    expect(wrongFirings.filter(({ runs }) => runs > 1)).toEqual([]);
    expect(wrongFirings.length).toBeLessThanOrEqual(6);
  });

  it('rolls back a value that the configuration class rejects, before any customer sees it', async () => {
    expect(await release('discount.percent=95 --force', 'applied')).toEqual({
      code: 1,
      output: expect.stringContaining('rolled back'),
    });
    expect(await harm()).toEqual(NONE);
  });

  it('stops a value that makes requests fail at its one canary', async () => {
    const outcome = await release('currency=EURO', 'requests');
    const { failedCalls, ...others } = await harm();
    expect(outcome).toEqual({ code: 1, output: expect.stringContaining('gate requests failed') });
    expect(namesOf(shop.nodes.pods.filter(({ output }) => output.includes('Invalid currency code')))).toHaveLength(1);
    // Only the route that uses the value may fail, and only until the rollback.
    expect([...new Set(failedCalls.map(({ url }) => url))]).toEqual(['http://pricing/price']);
    expect(others).toEqual({ wrongFirings: [], incidents: [] });
    await delay(3000);
    expect(await harm()).toEqual(NONE);
  });
});
