/** How long each stage of a rollout lasts, judged by what the subscribers run. */
import { subscribe } from '@corral/live-config';
import { silentLogger } from '@corral/primitives';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const APP = '/v1/config/namespaces/shop/applications/cart';
const CANARY = { select: { labels: { track: 'canary' } }, soakMs: 20_000, gate: 'applied' };
/** Between two rounds of the controller, and until the canary has confirmed the release. */
const LATE_MS = 4000;

describe('a stage', () => {
  const two = new TwoPlatforms();
  const publish = (limit: number, stage?: object) =>
    two.apis[1].send('POST', `${APP}/releases`, {
      // One test is about what follows a rejection, which a plan would foresee.
      force: true,
      changes: [{ name: 'main', format: 'yaml', content: `limit: ${limit}` }],
      ...(stage && { rollout: { stages: [stage] } }),
    });
  const status = async () => (await two.apis[1].get(`${APP}/status`)).body as Record<string, unknown>;
  let canary: Awaited<ReturnType<typeof start>>;
  let other: typeof canary;

  async function start(track: string) {
    const host = two.stage.cluster.host();
    const subscription = await subscribe(two.stage.cluster.client({}, host), 'shop/cart', {
      labels: { track },
      logger: silentLogger,
      validators: [({ get }) => (Number(get('limit')) > 99 ? [{ path: 'limit', message: 'is too high' }] : [])],
    });
    const seen = [subscription.get('limit')];
    subscription.onChange(({ get }) => void seen.push(get('limit')));
    return { host, seen };
  }

  async function seenAfter(durationMs: number) {
    await two.stage.sleep(durationMs);
    return { canary: [...canary.seen], other: [...other.seen] };
  }

  beforeEach(async () => {
    await publish(1);
    canary = await two.stage.wait(start('canary'));
    other = await two.stage.wait(start('stable'));
    await two.stage.sleep(2000);
  });

  it('keeps the release from the others for its whole soak time', async () => {
    await publish(2, CANARY);
    expect(await seenAfter(CANARY.soakMs - 100)).toEqual({ canary: [1, 2], other: [1] });
    expect(await seenAfter(LATE_MS)).toEqual({ canary: [1, 2], other: [1, 2] });
    expect(await status()).toMatchObject({ release: 2, lastRollout: { outcome: 'completed' } });
  });

  it('lasts as long with a canary over HTTP, which acknowledges at once', async () => {
    const events = await two.apis[0].events(`${APP}/watch?acknowledge=true&instance=php-1&labels=track:php`);
    await events.next();
    await publish(2, { ...CANARY, select: { labels: { track: 'php' } } });
    await two.apis[0].send('POST', `${APP}/subscribers/php-1/acknowledgement`, { revision: (await events.next())?.id });
    expect((await seenAfter(CANARY.soakMs - 100)).other).toEqual([1]);
    expect((await seenAfter(LATE_MS)).other).toEqual([1, 2]);
  });

  it('keeps its soak time while both platforms restart', async () => {
    await publish(2, CANARY);
    await two.stage.sleep(3000);
    for (const platform of two.platforms) await platform.restart();
    expect(await seenAfter(CANARY.soakMs - 3100)).toEqual({ canary: [1, 2], other: [1] });
    expect(await seenAfter(LATE_MS)).toEqual({ canary: [1, 2], other: [1, 2] });
  });

  // A library subscriber confirms its own soak time. One over HTTP does not, so only the controller's count protects the others.
  it('soaks from the arrival of its first subscriber, if that one watches over HTTP', async () => {
    await publish(2, { ...CANARY, select: { labels: { track: 'late' } } });
    await two.stage.sleep(CANARY.soakMs - 5000);
    const events = await two.apis[0].events(`${APP}/watch?acknowledge=true&instance=php-1&labels=track:late`);
    const event = await events.next();
    expect(event?.data.values).toEqual({ limit: 2 });
    await two.apis[0].send('POST', `${APP}/subscribers/php-1/acknowledgement`, { revision: event?.id });
    expect((await seenAfter(CANARY.soakMs - 100)).other).toEqual([1]);
    expect((await seenAfter(LATE_MS)).other).toEqual([1, 2]);
    events.close();
  });

  it('rolls back at once what the canary rejects', async () => {
    await publish(100, CANARY);
    expect(await seenAfter(LATE_MS)).toEqual({ canary: [1], other: [1] });
    expect(await status()).toMatchObject({ release: 1, lastRollout: { outcome: 'rolled-back' } });
  });

  it('is not passed by a canary that crashes just before its end, and fails when its session has expired', async () => {
    await publish(2, CANARY);
    await two.stage.sleep(CANARY.soakMs - 1000);
    two.stage.cluster.crash(canary.host);
    await two.stage.sleep(30_000);
    expect((await seenAfter(LATE_MS)).other).toEqual([1]);
    expect(await status()).toMatchObject({ release: 1, lastRollout: { reason: expect.stringContaining('was lost') } });
  });

  it('waits for a manual promotion, and takes its release back from the canary when it is aborted', async () => {
    await publish(2, { ...CANARY, promote: 'manual' });
    expect(await seenAfter(2 * CANARY.soakMs)).toEqual({ canary: [1, 2], other: [1] });
    expect(await status()).toMatchObject({ rollout: { status: 'awaiting-promotion' } });
    expect(await two.apis[0].send('POST', `${APP}/rollout/abort`, { reason: 'errors' })).toMatchObject({ status: 200 });
    expect(await seenAfter(1000)).toEqual({ canary: [1, 2, 1], other: [1] });
  });
});
