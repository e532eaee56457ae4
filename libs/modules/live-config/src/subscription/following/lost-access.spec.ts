/** A server drops the watch event of a client that may not read the znode, and the watch with it. */
import type { Client } from '@corral/client';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { Perms } from '@corral/model';
import { beforeEach, expect, it } from '@jest/globals';
import { ScopeReader } from '../../znodes/scope-reader.js';

let stage: ConfigStage;
let writer: Client;
let subscription: ReturnType<ConfigStage['subscribe']>;
let warnings: string[];

const publish = (port: number) => stage.publish(stage.store(writer), `port: ${port}\n`);
const allow = (scheme: string, id: string) => {
  const { current } = new ScopeReader(writer).paths(SCOPE);
  return stage.run(writer.setAcl(current, [{ scheme, id, perms: Perms.all }]));
};
const seen = () => [subscription.get('port'), subscription.isStale, subscription.lastFailure];

beforeEach(async () => {
  stage = new ConfigStage({ memberCount: 3 });
  writer = await stage.client();
  await stage.run(writer.addAuth('digest', 'operator:secret'));
  await publish(1);
  warnings = [];
  subscription = stage.subscribe(await stage.client(), {
    logger: (level, message) => void (level === 'warn' && warnings.push(message)),
  });
  await stage.run(subscription.ready());
  await allow('auth', '');
});

it('keeps its values without access, says once that they are stale, and catches up when access returns', async () => {
  await publish(2);
  await stage.pass(61_000);
  expect(seen()).toEqual([1, true, undefined]);
  await stage.pass(120_000);
  expect(warnings).toEqual([expect.stringContaining('ACL')]);
  await allow('world', 'anyone');
  await stage.pass(31_000);
  expect(seen()).toEqual([2, false, undefined]);
});

it('gets a release that it missed during a short loss of access, and the next one at once', async () => {
  await publish(2);
  await stage.pass(1000);
  await allow('world', 'anyone');
  await stage.pass(60_000);
  expect(seen()).toEqual([2, false, undefined]);
  await publish(3);
  await stage.pass(100);
  expect(seen()).toEqual([3, false, undefined]);
});
