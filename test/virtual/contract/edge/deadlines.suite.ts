/** What the edge of a platform does as time passes. */
import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const APP = '/v1/config/namespaces/shop/applications/cart';
const release = (limit: number) => ({ changes: [{ name: 'main', format: 'yaml', content: `limit: ${limit}` }] });

describe('time at the edge', () => {
  const two = new TwoPlatforms({ CORRAL_PLATFORM_LIMITS_WRITES_PER_SECOND_MAX: '2' });

  it('ends a token and its streams when it expires', async () => {
    const expires = new Date(two.stage.clock.wallClockMs() + 30_000).toISOString();
    two.tokens.add({ name: 'intern', expires, grants: [{ role: 'reader', namespace: 'shop' }] });
    await two.stage.sleep(1000);
    const intern = two.as('intern');
    const events = await intern.events(`${APP}/watch`);
    await events.next();
    await two.stage.sleep(28_999);
    expect((await intern.get(`${APP}/status`)).status).toBe(200);
    await two.stage.sleep(1);
    expect((await intern.get(`${APP}/status`)).status).toBe(401);
    const end = events.next();
    expect(await two.timeOf(end)).toBeLessThanOrEqual(1000);
    expect(await end).toBeUndefined();
  });

  it('limits the writes of each token apart, and accepts them again after Retry-After', async () => {
    const write = (token: string) => two.as(token).send('POST', `${APP}/releases`, release(1));
    const answers = [await write('team'), await write('team'), await write('team'), await write('colleague')];
    expect(answers.map(({ status }) => status)).toEqual([201, 201, 429, 201]);
    await two.stage.sleep(1000 * Number(answers[2]!.headers.get('Retry-After')));
    expect((await write('team')).status).toBe(201);
  });

  it('answers a long poll with the same state when its time is over', async () => {
    await two.apis[0].send('POST', `${APP}/releases`, release(1));
    const poll = two.apis[0].get(`${APP}/effective?index=1.0&wait=20s`);
    expect([await two.timeOf(poll), (await poll).body.values]).toEqual([20_000, { limit: 1 }]);
  });

  it('says after ten seconds that the outcome of a write is unknown if the ensemble hangs', async () => {
    await two.apis[0].send('POST', `${APP}/releases`, release(1));
    two.platforms[0].cutOff();
    const write = two.apis[0].send('POST', `${APP}/releases`, release(2));
    expect(await two.timeOf(write)).toBe(10_000);
    expect(await write).toMatchObject({ status: 503, body: { type: 'urn:corral:problem:outcome-unknown' } });
  });

  it('marks its answers as stale and is not ready while it is cut off, and then catches up', async () => {
    const seen = async () => {
      const { body, headers } = await two.apis[0].get(`${APP}/effective`);
      return [
        body.values.limit as number,
        headers.get('X-Corral-Stale'),
        (await two.apis[0].get('/health/ready')).status,
      ];
    };
    await two.apis[0].send('POST', `${APP}/releases`, release(1));
    expect(await seen()).toEqual([1, null, 200]);
    two.platforms[0].cutOff();
    await two.apis[1].send('POST', `${APP}/releases`, release(2));
    await two.stage.sleep(7000);
    expect(await seen()).toEqual([1, 'true', 503]);
    await two.stage.sleep(20_000);
    two.platforms[0].heal();
    await two.stage.sleep(15_000);
    expect(await seen()).toEqual([2, null, 200]);
  });
});
