import { TestEnsemble } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { exportJWK, generateKeyPair } from 'jose';
import { IssuerKeys } from './openid-tokens.js';

const key = await exportJWK((await generateKeyPair('ES256')).publicKey);

it('keeps the last good keys while the issuer is down, and follows a rotation afterwards', async () => {
  const ensemble = new TestEnsemble({}, { memberCount: 1 });
  let published: string[] | undefined = ['old'];
  let fetchCount = 0;
  const fetch = async () => {
    fetchCount += 1;
    if (published === undefined) throw new Error('429');
    return { keys: published.map((kid) => ({ ...key, kid })) };
  };
  const withdrawn: unknown[] = [];
  const keys = new IssuerKeys(
    { issuer: 'cluster', isRemote: true, refreshMs: 10_000, fetch },
    ensemble.host().clock,
    silentLogger,
    (ids) => withdrawn.push(...ids),
  );
  const find = async (...keyIds: string[]): Promise<string[]> => {
    const results = Promise.allSettled(
      keyIds.map(async (kid) => keys.find({ alg: 'ES256', kid }, { payload: '', signature: '' })),
    );
    await ensemble.pass(1000);
    return (await results).map((result) => (result.status === 'fulfilled' ? 'found' : (result.reason as Error).name));
  };
  expect(await find('old')).toEqual(['found']);

  published = undefined;
  await ensemble.pass(33_000);
  fetchCount = 0;
  expect(await find('old', 'new', 'new')).toEqual(['found', 'ProblemError', 'ProblemError']);
  expect(fetchCount).toBe(1);

  published = ['old', 'new'];
  expect(await find('new', 'other')).toEqual(['found', 'JWKSNoMatchingKey']);
  expect(withdrawn).toEqual([]);
  published = ['new'];
  await ensemble.pass(10_000);
  expect(withdrawn).toEqual(['old']);
  keys.close();
});
