import { SCOPE } from '@corral/live-config/testing';
import { silentLogger } from '@corral/primitives';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { client, stage } from '../store-stage.fake.js';
import { CALLER } from '../store/policy/identity.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import { ForbiddenError } from '../values/errors.js';
import type { ConfigStore } from '../store/config-store.js';
import { Scheduler } from './scheduler.js';

const MINUTE = 60_000;
const keys = new KeyRing([{ id: 'one', key: Buffer.alloc(32, 7) }]);
const rightsOf = (name: string) => ({
  name,
  mayRead: () => true,
  mayReadSecrets: () => true,
  sectionsIn: () => undefined,
});

let store: ConfigStore;
let revoked: string[];
let isClockConfirmed: boolean;

async function startScheduler(ring = keys) {
  const own = await stage.client();
  const scheduler = new Scheduler(stage.store(own, { keys: ring }), {
    rightsOf: (caller) =>
      revoked.includes(caller!.name)
        ? Promise.reject(new ForbiddenError('it was revoked'))
        : Promise.resolve(rightsOf(caller!.name)),
    isClockConfirmed: () => Promise.resolve(isClockConfirmed),
    logger: silentLogger,
  });
  scheduler.start();
  return { scheduler, own };
}

const as = (name: string) => ({ [CALLER]: name, signal: undefined });
const request = (values: Record<string, string>, more = {}) => ({
  scope: SCOPE,
  changes: [],
  edits: Object.entries(values).map(([name, text]) => ({ name, text })),
  ...as('ada'),
  ...more,
});
const set = (values: Record<string, string>, more = {}) => stage.run(store.publish(request(values, more)));
const later = (afterMs: number, values: Record<string, string>, more = {}) =>
  stage.run(store.schedule.add(request(values, more), stage.clock.wallClockMs() + afterMs));
const values = async () => (await stage.run(store.effective(SCOPE, { decrypt: true }))).values;
const step = (flag: object, more = {}) => ({ edits: [{ name: 'flags.search', flag }], ...more });
const tenant = (value: string) => ({ attribute: 'tenant', operator: 'is', value });
const summary = async () => (await stage.run(store.keys.list(SCOPE))).flags![0]!.summary;
const list = () => stage.run(store.schedule.list(SCOPE));
const problems = async () => (await stage.run(store.schedule.problems())).map(({ outcome }) => outcome?.reason);

beforeEach(async () => {
  revoked = [];
  isClockConfirmed = true;
  store = stage.store(client, { keys }).limitedTo(rightsOf('ada'));
  await set({ sale: 'false', level: 'info', pool: '5' });
});

describe('a change for later', () => {
  it('is released at its time, on top of other changes, and can set a key back to its present value', async () => {
    await startScheduler();
    await later(MINUTE, { sale: 'true' });
    await later(2 * MINUTE, { sale: 'false' });
    await set({ pool: '6' });
    await stage.pass(MINUTE - 2000);
    expect(await values()).toMatchObject({ sale: false });
    await stage.pass(4000);
    expect(await values()).toEqual({ sale: true, level: 'info', pool: 6 });
    await stage.pass(MINUTE);
    expect(await values()).toEqual({ sale: false, level: 'info', pool: 6 });
    expect(await list()).toMatchObject([{ outcome: { release: 4 } }, { outcome: { release: 3 } }]);
  });

  it('is released once when its scheduler stalls before the write, and another one takes over', async () => {
    const { own } = await startScheduler();
    await stage.pass(1000);
    await startScheduler();
    await later(5000, { sale: 'true' });
    let stalled: Parameters<typeof own.multi>[0] | undefined;
    own.multi = (writes) => new Promise(() => (stalled = writes));
    await stage.pass(7000);
    expect(await values()).toMatchObject({ sale: false });
    await stage.run(own.close());
    await stage.pass(5000);
    expect(await values()).toMatchObject({ sale: true });
    await set({ sale: 'false' });
    await expect(stage.run(client.multi(stalled!))).rejects.toThrow();
    await stage.pass(MINUTE);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 3 });
  });

  it('fails ahead of its time if somebody changes its key, and that release says so', async () => {
    const { scheduler } = await startScheduler();
    const { id } = await later(5 * MINUTE, { level: 'debug' });
    expect((await set({ level: 'warn' })).warnings).toEqual([expect.stringContaining(`the change ${id}`)]);
    await stage.pass(MINUTE);
    expect(await problems()).toEqual(['release 2 by spec has changed level meanwhile']);
    expect(scheduler.failedCount).toBe(1);
    await stage.run(store.schedule.cancel(SCOPE, id));
    await stage.pass(5 * MINUTE);
    expect(await problems()).toEqual([]);
    expect(await values()).toMatchObject({ level: 'warn' });
  });

  it('is not released long after its time, whereas a revert is', async () => {
    await later(MINUTE, { sale: 'true' });
    await set({ level: 'debug' }, { forMs: MINUTE });
    await stage.pass(17 * MINUTE);
    expect(await problems()).toEqual([undefined, undefined]);
    await startScheduler();
    await stage.pass(3000);
    expect(await values()).toMatchObject({ sale: false, level: 'info' });
    expect(await problems()).toEqual([expect.stringContaining('no platform was running')]);
  });

  it('waits while the clock is in doubt, and for a rollout, and keeps its order', async () => {
    await startScheduler();
    isClockConfirmed = false;
    await later(1000, { sale: 'true' });
    await later(2000, { sale: 'false', level: 'warn' });
    await stage.pass(10_000);
    stage.subscribe(await stage.client(), { instanceId: 'a' });
    await stage.pass(1000);
    await set({ pool: '6' }, { rollout: { stages: [{ select: { percent: 100 }, soakMs: 1 }] }, force: true });
    isClockConfirmed = true;
    await stage.pass(10_000);
    expect(await values()).toMatchObject({ sale: false, level: 'info' });
    await stage.run(store.abort(SCOPE, 'no'));
    await stage.pass(10_000);
    expect(await values()).toEqual({ sale: false, level: 'warn', pool: 5 });
  });

  it.each([
    ['its author is revoked', () => Promise.resolve(revoked.push('ada')), 'it was revoked'],
    ['approval is required', () => store.setPolicy('shop', { requireApproval: true }), 'now requires approval'],
    ['a schema forbids it', () => store.setSchema(SCOPE, '*', { properties: { pool: { maximum: 9 } } }), '<= 9'],
  ])('fails if by then %s', async (_name, change: () => Promise<unknown>, reason) => {
    await startScheduler();
    await later(5000, { pool: '10' });
    await stage.run(change());
    await stage.pass(8000);
    expect(await problems()).toEqual([expect.stringContaining(reason)]);
    expect(await values()).toMatchObject({ pool: 5 });
  });

  it('fails with its rollout, and so does the next step of the same key', async () => {
    await startScheduler();
    stage.subscribe(await stage.client(), { instanceId: 'a' });
    await stage.pass(1000);
    const staged = { rollout: { stages: [{ select: { percent: 100 }, soakMs: 1 }] }, force: true };
    const { id } = await later(2000, { pool: '10' }, staged);
    await later(8000, { pool: '50' });
    await later(9000, { sale: 'true' });
    await stage.pass(15_000);
    expect(await problems()).toEqual([]);
    await stage.run(store.abort(SCOPE, 'it crashes'));
    await stage.pass(15_000);
    expect(await values()).toMatchObject({ pool: 5, sale: true });
    expect((await problems()).sort()).toEqual([
      'release 2 was withdrawn (aborted: it crashes)',
      `the earlier change ${id} of the same key has failed its rollout`,
    ]);
    expect(await stage.run(store.parts.timed.entries(undefined))).toHaveLength(2);
  });

  it('outlasts the key with which it was stored', async () => {
    await later(2 * MINUTE, { sale: 'true' });
    const fresh = { id: 'two', key: Buffer.alloc(32, 8) };
    const { scheduler } = await startScheduler(new KeyRing([fresh, keys.primary]));
    await stage.pass(MINUTE);
    await stage.run(scheduler.stop());
    await startScheduler(new KeyRing([fresh]));
    await stage.pass(MINUTE + 5000);
    expect(await values()).toMatchObject({ sale: true });
  });

  it('fails if its file is published again', async () => {
    await startScheduler();
    const file = (content: string) => ({ changes: [{ name: 'extra', format: 'yaml', content }], file: 'extra.yaml' });
    await set({}, file('a: 1\nb: 1\n'));
    await later(5000, {}, file('a: 2\nb: 1\n'));
    await set({}, file('a: 1\nb: 2\n'));
    await stage.pass(8000);
    expect(await values()).toMatchObject({ a: 1, b: 2 });
    expect(await problems()).toEqual([expect.stringContaining('the file')]);
  });

  it('conflicts with a change of a flag only in the setting that its step names', async () => {
    await startScheduler();
    await set({}, step({ isNew: true, isOn: true, add: [tenant('acme')] }));
    await later(5000, {}, step({ share: 10 }));
    await later(6000, {}, step({ isOn: true }));
    expect((await set({}, step({ add: [tenant('beta')] }))).warnings).toBeUndefined();
    expect((await set({}, step({ isOn: false }))).warnings).toHaveLength(1);
    await later(MINUTE, {}, step({ share: 50 }));
    await stage.pass(10_000);
    expect((await stage.run(store.keys.list(SCOPE))).flags![0]!.summary).toMatch(/^off.*acme.*beta.*10 %/u);
    await set({}, step({ share: 1 }));
    await stage.pass(MINUTE);
    expect(await problems()).toEqual([expect.stringContaining('(switch)'), expect.stringContaining('(share)')]);
  });

  it('stores and shows no secret', async () => {
    await startScheduler();
    const change = await later(5000, { 'db.password': 'hunter-two' });
    const path = `/corral/config/_approvals/shop/${change.id}`;
    const stored = await stage.run(Promise.all([client.get(path), client.get(`${path}/request`)]));
    expect(JSON.stringify([change, stored.map(({ data }) => data.toString())])).not.toContain('hunter-two');
    await stage.pass(8000);
    expect(await values()).toMatchObject({ db: { password: 'hunter-two' } });
  });

  it('is refused at once if it is invalid or in the past, and is not released after a cancellation', async () => {
    await startScheduler();
    await expect(later(5000, { pool: 'many' })).rejects.toThrow('pool');
    await expect(later(-5 * MINUTE, { pool: '6' })).rejects.toThrow('has passed');
    const { id } = await later(5000, { pool: '6' });
    await stage.run(store.schedule.cancel(SCOPE, id));
    await stage.pass(8000);
    expect(await list()).toMatchObject([{ id, status: 'cancelled' }]);
    expect(await values()).toMatchObject({ pool: 5 });
  });
});

it('reports a temporary secret that stays because its encryption key has been removed', async () => {
  await set({ password: 'lasting' });
  await set({ password: 'passing' }, { forMs: MINUTE });
  const fresh = { id: 'two', key: Buffer.alloc(32, 8) };
  store = stage.store(client, { keys: new KeyRing([fresh, keys.primary]) });
  await stage.run(store.reencrypt(SCOPE));
  await startScheduler(new KeyRing([fresh]));
  await stage.pass(MINUTE + 5000);
  expect(await problems()).toEqual([expect.stringContaining('needs the encryption key one')]);
});

describe('a temporary change', () => {
  beforeEach(async () => void (await startScheduler()));

  it('ends after its time, keeps the other changes, and counts from a scheduled beginning', async () => {
    await set({ level: 'debug', extra: '1' }, { forMs: MINUTE });
    await later(10_000, { sale: 'true' }, { forMs: 2 * MINUTE });
    await set({ pool: '6' });
    await stage.pass(MINUTE + 3000);
    expect(await values()).toEqual({ sale: true, level: 'info', pool: 6 });
    revoked.push('ada');
    await stage.pass(MINUTE + 10_000);
    expect(await values()).toEqual({ sale: false, level: 'info', pool: 6 });
  });

  it('leaves the keys that somebody has changed, and reports a revert that only some of them prevent', async () => {
    await set({ level: 'debug' }, { forMs: 10_000 });
    await set({ sale: 'true', pool: '6' }, { forMs: 10_000 });
    await set({ level: 'warn', pool: '7' });
    await stage.pass(15_000);
    expect(await values()).toEqual({ sale: true, level: 'warn', pool: 7 });
    expect(await problems()).toEqual([expect.stringContaining('has changed pool')]);
  });

  it.each(['debug', 'trace'])(
    'is prolonged by another with the value %s, and ends with the first value',
    async (level) => {
      await set({ level: 'debug' }, { forMs: 20_000 });
      await stage.pass(10_000);
      await set({ level }, { forMs: 20_000 });
      await stage.pass(15_000);
      expect(await values()).toMatchObject({ level });
      await stage.pass(8000);
      expect(await values()).toMatchObject({ level: 'info' });
      expect(await problems()).toEqual([]);
    },
  );

  it.each([true, false])('switches a flag back to %s, and keeps the share that it has got meanwhile', async (isOn) => {
    await set({}, step({ isNew: true, isOn, share: 10 }));
    await later(5000, {}, step({ share: 50 }));
    await set({}, step({ isOn: !isOn }, { forMs: MINUTE }));
    await stage.pass(40_000);
    await set({}, step({ isOn: !isOn }, { forMs: MINUTE }));
    await stage.pass(40_000);
    expect(await summary()).toMatch(isOn ? /^off.*50 %/u : /^on.*50 %/u);
    await stage.pass(30_000);
    expect(await summary()).toMatch(isOn ? /^on.*50 %/u : /^off.*50 %/u);
    expect(await problems()).toEqual([]);
  });

  it('ends a share and each rule of a flag at its own time, and keeps the switch that it has got meanwhile', async () => {
    await set({}, step({ isNew: true, isOn: true, share: 10 }));
    await set({}, step({ share: 50 }, { forMs: 10_000 }));
    await set({}, step({ isOn: true, add: [tenant('acme')] }, { forMs: 40_000 }));
    await set({}, step({ isOn: true, add: [tenant('beta')] }, { forMs: 20_000 }));
    await set({}, step({ isOn: false }));
    await stage.pass(25_000);
    expect(await summary()).toBe('off (when on: tenant acme, and 10 % of the others)');
    await stage.pass(20_000);
    expect([await summary(), await problems()]).toEqual(['off (when on: 10 % of the users)', []]);
  });

  it('switches an inherited flag back although it has got a rule meanwhile', async () => {
    await set({ 'flags.search': 'true' }, { scope: 'shop' });
    await set({}, step({ isOn: false }, { forMs: 10_000 }));
    await set({}, step({ add: [tenant('acme')] }));
    await stage.pass(15_000);
    expect(await summary()).toBe('on for tenant acme');
  });

  it('stays if an edit, a step or a commit asks for its value without an end, but not for a commit of another key', async () => {
    const file = (content: string) => ({ changes: [{ name: 'main', format: 'yaml', content }], file: 'main.yaml' });
    await set({}, file('pool: 5\nsale: false\n'));
    await set({}, step({ isNew: true, isOn: true }));
    for (const change of [{ level: 'debug' }, { pool: '50' }, { sale: 'true' }] as Record<string, string>[])
      await set(change, { forMs: 10_000 });
    await set({}, step({ isOn: false }, { forMs: 10_000 }));
    expect((await set({ level: 'debug' })).warnings).toEqual([expect.stringContaining('is no longer reverted')]);
    await set({}, step({ isOn: false }));
    await set({}, file('pool: 50\nsale: false\n'));
    await stage.pass(15_000);
    expect(await values()).toEqual({ level: 'debug', pool: 50, sale: false, flags: { search: false } });
    expect(await problems()).toEqual([]);
  });

  it('cannot be kept by an editor of another section', async () => {
    await set({ level: 'debug' }, { forMs: 10_000 });
    const editor = stage.store(client, { keys }).limitedTo({ ...rightsOf('bob'), sectionsIn: () => ['flags'] });
    await stage.run(editor.publish(request({ level: 'debug' }, as('bob'))));
    await stage.pass(15_000);
    expect(await values()).toMatchObject({ level: 'info' });
  });

  it('is refused if nothing would end, or if it would move the end of other keys', async () => {
    await expect(set({ level: 'info' }, { forMs: MINUTE })).rejects.toThrow('has these values already');
    await set({ level: 'debug', pool: '6' }, { forMs: MINUTE });
    await expect(set({ level: 'trace' }, { forMs: MINUTE })).rejects.toThrow('also has pool');
  });

  it('stays once a proposal that asks for its value is approved, which tells its approver so', async () => {
    await set({ level: 'debug' }, { forMs: 20_000 });
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
    await expect(set({ level: 'debug', pool: '6' })).rejects.toThrow('awaits approval');
    const { id, warnings } = (await stage.run(store.approvals.list('shop')))[0]!;
    expect(warnings).toEqual([expect.stringContaining('is no longer reverted')]);
    expect(await list()).toMatchObject([{ status: 'scheduled' }]);
    await stage.run(store.approvals.approve('shop', id, as('bob')));
    await stage.pass(30_000);
    expect([await values(), await problems()]).toMatchObject([{ level: 'debug', pool: 6 }, []]);
  });

  it('needs one approval for its beginning and its end, and its author cannot make it permanent', async () => {
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
    await expect(set({ level: 'debug' }, { forMs: 20_000 })).rejects.toThrow('awaits approval');
    await stage.pass(MINUTE);
    const { id } = (await stage.run(store.approvals.list('shop')))[0]!;
    expect(await stage.run(store.approvals.get('shop', id))).toMatchObject({
      forMs: 20_000,
      documents: [{ values: [{ after: 'debug' }] }],
    });
    await expect(stage.run(store.approvals.approve('shop', id, as('ada')))).rejects.toThrow('another identity');
    await stage.run(store.approvals.approve('shop', id, as('bob')));
    await stage.pass(3000);
    expect(await stage.run(store.release(SCOPE, 2))).toMatchObject({ approvedBy: 'token:bob', scheduled: id });
    const [end] = await list();
    await expect(stage.run(store.schedule.cancel(SCOPE, end!.id, as('ada')))).rejects.toThrow('another identity');
    expect((await set({ level: 'debug' })).warnings).toEqual([expect.stringContaining('the present value ends at')]);
    await stage.pass(20_000);
    expect(await values()).toMatchObject({ level: 'info' });
    expect(await stage.run(store.approvals.list('shop'))).toHaveLength(1);
  });
});
