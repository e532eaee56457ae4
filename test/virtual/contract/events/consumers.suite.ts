/** `corral timeline`, and webhooks for its kinds. */
import type { TimelineEvent } from '@corral/api';
import { Registry } from '@corral/registry';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { InterfaceStage } from '../interfaces/interface-stage.js';

describe('consumers of the timeline', () => {
  let stage: InterfaceStage;
  beforeEach(() => void (stage = new InterfaceStage()));
  afterEach(() => stage.stop());

  async function comeAndGo(service: string, id: string): Promise<void> {
    const registration = await stage.wait(new Registry(stage.client).register({ service, id, address: '127.0.2.1' }));
    await stage.sleep(100);
    await stage.wait(registration.leave());
    await stage.sleep(5000);
  }

  it('the command prints the same directly and through a platform', async () => {
    await stage.start();
    await comeAndGo('billing', 'old');
    await comeAndGo('billing', 'b1');
    await comeAndGo('search', 's1');
    const line = ['timeline', '--since', '12s', '--service', 'billing'];
    const table = await stage.outputOf(line, stage.direct);
    expect(table).toMatch(
      /^TIME .*\n.* Instance b1 registered .*\n\S+Z +instance.left +billing +127.0.2.1 +Instance b1 left\n$/,
    );
    expect(await stage.outputOf(line, stage.as('guest'))).toBe(table);
    expect(await stage.outputOf(line, stage.as('team'))).toBe('no matching events in the last 12s\n');
    const printed = await stage.outputOf(
      ['timeline', '--kind', 'instance.left,check', '-o', 'json'],
      stage.as('guest'),
    );
    expect((JSON.parse(printed) as TimelineEvent[]).map(({ process }) => process)).toEqual(['old', 'b1', 's1']);
    expect((await stage.corral(['timeline', '--kind', 'lost'], stage.direct)).stderr).toContain('instance.lost');
  });

  it('the command says when nothing is being recorded', async () => {
    expect((await stage.corral(['timeline'], stage.direct)).stderr).toContain('no platform is recording');
  });

  it('a webhook gets each event of its kinds once, also when its platform is lost', async () => {
    const received: unknown[] = [];
    const port = await stage.serve(
      createServer((request, response) => void json(request).then((body) => response.end(void received.push(body)))),
    );
    const file = join(stage.home, 'corral.yaml');
    const webhooks = { chat: { url: `http://127.0.0.1:${port}/`, format: 'slack', events: ['instance.left'] } };
    writeFileSync(file, JSON.stringify({ platform: { sessionTimeoutMs: 6000, webhooks } }));
    const first = await stage.cluster.startPlatform({ file });
    await stage.cluster.startPlatform({ file });
    await comeAndGo('billing', 'b1');
    first.crash();
    await comeAndGo('billing', '<b2>');
    await stage.sleep(10_000);
    expect(received).toEqual([{ text: 'billing: Instance b1 left' }, { text: 'billing: Instance &lt;b2&gt; left' }]);
  });
});
