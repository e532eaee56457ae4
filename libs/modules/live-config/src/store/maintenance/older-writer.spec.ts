/** While platforms are upgraded, an older Corral writes currentReleases without their backups. A current release that is lost then must not bring back what was before. */
import type { Client } from '@corral/client';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { beforeEach, expect, it } from '@jest/globals';
import { RolloutController } from '../../controller/controller.js';
import type { ConfigStore } from '../config-store.js';

const HOME = '/corral/config/shop/cart';
const CURRENT = `${HOME}/current`;

let stage: ConfigStage;
let client: Client;
let store: ConfigStore;

beforeEach(async () => {
  stage = new ConfigStage({ memberCount: 1 });
  client = await stage.client();
  store = stage.store(client);
  await stage.publish(store, 'a: 1\n');
});

/** Does something as an older Corral does it: the backup stays as it was. */
async function asOlder(write: () => Promise<unknown>): Promise<void> {
  const backup = await stage.run(client.get(`${HOME}/releases`));
  await write();
  await stage.run(client.set(`${HOME}/releases`, backup.data));
}

async function valuesWithoutCurrent(): Promise<unknown> {
  await stage.run(client.delete(CURRENT));
  return (await stage.run(store.effective(SCOPE))).values;
}

it('a release that the backup does not know counts', async () => {
  await asOlder(() => stage.publish(store, 'a: 2\n'));
  expect(await valuesWithoutCurrent()).toEqual({ a: 2 });
});

it('a platform brings the backup up to date, so that an aborted release stays aborted', async () => {
  const controller = new RolloutController(client, store, { clock: stage.clock });
  controller.start();
  await stage.pass(15_000);
  const rollout = { stages: [{ select: { percent: 100 }, soakMs: 0, promote: 'manual' }] } as const;
  await stage.publish(store, 'a: bad\n', { rollout });
  await asOlder(() => stage.run(store.abort(SCOPE, 'it was bad')));
  await stage.pass(15_000);
  expect(controller.repairedCount).toBe(0);
  await stage.runFor(100, controller.stop());
  await stage.run(client.delete(CURRENT));
  expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 1, rollout: undefined });
});
