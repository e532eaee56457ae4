/** Publishes releases and starts subscribers on two platforms, for the tests of how a rollout handles its canaries. */
import { directApi, remoteApi } from '@corral/api';
import { silentLogger } from '@corral/primitives';
import type { TwoPlatforms } from '../support/two-platforms.js';

export const NAMESPACE = '/v1/config/namespaces/shop';
export const CART = `${NAMESPACE}/applications/cart`;
export const SOAK_MS = 20_000;
export const BY_LABEL = { select: { labels: { track: 'canary' } }, soakMs: SOAK_MS, gate: 'applied' };
export const CANARY = { track: 'canary' };
/** Longer than a session timeout and the time to live together. */
export const LOST_MS = 80_000;

export function fleetOf(two: TwoPlatforms) {
  const publish = async (limit: number, stage?: object, application = 'cart') =>
    (
      await two.apis[1].send('POST', `${NAMESPACE}/applications/${application}/releases`, {
        changes: [{ name: 'main', format: 'yaml', content: `limit: ${limit}` }],
        // Some tests are about what follows a rejection, which a plan would foresee.
        force: true,
        ...(stage && { rollout: { stages: [stage] } }),
      })
    ).body as { release: { staged?: boolean }; strategySkipped?: unknown };
  const outcome = async (application = 'cart') => {
    const { lastRollout, rollout } = (await two.apis[1].get(`${NAMESPACE}/applications/${application}/status`)).body;
    return rollout ? String(rollout.status) : `${lastRollout.outcome}: ${lastRollout.reason}`;
  };
  const listed = async () =>
    (await two.apis[1].get(`${CART}/subscribers`)).body as Record<
      'ended' | 'subscribers',
      { instanceId: string; incarnation: string; failed?: object }[]
    >;
  const requireCanary = () =>
    two.as('root').send('PUT', `${NAMESPACE}/policy`, {
      strategies: { canary: { stages: [BY_LABEL] } },
      requiredStrategy: 'canary',
      requireApproval: false,
    });

  async function start(
    way: 'direct' | 'remote',
    instanceId: string,
    { application = 'cart', wallClockOffsetMs = 0, rejects = 100, labels = {}, startMs = 0 } = {},
  ) {
    const { stage } = two;
    const host = stage.cluster.host({ wallClockOffsetMs });
    const client = way === 'direct' ? stage.cluster.client({}, host) : undefined;
    const urls = two.platforms.map(({ url }) => url);
    const api = client ? directApi(client) : remoteApi(stage.platformClient({ urls, token: 'team' }, host), host);
    const seen: unknown[] = [];
    const state = { rejects };
    const subscribing = api.config.subscribe(`shop/${application}`, {
      instanceId,
      labels,
      host: 'web-7',
      logger: silentLogger,
      validate: ({ get }) => {
        if (get('limit') === state.rejects) throw new Error('too high');
      },
      apply: async ({ get }) => {
        if (seen.push(get('limit')) === 1 && startMs > 0) await host.clock.sleep(startMs);
      },
    });
    const handle = await stage.wait(stage.cluster.hold(subscribing));
    if (startMs === 0) await stage.wait(handle.started());
    await stage.sleep(500);
    return { client, handle, host, seen, state, crash: () => stage.cluster.crash(host) };
  }
  return { listed, outcome, publish, requireCanary, start };
}
