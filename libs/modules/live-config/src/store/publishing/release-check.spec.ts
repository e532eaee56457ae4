/** An application and the defaults of its namespace are released at the same moment: what stands afterwards satisfies the schema. */
import { intercept, SCOPE } from '@corral/live-config/testing';
import { describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { loadTrafficCheck } from '../../plan/traffic/traffic-documents.js';
import type { ReleaseRequest } from '../../records/types.js';
import { client, stage, store } from '../../store-stage.fake.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { ValidationError } from '../../values/errors.js';
import { limits } from '../../values/limits.js';
import type { ConfigValidator } from '../../values/validation/validate.js';
import type { ConfigStore } from '../config-store.js';
import { withinRequestSize } from './precondition.js';

const DEFAULTS = { namespace: 'shop' };
const NOT_BOTH = { not: { required: ['a', 'b'] } };
const yaml = (content: string, scope: ReleaseRequest['scope'] = SCOPE): ReleaseRequest => ({
  scope,
  changes: [{ name: 'main', format: 'yaml', content }],
});

/** Lets the second be made after the first was checked and before it is written. Says how often the first was tried. */
async function overtake(
  first: (store: ConfigStore) => Promise<unknown>,
  second: () => Promise<unknown>,
): Promise<number> {
  let attempts = 0;
  const late = intercept(client, 'multi', async (multi) => {
    attempts += 1;
    if (attempts === 1) await second();
    return multi();
  });
  await stage.run(first(stage.store(late)));
  return attempts;
}

it('judges an application by its name, also when the defaults that it inherits change', async () => {
  const isOne: ConfigValidator = async ({ values }) => (values.a === 1 ? [] : [{ path: '/a', message: 'must be 1' }]);
  const strict = stage.store(client, { applicationValidators: new Map([['cart', isOne]]) });
  const other = { namespace: 'shop', application: 'other' };
  await expect(stage.run(strict.publish(yaml('a: 2\n')))).rejects.toThrow('* at /a: must be 1');
  await stage.run(strict.publish(yaml('a: 2\n', other)));
  await stage.run(strict.publish(yaml('a: 1\n', DEFAULTS)));
  await stage.run(strict.publish(yaml('b: 1\n')));
  await expect(stage.run(strict.publish(yaml('a: 3\n', DEFAULTS)))).rejects.toThrow('* at /a: must be 1');
});

it('rejects traffic documents that no proxy would accept', async () => {
  const publish = (tea: string): Promise<unknown> =>
    store.publish(yaml(`services: { tea: ${tea} }`, { namespace: 'shop', application: 'mesh' }));
  await loadTrafficCheck();
  await expect(stage.run(publish('{ timeoutMs: soon }'))).rejects.toThrow('/services/tea/timeoutMs');
  await expect(stage.run(publish('{ routes: [{ match: { pathPattern: "(?=a)" } }] }'))).rejects.toThrow('RE2');
  await stage.run(publish('{ timeoutMs: 500 }'));
});

const effective = async (): Promise<unknown> => (await stage.run(store.effective(SCOPE))).values;

describe('of two releases at the same moment the second is checked against the first', () => {
  it('an application after defaults', async () => {
    await stage.run(store.publish(yaml('c: 1\n', DEFAULTS)));
    await stage.run(store.setSchema(SCOPE, '*', NOT_BOTH));
    const refused = overtake(
      (late) => late.publish(yaml('a: 1\n')),
      () => store.publish(yaml('b: 1\n', DEFAULTS)),
    );
    await expect(refused).rejects.toThrow(ValidationError);
    expect(await effective()).toEqual({ b: 1 });
  });

  it('an application after defaults that were not there yet', async () => {
    await stage.run(store.publish(yaml('a: 1\n')));
    const refused = overtake(
      (late) => late.setSchema(SCOPE, '*', NOT_BOTH),
      () => store.publish(yaml('b: 1\n', DEFAULTS)),
    );
    await expect(refused).rejects.toThrow(ValidationError);
  });

  it('defaults after an application that has a schema', async () => {
    await stage.run(store.setSchema(SCOPE, '*', NOT_BOTH));
    const refused = overtake(
      (late) => late.publish(yaml('b: 1\n', DEFAULTS)),
      () => store.publish(yaml('a: 1\n')),
    );
    await expect(refused).rejects.toThrow(ValidationError);
    expect(await effective()).toEqual({ a: 1 });
  });

  it('defaults after an application that gets its schema just then', async () => {
    await stage.run(store.publish(yaml('c: 1\n', DEFAULTS)));
    await stage.run(store.publish(yaml('a: 1\n')));
    const refused = overtake(
      (late) => late.publish(yaml('b: 1\n', DEFAULTS)),
      () => store.setSchema(SCOPE, '*', NOT_BOTH),
    );
    await expect(refused).rejects.toThrow(ValidationError);
  });

  it('defaults after an application that was not there yet', async () => {
    await stage.run(store.publish(yaml('c: 1\n', DEFAULTS)));
    const refused = overtake(
      (late) => late.publish(yaml('b: 1\n', DEFAULTS)),
      () => store.setSchema(SCOPE, '*', { not: { required: ['b'] } }),
    );
    await expect(refused).rejects.toThrow(ValidationError);
  });

  it('and is made where both together are valid', async () => {
    await stage.run(store.setSchema(SCOPE, '*', NOT_BOTH));
    await overtake(
      (late) => late.publish(yaml('a: 1\n')),
      () => store.publish(yaml('c: 1\n', DEFAULTS)),
    );
    await overtake(
      (late) => late.publish(yaml('c: 2\n', DEFAULTS)),
      () => store.publish(yaml('a: 2\n')),
    );
    expect(await effective()).toEqual({ a: 2, c: 2 });
  });
});

it('an application without a schema is released again over new defaults, which may have made a key secret', async () => {
  await stage.run(store.publish(yaml('a: 1\n')));
  const attempts = await overtake(
    (late) => late.publish(yaml('a: 2\n')),
    () => store.publish(yaml('b: 1\n', DEFAULTS)),
  );
  expect(attempts).toBe(2);
});

it('defaults are released without the key of an application that has no schema', async () => {
  const withKey = stage.store(client, { keys: new KeyRing([{ id: 'till', key: randomBytes(32) }]) });
  await stage.run(withKey.publish(yaml('password: "{encrypt}secret"\n')));
  expect((await stage.run(store.publish(yaml('a: 1\n', DEFAULTS)))).release.release).toBe(1);
});

it('leaves unguarded what does not fit into a request, the last first', () => {
  const preconditions = Array.from({ length: limits.preconditionBytesMax }, (_, i) => ({
    path: `/${i}/current`,
    version: 1,
  }));
  const fit = withinRequestSize(preconditions);
  expect(fit).toEqual(preconditions.slice(0, fit.length));
  expect(fit.map(({ path }) => path).join('').length).toBeLessThanOrEqual(limits.preconditionBytesMax);
});
