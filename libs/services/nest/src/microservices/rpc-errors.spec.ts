import { expect, it } from '@jest/globals';
import { statusOfRpcError } from './rpc-errors.js';

it.each<[error: object, status: number]>([
  [{ code: 404, message: 'no such user' }, 400],
  [{ code: 10_001, message: 'wrong password' }, 400],
  [{ status: 0, message: 'sold out' }, 400],
  [{ code: 503, message: 'no database' }, 500],
  [{ code: 14 }, 503],
  [{ code: 10_001, statusCode: 502 }, 502],
  [Object.assign(new Error('duplicate key'), { code: 11_000 }), 500],
])('the error %j stands for the status %d', (error, status) => {
  expect(statusOfRpcError(error)).toBe(status);
});
