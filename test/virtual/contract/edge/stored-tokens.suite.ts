import { NoAuthError } from '@corral/client';
import { Perms } from '@corral/model';
import { EVERYTHING } from '@corral/platform/internal';
import { afterAll, beforeEach, describe, expect, it } from '@jest/globals';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Answer } from '../support/http-api.js';
import { TwoPlatforms } from '../support/two-platforms.js';

const grants = [{ role: 'writer', services: 'web' }];
const INSTANCES = '/v1/registry/services/web/instances';
const WATCH = '/v1/registry/services/web/watch';
const LOGIN = 'platform:secret';
const PLATFORM = {
  scheme: 'digest',
  id: `platform:${createHash('sha1').update(LOGIN).digest('base64')}`,
  perms: Perms.all,
};

describe('tokens in the cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-login-'));
  writeFileSync(join(directory, 'auth'), `digest:${LOGIN}`);
  afterAll(() => rmSync(directory, { recursive: true }));
  const two = new TwoPlatforms({
    CORRAL_PLATFORM_AUTH_STORED_TOKENS: 'true',
    CORRAL_PLATFORM_AUTH_CREDENTIAL_FILE: join(directory, 'auth'),
  });
  const admin = (method: string, path: string, body?: object): Promise<Answer> =>
    two.as('operator').send(method, `/v1/tokens${path}`, body);
  const issue = async (name: string, more: object = {}): Promise<string> =>
    (await admin('POST', `/${name}`, { grants, ...more })).body.token as string;
  const statusOf = async (token: string): Promise<number> => (await two.as(token, 1).get('/v1/me')).status;

  beforeEach(async () => {
    two.tokens.add({ name: 'operator', grants: [EVERYTHING] });
    await two.stage.sleep(1000);
  });

  it('are refused while every client of the ensemble could change them', async () => {
    expect(await admin('POST', '/web', { grants })).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('acl close') },
    });
  });

  describe('with ACLs', () => {
    beforeEach(() =>
      two.stage.wait(
        two.stage.client.setAcl('/corral', [PLATFORM, { scheme: 'world', id: 'anyone', perms: Perms.read }]),
      ),
    );

    it('work at every platform at once, and are hidden from other clients and from the API', async () => {
      expect(await statusOf(await issue('web'))).toBe(200);
      await expect(two.stage.wait(two.stage.client.get('/corral/tokens'))).rejects.toBeInstanceOf(NoAuthError);
      expect((await two.as('operator').get('/v1/znodes?path=/corral/tokens')).status).toBe(403);
      expect((await admin('GET', '')).body.tokens).toContainEqual({
        name: 'web',
        source: 'cluster',
        grants,
        state: 'valid',
        issuedBy: 'operator',
        issuedAtMs: expect.any(Number),
      });
    });

    it('stay listed for 30 days after they have expired, and then go', async () => {
      await Promise.all([issue('pipeline', { expiresInMs: 3_600_000 }), issue('web')]);
      const namesAfter = async (days: number) => {
        for (const { host } of two.platforms) host.wallClockOffsetMs += days * 86_400_000;
        // The members must confirm the time, so their clocks move too.
        two.stage.cluster.ensemble.timers.wallClockStepMs += days * 86_400_000;
        await two.stage.sleep(610_000);
        const { tokens } = (await admin('GET', '')).body as { tokens: { name: string; source: string }[] };
        return tokens.filter(({ source }) => source === 'cluster').map(({ name }) => name);
      };
      expect(await namesAfter(29)).toEqual(['pipeline', 'web']);
      expect(await namesAfter(2)).toEqual(['web']);
    });

    it('end the streams and instances of a revoked token, and no others', async () => {
      const tokens = await Promise.all([issue('gone'), issue('kept')]);
      for (const [at, token] of tokens.entries())
        await two
          .as(token, 1)
          .send('POST', INSTANCES, { id: `i${at}`, address: '127.0.10.1', port: 80 + at, ttlMs: 300_000 });
      const [gone, kept] = await Promise.all(tokens.map((token) => two.as(token, 1).events(WATCH)));
      await Promise.all([gone!.next(), kept!.next()]);
      await admin('DELETE', '/gone');
      await two.stage.sleep(40_000);
      expect(await Promise.all(tokens.map(statusOf))).toEqual([401, 200]);
      expect((await gone!.next())?.data.removed).toBeUndefined();
      expect((await kept!.next())?.data.removed).toHaveLength(1);
      expect((await two.as('operator').get(INSTANCES)).body.instances).toMatchObject([{ id: 'i1' }]);
    });

    it.each(['is revoked', 'has expired'])('stop a link at rest whose token %s', async (how) => {
      const process = two.as(await issue('web', { expiresInMs: 30_000 }), 1);
      await process.send('POST', INSTANCES, { id: 'a', address: '127.0.10.1', port: 80 });
      const instances = [{ service: 'web', id: 'a' }];
      const statuses = [];
      for (let sequence = 1; sequence <= 10; sequence += 1) {
        if (sequence === 4 && how === 'is revoked') await admin('DELETE', '/web');
        // The other platform learns of a revocation by a watch.
        await two.stage.sleep(0);
        const message = { process: '0123456789abcdef', sequence, instances, isUrgent: true };
        statuses.push((await process.send('POST', '/v1/link', message)).status);
        await two.stage.sleep(4500);
      }
      const acceptedCount = how === 'is revoked' ? 3 : 7;
      expect(statuses).toEqual(statuses.map((_, at) => (at < acceptedCount ? 200 : 401)));
    });

    it('keep the old secret for the grace period, also if the rotation is repeated', async () => {
      const first = await issue('web');
      await admin('POST', '/web/rotate', { graceMs: 10_000 });
      const last = (await admin('POST', '/web/rotate', {})).body.token as string;
      expect([await statusOf(first), await statusOf(last)]).toEqual([200, 200]);
      await two.stage.sleep(10_000);
      expect([await statusOf(first), await statusOf(last)]).toEqual([401, 200]);
    });

    it('take other grants under the same secret', async () => {
      const token = await issue('web');
      await admin('PUT', '/web/grants', { grants: [{ role: 'viewer', locks: '*' }] });
      await two.stage.sleep(0);
      expect((await two.as(token, 1).get(INSTANCES)).status).toBe(403);
    });

    it('warn before they expire', async () => {
      const token = await issue('web', { expiresInMs: 30_000 });
      const seen = [];
      for (const delayMs of [15_000, 10_000, 10_000]) {
        await two.stage.sleep(delayMs);
        seen.push([
          await statusOf(token),
          /^corral_platform_tokens_expiring (\d+)/m.exec((await two.apis[1].get('/metrics')).body as string)?.[1],
        ]);
      }
      expect(seen).toEqual([
        [200, '0'],
        [200, '1'],
        [401, '0'],
      ]);
    });

    it('stay valid at a platform that is cut off, which asks the holders of unknown ones to retry', async () => {
      const known = await issue('known');
      await two.stage.sleep(0);
      two.platforms[1].cutOff();
      await two.stage.sleep(30_000);
      const later = await issue('later');
      await admin('DELETE', '/known');
      expect([await statusOf(known), await statusOf(later), await statusOf('team')]).toEqual([200, 503, 200]);
      two.platforms[1].heal();
      await two.stage.sleep(15_000);
      expect([await statusOf(known), await statusOf(later)]).toEqual([401, 200]);
    });

    it('reject a name that is taken, an invalid grant, and a change of the file', async () => {
      await issue('web');
      const answers = await Promise.all([
        admin('POST', '/web', { grants }),
        admin('POST', '/team', { grants }),
        admin('DELETE', '/team'),
        admin('DELETE', '/unknown'),
        admin('POST', '/a', { grants: [{ role: 'admin' }] }),
        admin('POST', '/a', { grants: [{ role: 'admin', namespace: 'a/b/c' }] }),
      ]);
      expect(answers.map(({ status }) => status)).toEqual([409, 409, 409, 404, 400, 400]);
    });
  });
});
