/** What operators see of the ensemble and change in it through a platform. The same on Corral and on Apache ZooKeeper. */
import { beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { formatSessionId } from '@corral/primitives';
import { until } from '../../../harness/until.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';
import type { ThreeMembers } from './three-members.js';

interface Member {
  readonly state: string;
  readonly version: string;
}

interface SessionPage {
  readonly sessions: readonly { id: string; connection?: { identities?: string[] } }[];
}

interface Change {
  readonly text: string;
}

/** Uses a platform that knows all members. */
export function describeEnsembleApi(stage: ThreeMembers): void {
  const { apis } = stage;
  let api: HttpApi;

  beforeAll(async () => {
    const { ensemble, platforms } = stage;
    const connect = ensemble.ids.map((id) => `127.0.0.1:${ensemble.clientPort(id)}`).join();
    const commandLine = ['platform', '--server', connect];
    const platform = await PlatformProcess.start({ commandLine, environment: ANY_PORTS });
    platforms.push(platform);
    api = new HttpApi(platform.url);
  });

  describe('the ensemble through a platform', () => {
    it('shows who leads and who follows, and tells watchers', async () => {
      const { members } = (await api.get('/v1/ensemble')).body as { members: Member[] };
      expect(members.map(({ state }) => state).sort()).toEqual(['follower', 'follower', 'leader']);
      for (const { version } of members) expect(version).toMatch(/^(Corral|ZooKeeper) \d/);
      const events = await api.events('/v1/ensemble/watch');
      expect((await events.next())?.data.members).toHaveLength(3);
      events.close();
      expect((await api.get('/v1/ensemble/series')).body.intervalMs).toBe(10_000);
    });

    it('tells what changed last, and who did it', async () => {
      const release = {
        changes: [{ name: 'discount', format: 'yaml', content: 'percent: 10' }],
        author: 'ada',
        comment: 'Autumn sale',
      };
      await api.send('POST', '/v1/config/namespaces/shop/applications/pricing/releases', release);
      const instance = { id: 'p1', address: '127.0.0.7', port: 80, ttlMs: 60_000 };
      await api.send('POST', '/v1/registry/services/pricing/instances', instance);
      await api.send('POST', '/v1/registry/services/pricing/instances/p1/drain', { graceMs: 60_000 });
      const changes = await until(
        'all changes',
        async () => ((await apis[1]!.get('/v1/changes?limit=100')).body as { changes: Change[] }).changes,
        (seen) => seen.some(({ text }) => text === 'drained instance p1'),
      );
      expect(changes).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ name: 'shop/pricing', text: 'release 1: Autumn sale', by: 'ada' }),
          expect.objectContaining({ name: 'pricing', text: 'instance p1 registered at 127.0.0.7:80' }),
        ]),
      );
    });

    it('shows the tree page by page, and changes it on the condition that it is as it was seen', async () => {
      const at = '/v1/znodes?path=/e2e/tree';
      const created = await api.send('POST', '/v1/znodes', { path: '/e2e/tree', data: '1', createParents: true });
      expect(created).toMatchObject({ status: 201, body: { path: '/e2e/tree', version: 0 } });
      await Promise.all(Array.from({ length: 25 }, (_, n) => stage.client.create(`/e2e/tree/n${n + 10}`)));
      const events = await api.events('/v1/znodes/watch?path=/e2e/tree');
      expect((await events.next())?.data).toMatchObject({ data: '1', stat: { childCount: 25 } });

      const page = await api.get('/v1/znodes/children?path=/e2e/tree&offset=20&limit=3');
      const names = (page.body as { children: { name: string }[] }).children.map(({ name }) => name);
      expect(names).toEqual(['n30', 'n31', 'n32']);
      expect(page.body).toMatchObject({ total: 25 });

      const binary = { path: '/e2e/tree', data: '/wA=', encoding: 'base64', version: 0 };
      expect((await api.send('PUT', '/v1/znodes/data', binary)).status).toBe(200);
      expect((await api.send('PUT', '/v1/znodes/data', binary)).status).toBe(409);
      expect((await events.next())?.data).toMatchObject({ data: '/wA=', encoding: 'base64', stat: { version: 1 } });

      expect((await api.get('/v1/znodes/count?path=/e2e/tree')).body).toEqual({ descendants: 25 });
      expect((await api.send('DELETE', `${at}&descendants=24`)).body).toMatchObject({ status: 409, descendants: 25 });
      expect((await api.send('DELETE', `${at}&descendants=25&version=1`)).status).toBe(204);
      // Some Apache members report the change of the children first.
      while (((await events.next())?.data as { stat?: object }).stat !== undefined);
      events.close();
    });

    it('shows the clients of all members, and closes the session of one where Corral can', async () => {
      const members = stage.ensemble.ids.map((id) => `127.0.0.1:${stage.ensemble.clientPort(id)}`);
      const client = await Client.connect({ connect: members[0]!, auth: [{ scheme: 'digest', data: 'ann:secret' }] });
      await client.create('/e2e-presence', '', { mode: 'ephemeral' });
      const id = formatSessionId(client.sessionId);
      const { sessions } = (await api.get('/v1/sessions?limit=1000')).body as SessionPage;
      const session = sessions.find((each) => each.id === id);
      expect(session).toMatchObject({ ephemerals: ['/e2e-presence'], connection: { member: members[0] } });
      if (stage.kind === 'apache') {
        expect((await api.send('DELETE', `/v1/sessions/${id}`)).status).toBe(502);
      } else {
        expect(session?.connection?.identities).toEqual(['digest:ann']);
        const lost = once(client, 'lost');
        expect((await api.send('DELETE', `/v1/sessions/${id}`)).status).toBe(204);
        expect((await api.send('DELETE', `/v1/sessions/${id}`)).status).toBe(404);
        expect(await stage.client.exists('/e2e-presence')).toBeUndefined();
        await lost;
      }
      await client.close();
    });
  });
}

/** Resolves when the client is in a state. */
function once(client: Client, awaited: string): Promise<void> {
  return new Promise((resolve) => {
    client.onState((state) => {
      if (state === awaited) resolve();
    });
  });
}
