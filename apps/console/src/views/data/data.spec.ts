import { describe, expect, it } from '@jest/globals';
import { bytesOf, hexDump, prettyJson, textOf } from './bytes.js';
import { decode } from './decode.js';
import { childPath, lineage, nameOf, parentOf } from './paths.js';

describe('paths', () => {
  it('lead up and down', () => {
    expect(lineage('/a/b')).toEqual(['/', '/a', '/a/b']);
    expect(lineage('/')).toEqual(['/']);
    expect([childPath('/', 'a'), childPath('/a', 'b'), parentOf('/a'), parentOf('/a/b'), nameOf('/a/b')]).toEqual([
      ...['/a', '/a/b', '/', '/a', 'b'],
    ]);
  });
});

describe('data', () => {
  it('is shown as JSON only where that is more than the text', () => {
    expect(prettyJson('{"a":1}')).toBe('{\n  "a": 1\n}');
    expect([prettyJson('10'), prettyJson('{a}')]).toEqual([undefined, undefined]);
  });

  it('keeps the digits of its numbers, and is no text if it is binary', () => {
    expect(prettyJson('{"id":9007199254740993,"a 1":[1.0,"2\\"3"]}')?.replaceAll(/\n */g, '')).toBe('{"id": 9007199254740993,"a 1": [1.0,"2\\"3"]}');
    expect(['\b\r\x12\x03abc', 'a=1\r\n'].map((data) => textOf({ path: '/', data, encoding: 'utf8' }))).toEqual([undefined, 'a=1\r\n']);
  });

  it('is shown byte by byte', () => {
    const dump = hexDump(bytesOf({ path: '/', data: 'AEFCQwo=', encoding: 'base64' }));
    expect(dump).toBe(`000000  00 41 42 43 0a${' '.repeat(35)}.ABC.`);
  });

  it.each([
    ['/services/web/a', { name: 'web', id: 'a', address: '127.0.0.1', port: 80, serviceType: 'DYNAMIC' }, 'Curator'],
    ['/kafka/brokers/ids/3', { endpoints: ['PLAINTEXT://k:9092'], host: 'k', port: 9092 }, 'Kafka'],
    ['/collections/c/state.json', { c: { shards: { shard1: { replicas: { r: { core: 'c_1' } } } } } }, 'Solr'],
  ])('at %s is understood', (path, value, program) => {
    expect(decode(path, JSON.stringify(value))?.format).toContain(program);
  });

  it('of other programs is left as it is', () => {
    expect(decode('/a', '{"x":1}')).toBeUndefined();
    expect(decode('/a', 'text')).toBeUndefined();
  });
});
