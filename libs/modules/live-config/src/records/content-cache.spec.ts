import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { describe, expect, it } from '@jest/globals';
import { ParseError } from '../values/errors.js';
import { isLarge, parseAhead, valueCache } from './content-cache.js';

const LINES = 5000;
const large = Array.from({ length: LINES }, (_, i) => `key${i}: value\n`).join('');

describe('a large document', () => {
  it('is parsed while the event loop goes on', async () => {
    expect(isLarge('yaml', large)).toBe(true);
    let turns = 0;
    const ticker = setInterval(() => (turns += 1), 1);
    await parseAhead('a hash', 'yaml', large, 'main');
    clearInterval(ticker);
    expect(turns).toBeGreaterThan(1);
    expect(Object.keys(valueCache.get('a hash', 'yaml')!)).toHaveLength(LINES);
  });

  it('is rejected with the line of its error', async () => {
    const parsed = parseAhead('another hash', 'yaml', `${large}a: [1`, 'main');
    await expect(parsed).rejects.toThrow(ParseError);
    await expect(parsed).rejects.toMatchObject({ document: 'main', line: LINES + 1 });
  });

  it('reaches subscribers as any other', async () => {
    const stage = new ConfigStage({ memberCount: 1 });
    const client = await stage.client();
    stage.ensemble.automatic();
    const changes = [{ name: 'main', format: 'yaml', content: large }] as const;
    await stage.store(client).publish({ scope: SCOPE, changes });
    const config = stage.subscribe(client);
    expect((await config.ready()).get(`key${LINES - 1}`)).toBe('value');
    stage.ensemble.stopAutomatic();
  });
});
