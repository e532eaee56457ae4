import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { ConfigFile, parseDirectives } from './config-file.js';

const home = mkdtempSync(join(tmpdir(), 'corral-redis-conf-'));
afterAll(() => rmSync(home, { recursive: true }));

it('reads quotes and escapes, and skips comments', () => {
  expect(parseDirectives(String.raw`RequirePass "a \"\x41\\" 'b\'\n' c#` + '\r\n\n  # port 1\nlogfile ""')).toEqual([
    ['requirepass', 'a "A\\', "b'\\n", 'c#'],
    ['logfile', ''],
  ]);
});

it('follows includes from the current dir, where the last line wins', () => {
  mkdirSync(join(home, 'data'));
  writeFileSync(join(home, 'redis.conf'), 'slaveof a 1\nport 1\ndir data\ninclude *.conf\ninclude none/*\n');
  writeFileSync(join(home, 'data/b.conf'), 'replicaof b 2\n');
  writeFileSync(join(home, 'data/a.conf'), 'replicaof c 3\nport 2\n');
  const config = new ConfigFile(join(home, 'redis.conf'));
  expect([config.dir, config.get('port'), config.get('replicaof', 'slaveof')]).toEqual([
    join(home, 'data'),
    '2',
    'b 2',
  ]);
  writeFileSync(join(home, 'data/a.conf'), 'include a.conf\n');
  expect(() => new ConfigFile(join(home, 'redis.conf'))).toThrow('includes itself');
});
