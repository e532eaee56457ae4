/** A server drops the watch events of a client that may not read the znode. */
import { Perms } from '@corral/model';
import { type Actor, collect, RegistryStage } from '@corral/registry/testing';
import { beforeEach, expect, it } from '@jest/globals';
import type { ServiceUpdate } from './service-update.js';

let stage: RegistryStage;
let owner: Actor;
let caller: Actor;
let updates: ServiceUpdate[];
let warnings: string[];

const aclOf = (scheme: string, id: string) => [{ scheme, id, perms: Perms.all }];
const OPEN = aclOf('world', 'anyone');
const CLOSED = aclOf('auth', '');
const pathOf = (id = '') => [owner.registry.layout.service('web'), id].filter(Boolean).join('/');
const setAcl = (acl: typeof OPEN, ...ids: string[]) =>
  stage.result(Promise.all(['', ...ids].map((id) => owner.client.setAcl(pathOf(id), acl))));
const register = (id: string) =>
  stage.result(owner.registry.register({ service: 'web', id, address: '127.0.0.1', port: 80 }));

function seen() {
  const ids = new Set<string>();
  for (const update of updates) {
    if (update.kind === 'full') ids.clear();
    else for (const id of update.removed) ids.delete(id);
    for (const { id } of update.kind === 'full' ? update.instances : update.added) ids.add(id);
  }
  return { ids: [...ids].sort(), stale: updates.at(-1)?.stale };
}

beforeEach(async () => {
  stage = new RegistryStage();
  owner = await stage.actor();
  await stage.result(owner.client.addAuth('digest', 'web:secret'));
  await register('a');
  const leaving = await register('b');
  warnings = [];
  caller = await stage.actor({
    logger: (level, message) => void (level === 'warn' && warnings.push(message)),
  });
  updates = collect(caller.registry.watch('web'));
  await stage.ensemble.settle();
  await setAcl(CLOSED, 'a', 'b');
  await stage.result(leaving.leave());
});

it('marks the list as stale without access, warns once, and catches up when access returns', async () => {
  await stage.ensemble.pass(61_000);
  expect(seen()).toEqual({ ids: ['a', 'b'], stale: true });
  await stage.ensemble.pass(120_000);
  expect(warnings).toEqual([expect.stringContaining('ACL')]);
  await setAcl(OPEN, 'a');
  await stage.ensemble.pass(61_000);
  expect(seen()).toEqual({ ids: ['a'], stale: false });
});

it('does not report an empty service after a reconnection without access', async () => {
  stage.ensemble.drop(caller.client);
  await stage.ensemble.pass(5000);
  expect(seen()).toEqual({ ids: ['a', 'b'], stale: true });
});

it('gets a change that it missed during a short loss of access, and then stays quiet', async () => {
  await setAcl(OPEN, 'a');
  await stage.ensemble.pass(61_000);
  expect(seen()).toEqual({ ids: ['a'], stale: false });
  const count = updates.length;
  await stage.ensemble.pass(180_000);
  expect(updates).toHaveLength(count);
});

it('is stale if it starts without access, and has the whole list once it hears of an instance', async () => {
  updates = collect((await stage.actor()).registry.watch('web'));
  await stage.ensemble.settle();
  expect(seen()).toEqual({ ids: [], stale: true });
  await setAcl(OPEN, 'a');
  await register('c');
  await stage.ensemble.pass(1000);
  expect(seen()).toEqual({ ids: ['a', 'c'], stale: false });
});

it('notices a service that was created without access for it', async () => {
  updates = collect(caller.registry.watch('later'));
  await stage.ensemble.settle();
  await stage.result(owner.client.create(owner.registry.layout.service('later'), null, { acl: CLOSED }));
  await stage.ensemble.pass(61_000);
  expect(seen()).toEqual({ ids: [], stale: true });
});
