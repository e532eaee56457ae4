import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import type { DocumentFormat } from '../documents.js';
import { editDocuments } from './edit-documents.js';

const setValue = (content: string, name: string, text: string, format: DocumentFormat = 'yaml'): string =>
  editDocuments({
    kind: 'edit',
    documents: [{ name: 'main', format, content }],
    edits: [{ name, text }],
    schemas: new Map(),
    inherited: new Map(),
  }).edited[0]!.content;

const YAML = `# prices
currency: EUR # of all shops

server:
    port: 80
    # behind the proxy
    host: "shop"
log.level: info
empty:
`;

describe('one value of a document', () => {
  it.each([
    ['currency', 'CHF', 'currency: CHF # of all shops'],
    ['server.port', '8080', '    port: 8080\n    # behind the proxy'],
    ['server.host', 'a: b', '    host: "a: b"\nlog.level'],
    ['server.zone', 'eu', '    host: "shop"\n    zone: eu\nlog.level'],
    ['log.level', 'debug', 'log.level: debug'],
    ['empty', 'no longer', 'empty: no longer\n'],
    ['discount.percent', '5', 'empty:\ndiscount:\n  percent: 5\n'],
    ['tag', '1.10', 'tag: "1.10"\n'],
    ['commit', '12e3', 'commit: "12e3"\n'],
    ['rate', '0.0000001', 'rate: 0.0000001\n'],
    ['debug', 'off', 'debug: "off"\n'],
    ['id', '221109232336896015', 'empty:\nid: 221109232336896015\n'],
  ])('changes as YAML: %s=%s', (name, value, written) => {
    const changed = setValue(YAML, name, value);
    expect(changed).toContain(written);
    expect(changed.startsWith('# prices\n')).toBe(true);
    expect(Object.keys(parse(changed) as object).length).toBeGreaterThanOrEqual(4);
  });

  it.each([
    ['{"a":1}', 'a', '2', '{"a":2}'],
    ['{"a":"w"}', 'a', 'x', '{"a":"x"}'],
    ['{"a":1}', 'b', 'true', '{"a":1, "b": true}'],
    ['{}', 'b.c', '2', '{"b": {"c": 2}}'],
    [
      '{\n  "a": {\n    "id": 221109232336896015\n  }\n}\n',
      'a.b',
      '2',
      '{\n  "a": {\n    "id": 221109232336896015,\n    "b": 2\n  }\n}\n',
    ],
  ])('changes as JSON: %j with %s=%s', (text, name, value, written) => {
    expect(setValue(text, name, value)).toBe(written);
    expect(JSON.parse(written)).toBeDefined();
  });

  it.each(['', '# nothing yet\n', '# nothing yet'])('begins the document %j', (text) => {
    expect(parse(setValue(text, 'server.port', '80'))).toEqual({ server: { port: 80 } });
  });

  const MERGED = 'base: &base\n  pool: {min: 2, max: 10}\nlive:\n  <<: *base\n';

  it.each([
    ['kafka: { brokers: k1, acks: all }\n', 'kafka.brokers', 'k1,k2', 'kafka: { brokers: "k1,k2", acks: all }\n'],
    [MERGED, 'live.pool.max', '50', `${MERGED}  pool.max: 50\n`],
    ['hosts:\n  - a\n  - b # last\n', 'hosts[1]', 'c', 'hosts:\n  - a\n  - c # last\n'],
    ['hosts:\n  - a\nport: 1\n', 'hosts[1]', 'b', 'hosts:\n  - a\n  - b\nport: 1\n'],
    ['hosts: [{port: 1}]', 'hosts.0.port', '2', 'hosts: [{port: 2}]'],
    ['a: 1\n', 'hosts[0]', 'x', 'a: 1\nhosts: ["x"]\n'],
    ['db: # later\n', 'db.port', '1', 'db: {"port": 1} # later\n'],
    ['db: {}\n', 'db.port', '1', 'db: {"port": 1}\n'],
    ['a: 1\r\n', 'b', '2', 'a: 1\r\nb: 2\r\n'],
    ['password: "{aes-gcm:k}abc"\n', 'password', '1234', 'password: "1234"\n'],
  ])('changes nothing else in %j with %s=%s', (text, name, value, written) => {
    expect(setValue(text, name, value)).toBe(written);
  });

  it.each([
    ['# shop\nport = 80\nname=a\n', 'port', '81', '# shop\nport = 81\nname=a\n'],
    ['flag\r\nb=1', 'flag', 'on', 'flag=on\r\nb=1'],
    ['hosts[0]=a', 'hosts.1', 'C:\\b', 'hosts[0]=a\nhosts[1]=C:\\\\b\n'],
  ])('changes as properties: %j with %s=%s', (text, name, value, written) => {
    expect(setValue(text, name, value, 'properties')).toBe(written);
  });

  it.each([
    [MERGED, 'base.pool.max'],
    ['hosts: [a]\n', 'hosts[2]'],
    ['a: &list [x, y]\nb: *list\n', 'b[0]'],
  ])('points to the editor where no edit is exact: %j, %s', (text, name) => {
    expect(() => setValue(text, name, '1')).toThrow('use "corral config edit"');
  });

  it('does not replace several values at once, nor anything but a map', () => {
    expect(() => setValue(YAML, 'server', '1')).toThrow('server has several values; name one of them');
    expect(() => setValue('- 1\n', 'a', '1')).toThrow('the document is no map of names and values');
  });
});
