import { describe, expect, it } from '@jest/globals';
import { mayBeBalanced } from './host-identity.js';

const NAMES: Record<string, string[]> = { 'own.invalid': ['127.0.0.2'], 'behind.invalid': ['127.0.0.3'] };

describe('a registration from 127.0.0.2', () => {
  it.each([
    ['127.0.0.2', 'shop-prod', false],
    ['127.0.0.3', 'shop-prod', true],
    ['127.0.0.3', 'shop', false],
    ['127.0.0.3', 'shop-80', false],
    ['127.0.0.3', 'shop-prod-80', false],
    ['127.0.0.3', 'shop-127-0-0-3-80', true],
    ['behind.invalid', 'behind:shop:80', true],
    ['127.0.0.3', 'shop-web01-80', true],
    ['own.invalid', 'shop-prod', false],
    ['behind.invalid', 'shop-prod', true],
    ['unresolved.invalid', 'shop-prod', false],
  ])('with the address %s and the id %s may have come through a load balancer: %s', async (address, id, expected) => {
    const instance = { service: 'shop', id: `${id}@${address}`, address, port: 80 };
    const resolve = (name: string): Promise<string[]> => Promise.resolve(NAMES[name] ?? []);
    expect(await mayBeBalanced({ instance, record: { id, node: '127.0.0.2' } }, resolve)).toBe(expected);
  });
});
