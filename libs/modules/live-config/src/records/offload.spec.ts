import { expect, it, jest } from '@jest/globals';
import { budgetOf } from '../values/background/run-in-background.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import { KeyMissingError, ParseError, TooLargeError } from '../values/errors.js';
import { parseContent } from '../values/formats/parse.js';
import { checkNewSchema } from '../values/validation/check-schemas.js';
import { clearDocument, decryptAhead, levelsOf, storedDocument } from './levels.js';
import { convertInBackground, diffInBackground, rewriteSecrets } from './offload.js';

jest.setTimeout(120_000);

const scope = { namespace: 'shop', application: 'web' };
const ringOf = (id: string): KeyRing => new KeyRing([{ id, key: Buffer.alloc(32, id) }]);
const lines = (count: number, separator = ':'): string =>
  Array.from({ length: count }, (_, index) => `k${index}${separator} ${index}\n`).join('');
const large = {
  name: 'main',
  format: 'yaml',
  content: `p: "{encrypt}hunter2"\n${lines(1000)}`,
  encrypted: false,
} as const;

it('encrypts and decrypts a large document in a thread, and keeps the types of errors', async () => {
  const { content } = await rewriteSecrets('encrypt', large, scope, ringOf('a'));
  expect(content).not.toContain('hunter2');
  const stored = storedDocument(
    { ...large, content: { hash: 'h', sizeBytes: 1, encoding: 'plain', parts: 1 } },
    content,
  );
  const [opened] = await decryptAhead([stored], scope, ringOf('a'));
  expect(levelsOf([clearDocument(opened!, scope, undefined)])[0]?.value).toMatchObject({ p: 'hunter2', k999: 999 });
  expect(JSON.stringify(stored)).not.toContain('hunter2');
  await expect(decryptAhead([stored], scope, ringOf('b'))).rejects.toBeInstanceOf(KeyMissingError);
});

it('compares and converts large documents', async () => {
  const changed = { ...large, hash: 'b', content: large.content.replace('k7: 7', 'k7: 8') };
  const [diff] = await diffInBackground(scope, [{ ...large, hash: 'a' }], [changed]);
  expect(diff?.values).toEqual([{ path: '/k7', kind: 'changed', before: 7, after: 8 }]);
  const toml = lines(5000, ' =');
  expect(
    JSON.parse((await convertInBackground({ format: 'toml', content: toml }, 'main', budgetOf(scope))).content),
  ).toMatchObject({
    k4999: 4999,
  });
  await expect(
    convertInBackground({ format: 'toml', content: `${toml}=` }, 'main', budgetOf(scope)),
  ).rejects.toBeInstanceOf(ParseError);
});

it('checks limits before it compiles a schema or builds a document', async () => {
  const properties = Array.from({ length: 1001 }, (_, index) => [`k${index}`, { pattern: `^a${index}` }]);
  await expect(
    checkNewSchema({ properties: Object.fromEntries(properties) }, 'schema', budgetOf(scope)),
  ).rejects.toBeInstanceOf(TooLargeError);
  // The missing bracket at the end is never reached.
  expect(() => parseContent('yaml', `[${'1,'.repeat(400_000)}`, 'main')).toThrow('number of values in main');
});
