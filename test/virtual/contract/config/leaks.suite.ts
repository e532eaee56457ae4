/** A planted secret, which subscribers quote in their rejections, is searched for in everything that Corral shows or stores. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type ConfigSnapshot, KeyRing, subscribe, type SubscribeOptions } from '@corral/live-config';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { HttpApi } from '../support/http-api.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

/** Every encoding keeps the word, so one search finds them all. */
const WORD = 'tulip';
const [OLD, NEW] = ['old', 'new'].map((age) => `${age} "${WORD}"/ü&47`) as [string, string];
const quoting = (secret: string): string =>
  `bad: ${secret}, ${JSON.stringify({ secret })}, ?p=${encodeURIComponent(secret)}`;
const at = (application: string): string => `/v1/config/namespaces/shop/applications/${application}`;
const changes = (secret: string): object[] => [
  { name: 'main', format: 'json', content: JSON.stringify({ password: `{encrypt}${secret}` }) },
];
const rollout = { stages: [{ select: { percent: 100 }, soakMs: 60_000, gate: 'applied' }] };

describe('a secret in a rejection', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-leaks-'));
  const key = `k:${randomBytes(32).toString('base64')}`;
  const events: string[] = [];
  const logged: unknown[] = [];
  const receiver = createServer((request, response) => {
    void text(request).then((body) => response.end(void events.push(body)));
  });
  let stage: VirtualStage;
  let platform: VirtualPlatform;
  let team: HttpApi;

  beforeAll(async () => {
    stage = new VirtualStage();
    const write = (name: string, content: string): string => {
      writeFileSync(join(directory, name), content);
      return join(directory, name);
    };
    const sha256 = createHash('sha256').update('team').digest('hex');
    const tokens = [{ name: 'team', sha256, grants: [{ role: 'writer', namespace: 'shop' }] }];
    const settings = {
      auth: { tokenFile: write('tokens.yaml', JSON.stringify({ tokens })) },
      config: { keyFile: write('keys.txt', key) },
      webhooks: { chat: { url: `http://127.0.0.1:${await stage.serve(receiver)}/`, format: 'slack' } },
    };
    platform = await stage.startPlatform({}, [write('corral.yaml', JSON.stringify({ platform: settings }))]);
    team = stage.http(platform.url, 'team');
    const seen = () => stage.client.getOrUndefined('/corral/webhooks/chat/seen');
    await stage.until('the webhook has started', seen, (znode) => Boolean(znode?.data.length), 90_000);
  });

  afterAll(async () => {
    await stage?.stop();
    receiver.close();
    rmSync(directory, { recursive: true });
  });

  async function storedBelow(path: string): Promise<string> {
    const znode = await stage.client.getOrUndefined(path);
    const names = znode === undefined ? [] : await stage.client.children(path).catch(() => []);
    const below = await Promise.all(names.map((name) => storedBelow(`${path}/${name}`)));
    return [znode?.data.toString(), ...below].join('\n');
  }

  /** Rolls out the new secret once the subscriber is present, lets it reject that, and returns all that Corral then shows. */
  async function shownAfter(
    application: string,
    start: () => Promise<unknown>,
    reject?: () => Promise<unknown>,
  ): Promise<string> {
    await team.send('POST', `${at(application)}/releases`, { changes: changes(OLD) });
    await start();
    const listed = () => team.get(`${at(application)}/subscribers`);
    await stage.until('it runs release 1', listed, ({ body }) => body.subscribers[0]?.release === 1);
    await team.send('POST', `${at(application)}/releases`, { changes: changes(NEW), rollout, force: true });
    await reject?.();
    const sent = () => Promise.resolve(events.find((event) => event.includes(`${application}: release 2`)));
    expect(await stage.until('the rollback is sent', sent, (event) => event !== undefined)).toContain('bad: ***');
    const paths = ['status', 'releases', 'releases/2/acknowledgement', 'subscribers'].map(
      (path) => `${at(application)}/${path}`,
    );
    const answers = await Promise.all([...paths, '/v1/changes', '/v1/overview/problems'].map((path) => team.get(path)));
    return JSON.stringify([answers.map(({ body }): unknown => body), events, logged, platform.output]);
  }

  const library = (application: string, options: SubscribeOptions = {}) =>
    subscribe(stage.client, `shop/${application}`, {
      keys: KeyRing.parse(key),
      logger: (...line) => void logged.push(line),
      ...options,
    });

  function refuse({ get }: ConfigSnapshot): never[] {
    if (get('password') === NEW) throw new Error(`${quoting(NEW)} instead of ${OLD}`);
    return [];
  }

  it.each([
    ['validator', () => library('validator', { validators: [refuse] })],
    ['handler', async () => (await library('handler')).onChange((next) => void refuse(next))],
  ])('is masked if a %s throws it', async (application, start) => {
    expect((await shownAfter(application, start)) + (await storedBelow('/corral'))).not.toContain(WORD);
  });

  it('is masked before it is stored if a client over HTTP sends it', async () => {
    const say = (body: object) => team.send('POST', `${at('http')}/subscribers/web-1/acknowledgement`, body);
    const shown = await shownAfter(
      'http',
      () => team.get(`${at('http')}/effective?acknowledge=true&instance=web-1`).then(() => say({ revision: '1.0' })),
      () => say({ revision: '2.0', error: `${quoting(NEW)} instead of ${OLD}` }),
    );
    expect(shown + (await storedBelow('/corral'))).not.toContain(WORD);
  });

  it('is masked in the answer to a preflight', async () => {
    await team.send('POST', `${at('asked')}/releases`, { changes: changes(OLD) });
    const stream = await team.events(`${at('asked')}/subscribers/web-1/events?incarnation=a1`);
    await stream.next();
    const report = team.send('POST', `${at('asked')}/preflight`, { changes: changes(NEW) });
    let question = await stream.next();
    while (question?.event !== 'preflight') question = await stream.next();
    const preflight = { id: question.data.id, error: quoting(NEW) };
    await team.send('POST', `${at('asked')}/subscribers/web-1/acknowledgement`, {
      revision: '1.0',
      incarnation: 'a1',
      preflight,
    });
    expect((await report).body.summary).toContain('web-1 would reject bad: ***');
    expect(JSON.stringify((await report).body) + (await storedBelow('/corral'))).not.toContain(WORD);
    stream.close();
  });

  it('is not passed on if a library of an earlier release has stored it', async () => {
    const path = '/corral/config/shop/earlier/acks/web-1';
    const running = { release: 1, defaultsRelease: 0, labels: {}, details: { abilities: { validates: true } } };
    const failed = { release: 2, defaultsRelease: 0, error: quoting(NEW) };
    const shown = await shownAfter(
      'earlier',
      () => stage.client.create(path, JSON.stringify(running), { mode: 'ephemeral' }),
      () => stage.client.set(path, JSON.stringify({ ...running, failed })),
    );
    await stage.client.delete(path);
    expect(shown + (await storedBelow('/corral'))).not.toContain(WORD);
  });
});
