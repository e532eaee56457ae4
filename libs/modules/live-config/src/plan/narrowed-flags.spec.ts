import { SCOPE } from '@corral/live-config/testing';
import { expect, it } from '@jest/globals';
import { client, stage } from '../store-stage.fake.js';

const acme = { attribute: 'tenant', operator: 'is', value: 'acme' } as const;

it('marks the releases that only take features from users, and no others', async () => {
  const store = stage.store(client);
  const narrows = async (edits: readonly object[], scope: typeof SCOPE = SCOPE): Promise<boolean> => {
    const { release } = await stage.run(store.publish({ scope, changes: [], edits: edits as never }));
    return (await stage.run(store.parts.reader.recordOf(scope, release.release, undefined))).narrowsFlags === true;
  };
  const step = (flag: object, name = 'flags.search') => ({ name, flag });
  await narrows([{ name: 'flags.inherited', text: 'true' }], { namespace: 'shop' } as typeof SCOPE);
  const cases: [boolean, ...object[]][] = [
    [false, step({ isNew: true, isOn: true, share: 10, add: [acme] })],
    [false, step({ share: 50 })],
    [true, step({ share: 5 })],
    [true, step({ remove: [acme] })],
    [false, step({ share: 1, add: [acme] })],
    [true, step({ isOn: false })],
    [false, step({ isOn: true })],
    [false, step({ isOn: false }), { name: 'pool', text: '5' }],
    [true, step({ isOn: false }, 'flags.inherited')],
    [false, { name: 'flags.unknown', text: 'false' }],
  ];
  for (const [isNarrowing, ...edits] of cases) expect([edits, await narrows(edits)]).toEqual([edits, isNarrowing]);
});
