/** The timeline wakes the webhooks. All times are virtual, so they do not depend on the machine. */
import { ConfigStore } from '@corral/live-config';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Body } from '../support/http-api.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

describe('a webhook', () => {
  let stage: VirtualStage;
  let store: ConfigStore;
  let receiver: Server;
  let received: Body[];
  let directory: string;

  const publish = (content: string, more: object = {}) =>
    stage.wait(store.publish({ scope: 'shop/web', changes: [{ name: 'main', format: 'yaml', content }], ...more }));

  async function startPlatform(environment: Record<string, string> = {}): Promise<VirtualPlatform> {
    const platform = await stage.startPlatform(environment, [join(directory, 'corral.yaml')]);
    await stage.sleep(7300);
    return platform;
  }

  beforeEach(async () => {
    stage = new VirtualStage();
    store = new ConfigStore(stage.client);
    received = [];
    receiver = createServer((request, response) => {
      void json(request).then((event) => {
        received.push(event);
        response.writeHead(204).end();
      });
    });
    directory = mkdtempSync(join(tmpdir(), 'corral-webhooks-'));
    const secretFile = join(directory, 'secret');
    writeFileSync(secretFile, `whsec_${Buffer.alloc(32, 7).toString('base64')}`);
    const webhooks = { chat: { url: `http://127.0.0.1:${await stage.serve(receiver)}/chat`, secretFile } };
    writeFileSync(join(directory, 'corral.yaml'), JSON.stringify({ platform: { webhooks } }));
  });

  afterEach(async () => {
    await stage.stop();
    receiver.close();
    rmSync(directory, { recursive: true });
  });

  it.each([
    ['true', 200],
    ['false', 1200],
  ])('with events.enabled=%s sends each release within %d ms', async (isEnabled, withinMs) => {
    await startPlatform({ CORRAL_PLATFORM_EVENTS_ENABLED: isEnabled });
    for (const release of [1, 2, 3]) {
      await publish(`a: ${release}`);
      await stage.sleep(withinMs);
      expect(received.at(-1)).toMatchObject({ type: 'config.released', data: { release } });
      await stage.sleep(4100);
    }
  });

  it('tells an aborted rollout from a completed one that was rolled back, when it catches up on both', async () => {
    await publish('a: 1');
    await (await startPlatform()).stop();
    const rollout = { stages: [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' }] };
    await publish('a: 2', { rollout });
    await stage.wait(store.abort('shop/web', 'errors went up'));
    await publish('a: 3', { rollout });
    await stage.wait(store.promote('shop/web'));
    await stage.wait(store.rollback('shop/web', 1));
    await startPlatform();
    expect(received.map(({ data, type }): unknown => [type, data.release, data.reason])).toEqual([
      ['config.rolled_back', 2, 'aborted: errors went up'],
      ['config.released', 3, undefined],
      ['config.rolled_back', 4, undefined],
    ]);
  });
});
