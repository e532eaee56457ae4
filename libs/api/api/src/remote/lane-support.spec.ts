import type { PlatformClient } from '@corral/platform-client';
import { lanesServiceOf } from '@corral/primitives';
import { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { ProblemError } from '../contract/problem.js';
import { Connection } from './connection.js';
import { remoteRegistry } from './registry.js';

it.each(['register', 'registerStatic'] as const)('lets %s write no lane to a platform without lanes', async (name) => {
  const methods: string[] = [];
  const request = (method: string): Promise<never> => {
    methods.push(method);
    return Promise.reject(new ProblemError('not-found', 'there is no such route'));
  };
  const connection = new Connection({ request } as unknown as PlatformClient, HostClock.system, () => 0.5, 'ada');
  const instance = { service: lanesServiceOf('pricing'), id: 'pr-1:a', address: '127.0.0.7' };
  await expect(remoteRegistry(connection)[name](instance)).rejects.toThrow('too old for lanes');
  expect(methods).toEqual(['get']);
});
