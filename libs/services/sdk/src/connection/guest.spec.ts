import { expect, it, jest } from '@jest/globals';
import type { Ports } from '../ports/ports.js';
import { limitIfGuest } from './guest.js';

it('a guest neither holds up a drain nor testifies against an instance', () => {
  const pool = jest.fn();
  const replaced = jest.replaceProperty(process, 'env', { CORRAL_GUEST: 'true' });
  const { discovery } = limitIfGuest({ discovery: { pool } } as unknown as Ports);
  replaced.restore();
  discovery.pool('stock', { confirmsDrains: true, strategy: 'random' });
  expect(pool).toHaveBeenCalledWith('stock', { confirmsDrains: false, ejection: false, strategy: 'random' });
});
