/** Viewers, secrets, preflights and the readers of a rollout, through a platform with tokens. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { subscribe } from '@corral/live-config';
import type { HttpApi } from '../support/http-api.js';
import { VirtualStage } from '../support/virtual-stage.js';

const at = (application: string): string => `/v1/config/namespaces/shop/applications/${application}`;
const changes = (content: string, more = {}): object[] => [{ name: 'main', format: 'yaml', content, ...more }];
const directory = mkdtempSync(join(tmpdir(), 'corral-secrets-'));

describe('secrets and viewers', () => {
  const audited: unknown[] = [];
  let stage: VirtualStage;
  let viewer: HttpApi;
  let reader: HttpApi;
  let writer: HttpApi;

  beforeAll(async () => {
    const roles = ['viewer', 'reader', 'writer'];
    const tokens = roles.map((role) => ({
      name: role,
      sha256: createHash('sha256').update(role).digest('hex'),
      grants: [{ role, namespace: 'shop' }],
    }));
    writeFileSync(join(directory, 'tokens.yaml'), JSON.stringify({ tokens }));
    writeFileSync(join(directory, 'keys.txt'), `k:${randomBytes(32).toString('base64')}`);
    stage = new VirtualStage();
    const { url } = await stage.startPlatform(
      {
        CORRAL_PLATFORM_CONFIG_KEY_FILE: join(directory, 'keys.txt'),
        CORRAL_PLATFORM_AUTH_TOKEN_FILE: join(directory, 'tokens.yaml'),
      },
      [],
      { config: { audit: (entry) => void audited.push(entry) } },
    );
    [viewer, reader, writer] = roles.map((role) => stage.http(url, role)) as [HttpApi, HttpApi, HttpApi];
    await writer.send('POST', `${at('web')}/releases`, { changes: changes('pool: 5\npassword: "{encrypt}hunter2"') });
  });

  afterAll(async () => {
    await stage?.stop();
    rmSync(directory, { recursive: true });
  });

  it('masks secrets for viewers and on request, and not for readers', async () => {
    const watch = await viewer.events(`${at('web')}/watch`);
    const masked = [
      (await viewer.get(`${at('web')}/effective`)).body,
      (await watch.next())!.data,
      (await reader.get(`${at('web')}/effective?secrets=masked`)).body,
    ];
    watch.close();
    for (const body of masked) expect(body.values).toEqual({ pool: 5, password: '{encrypted}' });
    expect(JSON.stringify(masked)).not.toContain('hunter2');
    expect((await reader.get(`${at('web')}/effective`)).body.values.password).toBe('hunter2');
  });

  it('lets a viewer neither subscribe, acknowledge nor reveal', async () => {
    const answers = await Promise.all([
      viewer.get(`${at('web')}/effective?acknowledge=true&instance=invented`),
      viewer.get(`${at('web')}/watch?acknowledge=true&instance=invented`),
      viewer.send('POST', `${at('web')}/subscribers/invented/acknowledgement`, { revision: '1.0', error: 'no' }),
      viewer.send('POST', `${at('web')}/reveal`, { path: 'password' }),
      viewer.send('POST', `${at('web')}/documents/main/reveal`, {}),
    ]);
    expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403]);
    expect((await viewer.get(`${at('web')}/subscribers`)).body.subscribers).toEqual([]);
  });

  it('records each reveal, without the secret', async () => {
    expect((await reader.send('POST', `${at('web')}/reveal`, { path: 'password' })).body).toEqual({ value: 'hunter2' });
    await stage.sleep(0);
    expect(audited.at(-1)).toMatchObject({
      principals: ['token:reader'],
      path: `${at('web')}/reveal`,
      result: 'success',
    });
    expect(JSON.stringify(audited)).not.toContain('hunter2');
  });

  it('gives callers without an instance id the stable release, and rejects an undefined gate', async () => {
    const stages = [{ select: { percent: 100 }, soakMs: 0, promote: 'manual' }];
    const misspelt = await writer.send('POST', `${at('web')}/releases`, {
      changes: changes('pool: 6'),
      rollout: { stages: [{ ...stages[0], gate: 'aplied' }] },
    });
    expect([misspelt.status, misspelt.body.detail]).toEqual([400, expect.stringContaining('must be one of applied')]);
    await writer.send('POST', `${at('web')}/releases`, { changes: changes('pool: 6'), rollout: { stages } });
    const releases = await Promise.all(
      ['', '?instance=web-1'].map(
        async (query) => (await reader.get(`${at('web')}/effective${query}`)).body.release as number,
      ),
    );
    expect(releases).toEqual([1, 2]);
  });

  it('asks running instances in a preflight', async () => {
    await using _subscription = await subscribe(stage.client, 'shop/pricing', {
      instanceId: 'pricing-2',
      validators: [
        ({ get }) => (Number(get('percent')) > 50 ? [{ path: 'percent', message: 'must be at most 50' }] : []),
      ],
    });
    await stage.until(
      'it is known',
      () => viewer.get(`${at('pricing')}/subscribers`),
      ({ body }) => body.subscribers.length === 1,
    );
    const { body } = await writer.send('POST', `${at('pricing')}/preflight`, {
      changes: changes('percent = 60', { format: 'toml' }),
      timeoutMs: 25_000,
    });
    expect(body.summary).toContain('pricing-2 would reject percent: must be at most 50');
  });
});
