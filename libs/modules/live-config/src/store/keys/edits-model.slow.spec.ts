/** After an edit, a promotion or a change of secrecy, a subscriber reads exactly the given value at that path, and all others as before. */
import { portableKeyOf } from '@corral/serving/rules';
import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import { stringify as toToml } from 'smol-toml';
import { stringify as toYaml } from 'yaml';
import { client, stage } from '../../store-stage.fake.js';
import { SOURCE_FORMATS, type SourceFormat } from '../../values/documents.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { propertiesOf, propertiesText } from '../../values/formats/properties-view.js';
import type { KeyEdit } from '../../values/keys/types.js';
import type { ConfigTree, ConfigValue } from '../../values/tree.js';
import type { ConfigStore } from '../config-store.js';

type Entry = readonly [path: readonly string[], value: ConfigValue];
/** The model keeps each value with its path, by its name. */
type Model = Map<string, Entry>;
type Format = Exclude<SourceFormat, 'text'>;

const NESTED = [
  ['a'],
  ['db', 'pool'],
  ['db', 'tls', 'on'],
  ['log.level'],
  ['limits', 'api.example'],
  ['limits', 'api.example.org'],
  ['limits', '404'],
];
const PATHS: Record<Format, readonly string[][]> = {
  json: NESTED,
  yaml: NESTED,
  toml: NESTED,
  properties: [['a'], ['db', 'pool'], ['db', 'tls', 'on'], ['limits', '404']],
  env: [['A'], ['DB_URL'], ['log.level'], ['log.level.shop']],
};
/** No operation touches this empty table, whose name begins that of its neighbour. */
const EMPTY = { hosts: { 'shop.example': {}, 'shop.example.org': 1 } };

const text = fc.constantFrom(
  'word',
  '',
  ' x ',
  '123456',
  '1.10',
  '007',
  '1e3',
  'true',
  'null',
  'off',
  '["a"]',
  '{"a": 1}',
  '"q"',
  'a: b #c',
  'x\ny',
  '07:32:00',
);
const typed = fc.oneof(
  text,
  fc.constantFrom<ConfigValue>(0, 8080, -1.5, true, false),
  fc.array(fc.oneof(text, fc.record({ url: text }, { noNullPrototype: true })), { maxLength: 3 }),
);
const VALUES: Record<Format, fc.Arbitrary<ConfigValue>> = {
  json: fc.oneof({ arbitrary: typed, weight: 9 }, fc.constant(null)),
  yaml: fc.oneof({ arbitrary: typed, weight: 9 }, fc.constant(null)),
  toml: typed,
  properties: fc.oneof(text, fc.array(text, { minLength: 1, maxLength: 3 })),
  env: text,
};
const WRITERS: Record<Format, (tree: ConfigTree) => string> = {
  json: (tree) => JSON.stringify(tree, undefined, 2),
  yaml: (tree) => toYaml(tree),
  toml: (tree) => toToml(tree),
  properties: (tree) => propertiesText(new Map(propertiesOf(tree))),
  env: (tree) =>
    Object.entries(tree)
      .map(([name, value]) => `${name}='${value as string}'\n`)
      .join(''),
};

function treeOf(format: Format, model: Model): ConfigTree {
  const tree: Record<string, unknown> = PATHS[format] === NESTED ? { ...EMPTY } : { FIRST: 'x' };
  for (const [path, value] of model.values())
    path.slice(0, -1).reduce((at, step) => (at[step] ??= {}) as typeof tree, tree)[path.at(-1)!] = value;
  return tree as ConfigTree;
}

/** Returns the edit for an action, and makes it in the model. */
async function editOf(
  store: ConfigStore,
  action: string,
  [path, value]: Entry,
  model: Model,
  [from, to]: readonly [string, string],
): Promise<KeyEdit | undefined> {
  const name = path.join('.');
  const old = model.get(name)?.[1];
  if (action === 'unset') return model.delete(name) ? { name, unset: true } : undefined;
  if (action.startsWith('{')) return typeof old === 'string' ? { name, text: action + old, type: 'string' } : undefined;
  const { keys: present } = await stage.run(store.keys.list(to));
  // A secret is always a string.
  if (typeof value !== 'string' && present.some((key) => key.name === name && key.isSecret)) return undefined;
  if (action === 'type' && (typeof old !== 'string' || typeof value !== 'string' || value.startsWith('"')))
    return undefined;
  model.set(name, [path, value]);
  if (action === 'type') return { name, text: value as string };
  if (action === 'set') return { name, path, text: JSON.stringify(value), type: 'json' };
  const { keys } = await stage.run(store.keys.list(from));
  const { differences } = await stage.run(store.keys.compare(to, keys.map(portableKeyOf)));
  return differences.find((each) => each.name === name)?.edit;
}

it.each(SOURCE_FORMATS.filter((format) => format !== 'text'))('changes only the given key of %s', async (format) => {
  const store = stage.store(client, { keys: KeyRing.parse(`k:${Buffer.alloc(32, 7).toString('base64')}`) });
  const entry = fc.tuple(fc.constantFrom(...PATHS[format]), VALUES[format]);
  const action = fc.constantFrom('set', 'type', 'promote', 'unset', '{encrypt}', '{unencrypted}');
  const modelOf = (entries: readonly Entry[]): Model => new Map(entries.map((each) => [each[0].join('.'), each]));
  const write = (scope: string, model: Model): Promise<unknown> =>
    stage.run(
      store.publish({
        scope,
        force: true,
        changes: [{ name: 'main', format, content: WRITERS[format](treeOf(format, model)) }],
      }),
    );
  let count = 0;
  await fc.assert(
    fc.asyncProperty(
      fc.array(entry, { maxLength: 8 }),
      fc.array(fc.tuple(action, entry), { minLength: 6, maxLength: 10 }),
      async (first, steps) => {
        count += 1;
        const scopes = [`staging/app-${count}`, `prod/app-${count}`] as const;
        const model = modelOf(first);
        await write(scopes[1], model);
        for (const [kind, given] of steps) {
          if (kind === 'promote') await write(scopes[0], modelOf([given]));
          const edit = await editOf(store, kind, given, model, scopes);
          if (edit !== undefined) await stage.run(store.publish({ scope: scopes[1], changes: [], edits: [edit] }));
          const { values } = await stage.run(store.effective(scopes[1], { decrypt: true }));
          expect(values).toEqual(treeOf(format, model));
        }
      },
    ),
    { numRuns: 10 },
  );
});

it("keeps TOML's times as they are written, also through an edit", async () => {
  const store = stage.store(client);
  const times = {
    at: '07:32:00',
    day: '1979-05-27',
    local: '1979-05-27T07:32:00',
    fine: '1979-05-27T00:32:00.999999-07:00',
    ms: '08:00:00.000',
  };
  const content = Object.entries(times)
    .map(([name, time]) => `${name} = ${time}\n`)
    .join('');
  await stage.run(
    store.publish({
      scope: 'a/web',
      changes: [{ name: 'main', format: 'toml', content }],
      edits: [{ name: 'n', text: '1' }],
    }),
  );
  expect((await stage.run(store.effective('a/web'))).values).toEqual({ ...times, n: 1 });
});
