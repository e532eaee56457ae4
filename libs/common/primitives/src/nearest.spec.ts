import { describe, expect, it } from '@jest/globals';
import { nearest } from './unknown-option.js';

describe('nearest', () => {
  it.each([
    ['sevre', 'serve'],
    ['Inspct', 'inspect'],
    ['clients.prot', 'clients.port'],
    ['helq', 'help'],
    ['host', undefined],
    ['prot', 'port'],
    ['app', 'application'],
    ['her', 'her'],
    ['quit', undefined],
  ])('finds for %s: %s', (word, candidate) => {
    expect(
      nearest(word, ['hero', 'help', 'her', 'serve', 'inspect', 'version', 'clients.port', 'port', 'application']),
    ).toBe(candidate);
  });
});
