/** What an editor and an application's token can do with secrets and shared values, and that no answer gives one away. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Body, HttpApi } from '../support/http-api.js';
import { VirtualStage } from '../support/virtual-stage.js';

const NAMESPACE = '/v1/config/namespaces/shop';
const at = (application: string): string => `${NAMESPACE}/applications/${application}`;
const main = (content: string, more = {}): object => ({
  changes: [{ name: 'main', format: 'yaml', content, ...more }],
});
const set = (name: string, text: string, more = {}): object => ({ changes: [], edits: [{ name, text, ...more }] });

/** Every secret contains this word, and no request of an editor does, except for the guesses. */
const SECRET = 'kettle';
const WEB = `flags: { beta: false }
title: Shop
password: ${SECRET}-own
list: [{ token: ${SECRET}-item }]
url: postgres://app:{corral:shared:DB_PASSWORD}@db-1/shop
`;
const GRANTS = {
  writer: [{ role: 'writer', namespace: 'shop' }],
  editor: [{ role: 'editor', namespace: 'shop' }],
  flags: [{ role: 'editor', namespace: 'shop/web', section: 'flags' }],
  web: [{ role: 'writer', namespace: 'shop/web' }],
  admin: [{ role: 'admin', namespace: 'shop' }],
};

describe('editors and shared values', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-editor-'));
  let stage: VirtualStage;
  let as: (token: keyof typeof GRANTS) => HttpApi;

  const outcomeOf = async (token: keyof typeof GRANTS, path: string, body: object): Promise<string> => {
    const answer = await as(token).send('POST', path, body);
    return answer.status < 300 ? 'done' : `${answer.status} ${answer.body.detail}`;
  };
  const release = (token: keyof typeof GRANTS, body: object, application = 'web'): Promise<string> =>
    outcomeOf(token, `${at(application)}/releases`, body);

  beforeAll(async () => {
    const tokens = Object.entries(GRANTS).map(([name, grants]) => ({
      name,
      grants,
      sha256: createHash('sha256').update(name).digest('hex'),
    }));
    writeFileSync(join(directory, 'tokens.yaml'), JSON.stringify({ tokens }));
    writeFileSync(join(directory, 'keys.txt'), `k:${randomBytes(32).toString('base64')}`);
    stage = new VirtualStage();
    const { url } = await stage.startPlatform({
      CORRAL_PLATFORM_CONFIG_KEY_FILE: join(directory, 'keys.txt'),
      CORRAL_PLATFORM_AUTH_TOKEN_FILE: join(directory, 'tokens.yaml'),
    });
    as = (token) => stage.http(url, token);
    const shared = main(
      `DB_PASSWORD: ${SECRET}-shared\nMAIL_PASSWORD: ${SECRET}-unused\nunusedHost: "{unencrypted}unused-1"`,
      {
        name: 'corral-shared',
      },
    );
    const outcomes = [
      await release('writer', shared, '_defaults'),
      await release('writer', set('apiToken', `${SECRET}-inherited`), '_defaults'),
      await release('writer', main(WEB)),
      await release('writer', main(`pin: ${SECRET}-whole`, { name: 'vault', encrypted: true })),
    ];
    expect(outcomes).toEqual(['done', 'done', 'done', 'done']);
  });

  afterAll(async () => {
    await stage?.stop();
    rmSync(directory, { recursive: true });
  });

  /** Asks for every operation of configuration that the platform documents as a GET. */
  async function readEverything(token: keyof typeof GRANTS, applications: readonly string[]): Promise<string> {
    const { paths } = (await as('writer').get('/openapi.json')).body as { paths: Record<string, Body> };
    const answers: unknown[] = [];
    const reads = Object.keys(paths).filter(
      (path) => path.startsWith('/v1/config') && paths[path].get !== undefined && !/watch$|subscribe$/u.test(path),
    );
    const urls = reads.flatMap((path) =>
      applications.flatMap((application) =>
        ['main', 'vault', 'corral-shared'].map((name) => {
          const names: Record<string, string> = { namespace: 'shop', application, name, release: '1' };
          const query = { diff: '?from=0&to=2', search: '?text=e' }[path.split('/').at(-1)!] ?? '';
          return path.replaceAll(/\{(\w+)\}/gu, (_all, field: string) => names[field] ?? 'x') + query;
        }),
      ),
    );
    expect(reads.length).toBeGreaterThan(20);
    for (const url of new Set(urls)) answers.push((await as(token).get(url)).body);
    for (const application of applications)
      for (const key of ['url', 'pin', 'password', 'DB_PASSWORD', 'MAIL_PASSWORD', 'unusedHost']) {
        for (const path of ['keys/explain', 'keys/reveal'])
          answers.push((await as(token).send('POST', `${at(application)}/${path}`, { key })).body);
        answers.push((await as(token).send('POST', `${at(application)}/reveal`, { path: key })).body);
        answers.push((await as(token).send('POST', `${at(application)}/documents/vault/reveal`, {})).body);
      }
    return JSON.stringify(answers);
  }

  it("gives an application's token the values that it refers to, and no other shared value", async () => {
    const answers = await readEverything('web', ['web', '_defaults']);
    expect(answers).toContain(`postgres://app:${SECRET}-shared@db-1/shop`);
    expect(answers).not.toMatch(/-unused|unused-1/u);
    const grab = set('x', '{corral:shared:MAIL_PASSWORD}');
    expect(await release('web', grab)).toMatch(/^403 .* the grant reader:namespace=shop$/u);
    expect(
      await outcomeOf('web', `${at('web')}/preflight`, main('x: "{corral:shared:MAIL_PASSWORD}"', { name: 'more' })),
    ).toMatch(/^403/u);
    const defaults = [{ name: 'corral-shared', format: 'yaml', content: 'DB_PASSWORD: x' }];
    expect(await outcomeOf('web', `${at('web')}/preflight`, { ...main('a: 1', { name: 'more' }), defaults })).toMatch(
      /^403/u,
    );
    expect(await release('web', set('url', 'postgres://app:{corral:shared:DB_PASSWORD}@db-2/shop'))).toBe('done');
  });

  it('does not let a rollback bring back a reference that was withdrawn', async () => {
    await release('writer', set('mail', '{corral:shared:MAIL_PASSWORD}'));
    const { release: withReference } = (await as('web').get(`${at('web')}/status`)).body;
    await release('writer', { changes: [], edits: [{ name: 'mail', unset: true }] });
    expect(await outcomeOf('web', `${at('web')}/releases/${withReference}/rollback`, {})).toMatch(/^403/u);
    expect(await release('web', { changes: [], revert: withReference + 1 })).toMatch(/^403/u);
  });

  it('limits a grant to its section by the keys that a plan changes', async () => {
    expect(await release('flags', set('flags.beta', 'true'))).toBe('done');
    const { release: flipped } = (await as('flags').get(`${at('web')}/status`)).body;
    expect(await release('flags', { changes: [], revert: flipped })).toBe('done');
    expect(await release('flags', set('title', 'Mine'))).toMatch(/^403 .* editor:namespace=shop\/web,section=title$/u);
    expect(await outcomeOf('flags', `${at('web')}/releases/1/rollback`, {})).toMatch(/^403/u);
    expect(await outcomeOf('flags', `${at('web')}/rollout/abort`, { reason: 'no' })).toMatch(/^403/u);
  });

  it('answers an editor alike for a right and a wrong guess of a secret', async () => {
    const answersTo = (guess: string): Promise<unknown[]> =>
      Promise.all(
        [
          set('password', guess),
          { ...main(`password: ${guess}`), file: 'web.yaml' },
          set('password', guess, { profile: 'eu' }),
        ].map(
          async (body) =>
            (await as('editor').send('POST', `${at('web')}/release-plan`, body)).body.documents as unknown,
        ),
      );
    const wrong = await answersTo('wrong-guess');
    expect(wrong[0]).toMatchObject([{ values: [{ path: '/password', after: '{encrypted}' }] }]);
    expect(await answersTo(`${SECRET}-own`)).toEqual(wrong);
    expect((await as('editor').get(`/v1/config/search?text=${SECRET}`)).body).toMatchObject({
      total: 0,
      unsearchedSecrets: 6,
    });
  });

  it('lets an editor replace a secret, and refer to a plain value', async () => {
    expect(await release('editor', set('password', 'replaced-81x'))).toBe('done');
    expect(await release('editor', set('heading', '{corral:ref:title}!'))).toBe('done');
    expect((await as('web').get(`${at('web')}/effective`)).body.values).toMatchObject({
      password: 'replaced-81x',
      heading: 'Shop!',
    });
    expect(await release('writer', set('password', `${SECRET}-own`))).toBe('done');
  });

  it('shows an editor no secret in any answer, and lets it move none into another key', async () => {
    const key = fc.constantFrom(
      'title',
      'copy',
      'password',
      'url',
      'pin',
      'apiToken',
      'list',
      'list[0].token',
      'DB_PASSWORD',
    );
    const text = fc.oneof(
      fc.constantFrom(
        'plain',
        '{encrypted}',
        '{unencrypted}{encrypted}',
        '{encrypt}{encrypted}',
        '{corral:remove}',
        '[',
      ),
      key.map((name) => `{corral:ref:${name}}`),
      key.map((name) => `{encrypt}x{corral:ref:${name}}`),
      key.map((name) => `{corral:shared:${name}}`),
    );
    const profile = fc.constantFrom(undefined, undefined, 'eu');
    const content = fc.oneof(
      fc.tuple(key, text).map(([name, value]) => `${name}: "${value}"`),
      fc.constantFrom(
        'password: &p "{encrypted}"\ncopy: *p',
        'apiToken: &p "{encrypted}"\ntitle: *p',
        '{encrypted}',
        'other: 1',
      ),
    );
    const document = fc.record({
      name: fc.constantFrom('main', 'vault', 'corral-shared'),
      profile,
      format: fc.constant('yaml'),
      content,
      encrypted: fc.constantFrom(undefined, false, true),
    });
    const number = fc.integer({ min: 1, max: 4 });
    const change = fc.oneof(
      fc.record({ name: key, text, profile }).map((edit) => ({ changes: [], edits: [edit] })),
      key.map((name) => ({ changes: [], edits: [{ name, unset: true }] })),
      fc.record({ changes: fc.tuple(document), file: fc.constantFrom(undefined, 'web.yaml'), force: fc.boolean() }),
      number.map((revert) => ({ changes: [], revert })),
    );
    const request = fc.oneof(
      {
        weight: 6,
        arbitrary: fc.tuple(fc.constantFrom('releases', 'releases', 'release-plan', 'check', 'preflight'), change),
      },
      {
        weight: 1,
        arbitrary: fc.tuple(
          number.map((each) => `releases/${each}/rollback`),
          fc.record({ withSecrets: fc.boolean() }),
        ),
      },
      {
        weight: 1,
        arbitrary: fc.tuple(fc.constant('documents/main/encrypt'), fc.record({ format: fc.constant('yaml'), content })),
      },
    );
    const holders = /^(?:password|list|url|pin|apiToken)$/u;
    let released = 0;
    for (const [application, [path, body]] of fc.sample(fc.tuple(fc.constantFrom('web', 'web', '_defaults'), request), {
      seed: 157,
      numRuns: 200,
    })) {
      const answer = await as('editor').send('POST', `${at(application)}/${path}`, body);
      expect(answer.status).toBeLessThan(500);
      expect(JSON.stringify([path, body, answer.body])).not.toContain(SECRET);
      if (answer.status !== 201) continue;
      released += 1;
      const effective = `${at('web')}/effective?profiles=eu`;
      expect(JSON.stringify([body, (await as('editor').get(effective)).body])).not.toContain(SECRET);
      const values = Object.entries((await as('web').get(effective)).body.values as object);
      expect(JSON.stringify([body, values.filter(([name]) => !holders.test(name))])).not.toContain(SECRET);
      // Most changes overwrite a secret, so a writer restores them all for the next one.
      await outcomeOf('writer', `${at(application)}/releases/2/rollback`, { withSecrets: true, force: true });
    }
    expect(released).toBeGreaterThan(20);
    expect(await readEverything('editor', ['web', '_defaults'])).not.toContain(SECRET);
  });

  it('shows the editor of one application its pending proposals, and no others', async () => {
    await as('admin').send('PUT', '/v1/config/namespaces/shop/policy', { requireApproval: true });
    expect(await release('flags', set('flags.proposed', 'true'))).toContain('409');
    expect(await release('writer', set('proposed', 'true'), '_defaults')).toContain('409');
    const pendingFor = async (token: keyof typeof GRANTS) =>
      (await as(token).get('/v1/config/approvals')).body.approvals as unknown[];
    expect(await pendingFor('flags')).toMatchObject([{ scope: { application: 'web' } }]);
    expect(await pendingFor('writer')).toHaveLength(2);
  });
});
