/** A platform that lacks the key of a configuration, as after a restore onto other hosts. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { VirtualStage } from '../support/virtual-stage.js';

const WEB = '/v1/config/namespaces/shop/applications/web';
const directory = mkdtempSync(join(tmpdir(), 'corral-keys-'));

function withKey(id: string, fill: number): Record<string, string> {
  const file = join(directory, `${id}-${fill}`);
  writeFileSync(file, `${id}:${Buffer.alloc(32, fill).toString('base64')}`);
  return { CORRAL_PLATFORM_CONFIG_KEY_FILE: file };
}

describe('a platform without the right key', () => {
  let stage: VirtualStage;
  beforeEach(() => void (stage = new VirtualStage()));
  afterEach(() => stage.stop());
  afterAll(() => rmSync(directory, { recursive: true }));

  it.each([
    ['another key under the same id', withKey('k1', 2), 'the key differs', []],
    ['after a release without secrets', withKey('k1', 2), 'the key differs', ['pool: 1']],
    ['another id', withKey('k2', 2), 'needs the key "k1"', []],
    ['no keys', {}, 'needs the key "k1"', []],
  ])(
    'names the cause at once, and serves the next readable release: %s',
    async (_case, environment, cause, earlier) => {
      const right = stage.http((await stage.startPlatform(withKey('k1', 1))).url);
      const publish = (content: string) =>
        right.send('POST', `${WEB}/releases`, { changes: [{ name: 'main', format: 'yaml', content }] });
      for (const content of [...earlier, "password: '{encrypt}hunter2'"]) {
        expect((await publish(content)).status).toBe(201);
      }
      const wrong = stage.http((await stage.startPlatform(environment)).url);
      const startMs = stage.clock.nowMs();
      for (const path of ['effective', 'watch']) {
        expect(await wrong.get(`${WEB}/${path}`)).toMatchObject({
          status: 503,
          body: { title: 'Missing encryption key', detail: expect.stringContaining(cause) },
        });
      }
      expect(stage.clock.nowMs() - startMs).toBeLessThan(1_000);

      await publish('pool: 5');
      await stage.sleep(1_000);
      expect((await wrong.get(`${WEB}/effective`)).body.values).toEqual({ pool: 5 });
    },
  );
});
