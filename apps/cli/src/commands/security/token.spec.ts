import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { run } from '../../run.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-tokens-'));
const file = join(directory, 'tokens.yaml');
afterAll(() => rmSync(directory, { recursive: true }));

async function corral(...args: string[]) {
  const log = jest.spyOn(console, 'log').mockImplementation(() => undefined);
  const error = jest.spyOn(console, 'error').mockImplementation(() => undefined);
  jest.spyOn(process.stdout, 'write').mockImplementation((text) => {
    console.log(String(text).trimEnd());
    return true;
  });
  const code = await run(args);
  const [out, err] = [log, error].map(({ mock }) => mock.calls.map(([line]) => `${String(line)}\n`).join(''));
  jest.restoreAllMocks();
  return { code, out: out!, err };
}
const add = async (...args: string[]) =>
  appendFileSync(file, (await corral('token', 'create', ...args, '--namespace', 'shop')).out);
const list = async () => (await corral('token', 'list', file)).out;

it('tokens are added with an expiry, listed and revoked, down to the last one', async () => {
  writeFileSync(file, '# Of the shop.\ntokens:\n');
  await add('ann');
  await add('ci', '--expires-in', '2d');
  expect(await list()).toMatch(/ann +never +reader on namespace=shop\nci +\d{4}-/);
  expect(await corral('token', 'revoke', file, 'bob')).toMatchObject({
    code: 1,
    err: expect.stringContaining('no token named "bob"'),
  });
  await corral('token', 'revoke', file, 'ann');
  expect(await list()).toMatch(/grants\nci [^\n]*\n$/i);
  await corral('token', 'revoke', file, 'ci');
  await add('eve');
  expect(await list()).toMatch(/grants\neve [^\n]*\n$/i);
  expect(readFileSync(file, 'utf8')).toMatch(/^# Of the shop/);
});

it('does not report a revocation in a file that platforms would ignore', async () => {
  writeFileSync(file, 'tokens:\n');
  await add('ann');
  appendFileSync(file, 'groups:\n  - { name: operators, grants: [] }\n');
  await add('bob');
  const before = readFileSync(file, 'utf8');
  const failure = { code: 1, out: '', err: expect.stringContaining('must be the last list of the file') };
  expect(await corral('token', 'revoke', file, 'ann')).toEqual(failure);
  expect(await corral('token', 'list', file)).toEqual(failure);
  expect(readFileSync(file, 'utf8')).toBe(before);
});

it.each(['namespace', 'services', 'locks', 'failover', 'sharding'])('grants each repeated --%s', async (part) => {
  const { out } = await corral('token', 'create', 'd', `--${part}`, 'a', `--${part}`, 'b', '-o', 'json');
  expect(JSON.parse(out)).toMatchObject({
    entry: { grants: ['a', 'b'].map((name) => ({ role: 'reader', [part]: name })) },
  });
});

it('does not extend the last of several roles to repeated scopes', async () => {
  const line = 'token create d --role reader --namespace a --role admin --namespace b';
  expect(await corral(...line.split(' '))).toEqual({ code: 2, out: '', err: expect.stringContaining('one --role') });
});
