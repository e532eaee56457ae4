import { afterEach, expect, it, jest } from '@jest/globals';
import { keysOfSchema } from './declare-keys.js';

afterEach(() => void jest.restoreAllMocks());

it.each([
  ['signer', 'q8Zr2LmX7vTn4KpW9sYd'],
  ['alerts', 'https://hooks.example.com/services/T1/B2/XyKqLmZrTnWpVdAbCdEfGhIj'],
  ['errors', 'https://abcdef@errors.example.com/1'],
  ['tenant', '0b6e4c1a-7d2f-4e8b-9a35-c41f7e20d9b6'],
  ['hash.salt', 'pepper'],
  ['search.auth', 'admin:whisper'],
  ['secrets.stripe', 'whisper'],
])('leaves out the default of %s, which may be a secret', (name, value) => {
  expect(keysOfSchema({ default: value }, name)[0]!.defaultText).toBeUndefined();
});

it.each([
  ['url', 'https://api.example.com/v1/subscriptions'],
  ['sender', 'shop@example.com'],
  ['model', 'small-2024-07-18'],
  ['token.ttlS', 3600],
])('declares the default of %s', (name, value) => {
  expect(keysOfSchema({ default: value }, name)[0]!.defaultText).toBe(String(value));
});

it('keeps the choices of a key although a variable has one of them', () => {
  jest.replaceProperty(process, 'env', { NODE_ENV: 'production' });
  expect(keysOfSchema({ enum: ['production', 'test'] }, 'stage')[0]!.choices).toEqual(['production', 'test']);
});

it('leaves out the defaults in a section that is declared as a secret', () => {
  const [key] = keysOfSchema({ writeOnly: true, properties: { id: { default: 'whisper' } } }, 'vault');
  expect(key).toMatchObject({ name: 'vault.id', defaultText: undefined });
});

it.each([
  [['string', 'boolean'], undefined],
  [['null', 'string'], 'string'],
])('gives a key of the types %j the type %s', (type, declared) => {
  expect(keysOfSchema({ type }, 'proxy')[0]!.type).toBe(declared);
});
