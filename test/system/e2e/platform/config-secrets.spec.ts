/** Secrets in the audit log's files, and through the CLI. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunningProgram, startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { Stage } from './stage.js';

const at = (application: string): string => `/v1/config/namespaces/shop/applications/${application}`;
const changes = (content: string, more = {}): object[] => [{ name: 'main', format: 'yaml', content, ...more }];
const directory = mkdtempSync(join(tmpdir(), 'corral-secrets-'));
const keys = { CORRAL_CONFIG_KEYS: `k:${randomBytes(32).toString('base64')}` };

let stage: Stage;
let viewer: HttpApi;
let reader: HttpApi;
let writer: HttpApi;

beforeAll(async () => {
  const roles = ['viewer', 'reader', 'writer'];
  const tokens = roles.map((role) => ({
    name: role,
    sha256: createHash('sha256').update(role).digest('hex'),
    grants: [{ role, namespace: 'shop' }],
  }));
  writeFileSync(join(directory, 'tokens.yaml'), JSON.stringify({ tokens }));
  stage = new Stage(await startCorral());
  const { url } = await stage.startPlatform({
    ...keys,
    CORRAL_PLATFORM_AUTH_TOKEN_FILE: join(directory, 'tokens.yaml'),
    CORRAL_PLATFORM_AUDIT_ENABLED: 'true',
    CORRAL_PLATFORM_AUDIT_DIRECTORY: join(directory, 'audit'),
  });
  [viewer, reader, writer] = roles.map((role) => new HttpApi(url, role)) as [HttpApi, HttpApi, HttpApi];
  await writer.send('POST', `${at('web')}/releases`, { changes: changes('pool: 5\npassword: "{encrypt}hunter2"') });
}, 120_000);

afterAll(async () => {
  await stage?.stop();
  rmSync(directory, { recursive: true });
});

async function corral(...args: string[]): Promise<RunningProgram> {
  const command = new RunningProgram('apps/cli/bin/corral.js', ['config', ...args, '--server', stage.connect], keys);
  await command.ended();
  return command;
}

it('records each reveal, without the secret', async () => {
  expect((await reader.send('POST', `${at('web')}/reveal`, { path: 'password' })).body).toEqual({ value: 'hunter2' });
  expect((await reader.send('POST', `${at('web')}/documents/main/reveal`, {})).body.content).toContain(
    '{encrypt}hunter2',
  );
  const audit = await until(
    'the audit log has both',
    async () =>
      readdirSync(join(directory, 'audit'))
        .map((log) => readFileSync(join(directory, 'audit', log), 'utf8'))
        .join(''),
    (text) => text.match(/token:reader.*reveal/gu)?.length === 2,
  );
  expect(audit).not.toContain('hunter2');
  await until(
    'the recent changes have it',
    () => viewer.get('/v1/changes'),
    ({ body }) => JSON.stringify(body).includes('revealed password'),
  );
});

it('keeps a document encrypted, and its values, whatever the CLI does to it', async () => {
  await writer.send('POST', `${at('vault')}/releases`, { changes: changes('password: old', { encrypted: true }) });
  const state = async (): Promise<unknown[]> => [
    (await reader.get(`${at('vault')}/documents/main`)).body.encrypted as boolean,
    (await reader.send('POST', `${at('vault')}/reveal`, { path: 'password' })).body.value as string,
  ];
  await corral('set', 'shop/vault', 'password=new');
  expect(await state()).toEqual([true, 'new']);
  for (const name of ['prod.env', 'prod.conf']) writeFileSync(join(directory, name), `password=${name}\n`);
  await corral('publish', 'shop/vault', join(directory, 'prod.env'));
  expect((await corral('publish', 'shop/vault', join(directory, 'prod.conf'))).output).toContain(
    'name the format with --format',
  );
  expect(await state()).toEqual([true, 'prod.env']);
});

it('imports nothing if an existing document would override a value', async () => {
  const source = mkdtempSync(join(directory, 'spring-'));
  for (const name of ['mail', 'till']) writeFileSync(join(source, `${name}.yml`), 'port: 81\n');
  await writer.send('POST', `${at('till')}/releases`, { changes: changes('port: 1', { name: 'old' }) });
  const { output } = await corral('import', 'spring', source, '--namespace', 'shop');
  expect(output).toContain('till: port is overridden by an existing document');
  expect((await viewer.get(`${at('mail')}/status`)).body.release).toBe(0);
});
