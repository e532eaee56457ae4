import { systemTimers } from '@corral/client';
import { type Logger, silentLogger } from '@corral/primitives';
import { collect, RegistryStage } from '@corral/registry/testing';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { instanceOf } from '../instance/instance.fake.js';
import { Registry } from '../registry.js';
import { InstanceCopies } from './instance-copies.js';

const web = { service: 'web', address: '127.0.0.1', port: 80 };

let directory: string;
let logged: string[];
const logger: Logger = (_level, message) => void logged.push(message);
const copiesIn = (folder = directory): InstanceCopies => new InstanceCopies(folder, { logger, timers: systemTimers });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-instances-'));
  logged = [];
});

afterEach(() => rmSync(directory, { recursive: true }));

describe('the files of a local copy', () => {
  it('hold the last state of each service, whatever its name', async () => {
    const names = ['web', 'WEB', 'w.b', 'w:b', 'ü'.repeat(255)];
    const copies = copiesIn();
    for (const name of names) for (const id of ['old', 'older', name]) copies.save(name, [instanceOf(id)]);
    await copies.close();
    for (const name of names) expect(await copiesIn().read(name)).toEqual([instanceOf(name)]);
    expect(new Set(readdirSync(directory).map((file) => file.toLowerCase())).size).toBe(names.length);
    expect(await copiesIn().read('other')).toBeUndefined();
  });

  it.each<[string, (text: string) => string]>([
    ['empty', () => ''],
    ['cut off', (text) => text.slice(0, -20)],
    ['changed', (text) => text.replace('10.0.0.1', '10.0.0.2')],
    ['of a newer format', (text) => text.replace(/"formatVersion":\d+/, '"formatVersion":99')],
  ])('are ignored when they are %s', async (_what, damage) => {
    const copies = copiesIn();
    copies.save('web', [instanceOf('a')]);
    await copies.close();
    const file = join(directory, readdirSync(directory)[0]!);
    writeFileSync(file, damage(readFileSync(file, 'utf8')));
    expect(await copiesIn().read('web')).toBeUndefined();
    expect(logged).toEqual(['failed to read local copy of the instances']);
  });

  it('of release 14f5a8b7 are read', async () => {
    const text =
      '{"service":"web","savedAt":"2026-12-27T12:46:50.286Z","sha256":"ad4d275712a4c38d7b2b4db1eefa65d1afcfe9c7b61e2bca8125c7320a4da2cf","instances":[{"service":"web","id":"db","address":"127.0.0.1","port":1,"metadata":{},"weight":1,"status":"UP","health":"unknown"}],"formatVersion":1}';
    writeFileSync(join(directory, 'web.060a74d022fb.json'), text);
    expect(await copiesIn().read('web')).toMatchObject([{ id: 'db', address: '127.0.0.1' }]);
  });

  it('cost one warning when they cannot be written', async () => {
    writeFileSync(join(directory, 'file'), '');
    const copies = copiesIn(join(directory, 'file', 'below'));
    copies.save('web', [instanceOf('a')]);
    await copies.close();
    expect(logged).toEqual(['failed to save local copy of the instances']);
  });
});

describe('a registry with a local copy', () => {
  /** A first run sees the instances a and b. The second starts without a connection. */
  async function restartDuringOutage() {
    const stage = new RegistryStage();
    const provider = (await stage.actor({}, 40_000)).registry;
    const a = await stage.result(provider.register({ ...web, id: 'a' }));
    const first = (await stage.actor({ localCopy: { directory } })).registry;
    await stage.result(first.pool('web').ready());
    await stage.result(provider.register({ ...web, id: 'b', tags: ['new'] }));
    await first.close();
    const client = stage.ensemble.client();
    stage.ensemble.cut(client);
    const { timers } = stage.ensemble;
    const registry = new Registry(client.start(), { timers, logger: silentLogger, localCopy: { directory } });
    return { stage, provider, a, client, registry };
  }

  it('starts from it during an outage, and then reports what has changed meanwhile', async () => {
    const { stage, provider, a, client, registry } = await restartDuringOutage();
    const pool = registry.pool('web', { filter: { tags: ['new'] } });
    const updates = collect(registry.watch('web'));
    await stage.ensemble.pass(3000);
    await pool.ready();
    expect([pool.pick().instance.id, pool.isStale]).toEqual(['b', true]);

    await stage.result(a.leave());
    await stage.result(provider.register({ ...web, id: 'c' }));
    stage.ensemble.heal(client);
    await stage.ensemble.pass(15_000);
    expect(updates).toMatchObject([
      { kind: 'full', stale: true, instances: [{ id: 'a' }, { id: 'b' }] },
      { kind: 'delta', stale: false, added: [{ id: 'c' }], updated: [], removed: ['a'] },
    ]);
    expect(pool.isStale).toBe(false);
    await registry.close();
    expect((await copiesIn().read('web'))?.map(({ id }) => id).sort()).toEqual(['b', 'c']);
  });

  it('keeps it when the client is closed before it has ever connected', async () => {
    const { stage, client, registry } = await restartDuringOutage();
    const pool = registry.pool('web');
    await stage.ensemble.pass(3000);
    await pool.ready();
    await stage.result(client.close());
    expect(pool.instances).toHaveLength(2);
    await registry.close();
    expect(await copiesIn().read('web')).toHaveLength(2);
  });

  it.each(['/tmp/instances', {}, { directory: '' }])('rejects the option %j', async (localCopy) => {
    await expect(new RegistryStage().actor({ localCopy: localCopy as never })).rejects.toThrow('must name a directory');
  });
});
