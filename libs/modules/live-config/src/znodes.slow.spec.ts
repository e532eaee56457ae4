/** Every znode that this package keeps is listed in its README, and may be damaged: subscribers keep what they have, and releases go on. */
import type { Client } from '@corral/client';
import { DAMAGES, damageZnode, listedZnodes, znodesFrom } from '@corral/client/testing';
import { SpringMirror } from '@corral/importers';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import type { SessionlessSubscribers } from '@corral/serving';
import { testHost } from '@corral/serving/testing';
import { silentLogger } from '@corral/primitives';
import { offLoopWork } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { RolloutController } from './controller/controller.js';
import { Scheduler } from './controller/scheduler.js';
import { scopePaths } from './records/paths.js';
import type { ConfigStore } from './store/config-store.js';
import { CALLER } from './store/policy/identity.js';
import type { ConfigSubscription } from './subscription/config-subscription.js';
import type { ConfigSnapshot } from './subscription/types.js';
import { limits } from './values/limits.js';
import { storeFlagCounts } from './znodes/flag-use-store.js';

const LISTED = listedZnodes(readFileSync(new URL('../README.md', import.meta.url), 'utf8'), 'Configuration znodes');
/** This value is random, so it needs two znodes even after compression. */
const BIG = randomBytes(limits.znodeBytesMax + 1).toString('base64');
const yaml = (content: string) => [{ name: 'main', format: 'yaml', content }] as const;
const TILL = { namespace: 'shop', application: 'till' };

let stage: ConfigStage;
let client: Client;
let store: ConfigStore;
let subscription: ConfigSubscription;
let silent: ConfigSubscription;
let namesakes: ConfigSubscription[];
let controller: RolloutController;
let scheduler: Scheduler;
let mirror: SpringMirror;
let host: SessionlessSubscribers;

const everything = async (): Promise<string[]> =>
  (await Promise.all(['/corral', '/config'].map((root) => stage.run(znodesFrom(client, root))))).flat().sort();

/** Prepares an ensemble that holds a znode of every kind. */
beforeEach(async () => {
  // The ensemble has one member, because minutes pass in each of many cases, and three members would take ten times as long.
  stage = new ConfigStage({ memberCount: 1 });
  client = await stage.client();
  store = stage.store(client);
  await stage.run(store.publish({ scope: { namespace: 'shop' }, changes: yaml('base: 1\n') }));
  const big = { name: 'big', format: 'text', content: BIG } as const;
  await stage.run(store.publish({ scope: SCOPE, changes: [...yaml('a: {b: 1}\n'), big] }));
  await stage.run(store.setSchema(SCOPE, 'main', { type: 'object' }));
  await stage.run(store.publish({ scope: TILL, changes: yaml('t: 1\n') }));
  const rollout = { stages: [{ select: { percent: 1 }, soakMs: 0, promote: 'manual' }] } as const;
  await stage.run(store.publish({ scope: TILL, changes: yaml('t: 2\n'), rollout }));
  const gone = { namespace: 'shop', application: 'gone' };
  await stage.run(store.publish({ scope: gone, changes: yaml('g: 1\n') }));
  await stage.run(store.remove(gone));
  await stage.run(store.setPolicy('bank', { requireApproval: true, emergencyRequiresAdmin: true, watchMs: 60_000 }));
  const proposal = { scope: 'bank/safe', changes: yaml('s: 1\n'), [CALLER]: 'ada' };
  await expect(stage.run(store.publish(proposal))).rejects.toThrow('awaits approval');
  const nowMs = stage.clock.wallClockMs();
  const rights = { name: 'ada', mayRead: () => true, mayReadSecrets: () => true, sectionsIn: () => undefined };
  const planned = { scope: 'bank/safe', changes: yaml('s: 2\n'), [CALLER]: 'ada' };
  await stage.run(store.limitedTo(rights).schedule.add(planned, nowMs + 3_600_000));
  const counts = [{ name: 'search', revision: 'true', variants: { on: 1 } }];
  await stage.run(storeFlagCounts(client, scopePaths('/corral/config', SCOPE), counts, { nowMs }));
  subscription = stage.subscribe(client, { instanceId: 'one' });
  namesakes = [];
  for (const each of [await stage.client(), await stage.client()]) {
    namesakes.push(stage.subscribe(each, { instanceId: 'twin' }, { namespace: 'shop', application: 'kiosk' }));
    await stage.pass(500);
  }
  const { clock } = stage;
  controller = new RolloutController(client, store, { clock });
  scheduler = new Scheduler(store, {
    rightsOf: () => Promise.resolve(rights),
    isClockConfirmed: () => Promise.resolve(true),
    logger: silentLogger,
  });
  mirror = new SpringMirror(client, store, { namespace: 'shop', clock });
  host = testHost(client, { clock });
  await stage.run(host.host({ namespace: 'shop', application: 'kiosk' }, { instanceId: 'hosted', labels: {} }));
  controller.start();
  scheduler.start();
  mirror.start();
  // The first rounds of the controller look at everything; later ones only at what has changed.
  await stage.pass(15_000);
  // A subscriber that never answers keeps the question of a preflight in place.
  const isCandidate = ({ get }: ConfigSnapshot): boolean => get('t') === 3;
  const validators = [
    (snapshot: ConfigSnapshot) => (isCandidate(snapshot) ? new Promise<void>(() => undefined) : undefined),
  ];
  silent = stage.subscribe(client, { instanceId: 'silent', validators }, TILL);
  await stage.pass(500);
  store.preflight({ scope: TILL, changes: yaml('t: 3\n') }).catch(() => undefined);
  await stage.pass(500);
});

afterEach(async () => {
  host.close();
  const closed = [subscription, silent, ...namesakes].map((each) => each.close());
  await stage.runFor(100, Promise.all([controller.stop(), scheduler.stop(), mirror.stop(), ...closed]));
});

it('every znode is listed, and every one listed is kept', async () => {
  const paths = (await everything()).filter((path) => path !== '/corral');
  expect(paths.filter((path) => !LISTED.some(({ includes }) => includes(path)))).toEqual([]);
  expect(LISTED.filter(({ includes }) => !paths.some(includes)).map(({ path }) => path)).toEqual([]);
});

/** These znodes hold nothing themselves, and exist only as parents of others. */
const HOMES = ['/corral/config', '/corral/config/<namespace>', '/corral/config/<namespace>/<scope>'];
/** These znodes hold decisions of people or counts of the past, so they cannot be rebuilt from anything else. */
const NOT_REBUILT = /_policies|_approvals|_schedule\b|flag-use/;

describe.each(LISTED.map(({ path, includes }) => [path, includes] as const))('%s', (listed, includes) => {
  it.each(DAMAGES)('may be %s', async (damage) => {
    const before = await everything();
    const isWhole = damage === 'deleted with its subtree';
    const seen: unknown[] = [];
    subscription.onChange(({ values }) => void seen.push(values));
    // The test prefers a znode of the application that has subscribers.
    const paths = before.filter(includes);
    const path = paths.find((each) => each.includes('cart')) ?? paths[0]!;
    await stage.run(damageZnode(client, path, damage));
    await stage.pass(2000);
    expect([subscription.current.values, seen]).toEqual([{ base: 1, a: { b: 1 } }, []]);

    if (!(isWhole && HOMES.includes(listed)) && !NOT_REBUILT.test(listed)) {
      // A platform rebuilds what it can within some minutes, before anything is released.
      for (let second = 0; second < 180; second += 1) {
        await stage.pass(1000);
        // Another thread compresses a large content, and virtual time would outrun it on a busy machine.
        await Promise.allSettled(offLoopWork);
      }
      expect(
        before.filter((each) => !isOldRecord(each) && !isTransient(each)).filter(notIn(await everything())),
      ).toEqual([]);
      expect(subscription.damage).toBeUndefined();
    }

    const changes = yaml('a: {b: 2}\n');
    // A release waits up to 5 s for the answers of the subscribers.
    expect((await stage.runFor(6000, store.publish({ scope: SCOPE, changes }))).release.release).toBeGreaterThan(0);
    // The only replica of the till never answers a preflight, which refuses any other release of the defaults.
    const defaults = { scope: { namespace: 'shop' }, changes: yaml('base: 2\n'), emergency: 'the till hangs' };
    await stage.runFor(6000, store.publish(defaults));
    await stage.pass(2000);
    expect(subscription.current.values).toEqual({ base: 2, a: { b: 2 } });
    expect([subscription.damage, subscription.isStale]).toEqual([undefined, false]);
  });
});

const notIn = (paths: readonly string[]) => (path: string) => !paths.includes(path);
/** These znodes disappear by themselves, as the question of a preflight does when its time is over. */
const isTransient = (path: string): boolean => path.endsWith('/preflight') || path.includes('-latch-');
/** History is not rebuilt. It consists of the endings and of the releases that subscribers do not see. */
const isOldRecord = (path: string): boolean =>
  /cart\/releases\/0*1$|gone\/(releases|contents)\/|\/endings\//.test(path);
