/** For each change and each list, Consul decides whether the index moves and whether a blocking query wakes. */
import { expect, it } from '@jest/globals';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { needsConsulTools } from '../tools.js';
import { BothServers } from './both-servers.js';

/** A blocking query gives no sign that it has arrived, or that it will not wake, so the test waits this long for either. */
const SETTLE_MS = 300;

const PATHS = [
  'health/service/web?',
  'health/service/web?passing',
  'health/service/web?tag=v1',
  'health/service/web?filter=Service.Port==80',
  'health/checks/web?',
  'health/state/any?',
  'health/state/critical?',
  'health/node/n1?',
  'catalog/services?',
  'catalog/service/web?',
  'catalog/service/web?tag=v1',
  'catalog/nodes?',
  'catalog/node/n1?',
  'catalog/node-services/n1?',
  'agent/service/web-1?',
];

/**
 * These lists have the index of a whole table in Consul, so it also moves for a change that leaves the list as it is and wakes none of its
 * queries. No client can act on such a move, and Corral's index stays.
 */
const HAS_WIDER_INDEX = /^(?:health\/(?:checks|state|node)|catalog\/(?:service\/|nodes))/;

/** Corral stores an instance and the initial status of its check in two writes, so the check is critical for the moment between them. */
const MAY_WAKE_ONLY_CORRAL = { change: 'another service gains an instance', path: 'health/state/critical?' };

const register = (Name: string, ID: string, fields: object = {}) =>
  ['service/register', { Name, ID, Port: 80, ...fields }] as const;
const Check = { TTL: '1h' };

const CHANGES: Readonly<Record<string, readonly [path: string, body?: object]>> = {
  'a service gains an instance': register('web', 'web-2', { Port: 81, Check }),
  'the same registration is repeated': register('web', 'web-2', { Port: 81, Check }),
  'a check passes': ['check/pass/service:web-2'],
  'the same report is repeated': ['check/pass/service:web-2'],
  'a check warns': ['check/warn/service:web-2'],
  'a check fails': ['check/fail/service:web-2'],
  'an instance gets other metadata': register('web', 'web-1', { Tags: ['v1'], Meta: { team: 'blue' }, Check }),
  'an instance without a check comes': register('web', 'web-3', { Port: 82 }),
  'a check is added': ['check/register', { ...Check, Name: 'extra', ServiceID: 'web-3' }],
  'a check is removed': ['check/deregister/extra'],
  'maintenance begins': ['service/maintenance/web-1?enable=true&reason=disk'],
  'maintenance ends': ['service/maintenance/web-1?enable=false'],
  'another service gains an instance': register('cart', 'cart-2', { Check: { ...Check, Status: 'passing' } }),
  'a check of another service warns': ['check/warn/service:cart-2'],
  'an instance without a check leaves': ['service/deregister/web-3'],
  'an instance with a check leaves': ['service/deregister/web-2'],
};

describeWith('the watches of Consul and Corral', [needsConsulTools, needsCorral], () => {
  const both = new BothServers();

  /** The agent's own service has a hash in place of an index. */
  async function versionOf(address: string, path: string, signal?: AbortSignal): Promise<string> {
    const response = await both.send(address, path, { signal });
    await response.text();
    const { headers } = response;
    const hash = headers.get('x-consul-contenthash');
    return hash === null ? `index=${headers.get('x-consul-index')}` : `hash=${hash}`;
  }

  /** Holds a blocking query. The returned function ends it, and says what has happened since. */
  async function hold(address: string, path: string) {
    const [before, ended] = [await versionOf(address, path), new AbortController()];
    let hasWoken = false;
    versionOf(address, `${path}&${before}&wait=10m`, ended.signal).then(
      () => (hasWoken = true),
      () => undefined,
    );
    return async () => {
      const hasMoved = (await versionOf(address, path)) !== before;
      ended.abort();
      return { hasMoved, hasWoken };
    };
  }

  it('begin with the same services', async () => {
    const instances = [
      register('web', 'web-1', { Tags: ['v1'], Check }),
      register('cart', 'cart-1', { Check: { ...Check, Status: 'passing' } }),
      register('mail', 'mail-1', { Check }),
    ];
    for (const [path, body] of instances) expect(await both.put(`agent/${path}`, body)).toEqual([200, 200]);
  });

  it.each(Object.keys(CHANGES))('move and wake alike when %s', async (name) => {
    const [path, body] = CHANGES[name]!;
    const held = await Promise.all(
      both.addresses.map((address) => Promise.all(PATHS.map((each) => hold(address, each)))),
    );
    await sleep(SETTLE_MS);
    expect(await both.put(`agent/${path}`, body)).toEqual([200, 200]);
    await sleep(SETTLE_MS);
    const [consul, corral] = await Promise.all(held.map((ends) => Promise.all(ends.map((end) => end()))));
    const expected = consul!.map(({ hasMoved, hasWoken }, at) => ({
      hasMoved: HAS_WIDER_INDEX.test(PATHS[at]!) ? hasWoken : hasMoved,
      hasWoken,
    }));
    const byPath = (results: readonly object[]) =>
      Object.fromEntries(
        results
          .map((each, at) => [PATHS[at]!, each] as const)
          .filter(([each]) => name !== MAY_WAKE_ONLY_CORRAL.change || each !== MAY_WAKE_ONLY_CORRAL.path),
      );
    expect(byPath(corral!)).toEqual(byPath(expected));
  });
});
