/** What receivers of webhooks expect of their sender. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { publish } from '@corral/live-config';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

describe('the receiver of a webhook', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-receivers-'));
  const file = join(directory, 'corral.yaml');
  const requests: { atMs: number; body: string; agent: string | undefined }[] = [];
  /** For the next requests; then 200. */
  const answers: [status: number, headers?: OutgoingHttpHeaders][] = [];
  const receiver = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push({ atMs: stage.clock.wallClockMs(), body, agent: request.headers['user-agent'] });
      response.writeHead(...(answers.shift() ?? [200])).end();
    });
  });
  let stage: VirtualStage;
  let platform: VirtualPlatform;

  const release = (comment: string) => publish(stage.client, 'shop/web', { comment }, { author: 'ada', comment });
  const untilRequests = (count: number) =>
    stage
      .until(
        `${count} requests`,
        () => Promise.resolve(requests),
        ({ length }) => length >= count,
        90_000,
      )
      .then(() => requests.splice(0));

  beforeAll(async () => {
    stage = new VirtualStage();
    const chat = { url: `http://127.0.0.1:${await stage.serve(receiver)}/`, format: 'slack' };
    writeFileSync(file, JSON.stringify({ platform: { webhooks: { chat } } }));
    platform = await stage.startPlatform({}, [file]);
    const seen = () => stage.client.getOrUndefined('/corral/webhooks/chat/seen');
    await stage.until('the webhook has started', seen, (znode) => Boolean(znode?.data.length), 90_000);
  });

  afterAll(async () => {
    await stage?.stop();
    receiver.close();
    rmSync(directory, { recursive: true });
  });

  it("gets a User-Agent, and on request Slack's body", async () => {
    await release('first');
    expect(await untilRequests(1)).toMatchObject([
      { agent: 'Corral-Webhook', body: '{"text":"shop/web: ada published release 1 (first)"}' },
    ]);
  });

  it.each(['seconds', 'a date'])('gets no event at all before a Retry-After in %s', async (form) => {
    const dueAtMs = stage.clock.wallClockMs() + 20_000;
    answers.push([429, { 'retry-after': form === 'seconds' ? '20' : new Date(dueAtMs + 1000).toUTCString() }]);
    await release('refused');
    await release('behind it');
    const [, ...later] = await untilRequests(3);
    expect(later.map(({ atMs }) => atMs >= dueAtMs)).toEqual([true, true]);
  });

  it('gets nothing after 410, from any platform, until an operator says so', async () => {
    answers.push([410]);
    await release('gone');
    await untilRequests(1);
    await platform.untilOutput(/dropped webhook event/);
    await platform.stop();
    platform = await stage.startPlatform({}, [file]);
    await release('dropped');
    await platform.untilOutput(/or delete \/corral\/webhooks\/chat\/gone/);
    await stage.client.delete('/corral/webhooks/chat/gone');
    await release('back');
    expect(await untilRequests(1)).toMatchObject([{ body: expect.stringContaining('(back)') }]);
  });
});
