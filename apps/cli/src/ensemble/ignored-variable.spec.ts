import { describe, expect, it } from '@jest/globals';
import { ignoredVariable } from '../command-line/program.js';

describe('a variable that looks like the address of the ensemble', () => {
  it.each([{ CORRAL_CONNECT: 'zk1:2181,zk2:2181/shop' }, { HOME: '/root', CORRAL_HOSTS: '127.0.0.1:2181' }])(
    'is found in %j',
    (environment) => {
      expect(ignoredVariable(environment)).toBe(Object.keys(environment).at(-1));
    },
  );

  it.each([
    { CORRAL_CONNECT: 'zk1:2181', CORRAL_SERVER: 'zk2:2181' },
    { CORRAL_PLATFORM_CONNECT: 'zk1:2181' },
    { CORRAL_PORT: 'tcp://10.0.0.1:2181' },
    { CORRAL_AUTH: 'digest:ada:secret' },
    { ZOOKEEPER: 'zk1:2181' },
  ])('is not in %j', (environment) => {
    expect(ignoredVariable(environment)).toBeUndefined();
  });
});
