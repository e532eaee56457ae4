/** The key that a lone server generates, through a backup and a restore. */
import { afterAll, expect, it } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

const home = mkdtempSync(join(tmpdir(), 'corral-key-'));
const started: TestProcess[] = [];
const PASSWORD = 'tea-4-two';

function start(line: string, env: NodeJS.ProcessEnv = {}): TestProcess {
  const args = [join(repositoryRoot(), 'apps/cli/bin/corral.js'), ...line.split(' ')];
  started.push(new TestProcess(process.execPath, args, { cwd: home, env: { HOME: home, ...env }, stdio: 'pipe' }));
  return started.at(-1)!;
}

async function corral(line: string): Promise<string> {
  const command = start(line);
  return `${(await command.ended()).code} ${command.output}`;
}

async function serve(directory: string, env?: NodeJS.ProcessEnv) {
  const platform = '{ enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { enabled: false } }';
  const settings = `data: { directory: ${directory} }\nclients: { port: 0 }\nadmin: { port: 0 }\nplatform: ${platform}`;
  writeFileSync(join(home, 'corral.yaml'), settings);
  const server = start('serve corral.yaml', env);
  await server.untilOutput(/platform at/);
  const [member, url] = [/clients at (\S+)/, /platform at ([^,]+)/].map((line) => line.exec(server.output)![1]!);
  const read = async (): Promise<string> =>
    (await fetch(`${url}/v1/config/namespaces/shop/applications/api/effective`)).text();
  return { server, member, url, read };
}

afterAll(async () => {
  await Promise.all(started.map((each) => each.kill()));
  rmSync(home, { recursive: true });
});

it('is named by a backup, required by a restore, and still decrypts beside a configured key', async () => {
  const first = await serve('data');
  expect(statSync(join(home, 'data/keys.txt')).mode & 0o777).toBe(0o600);
  expect(await corral(`backup empty --server ${first.member}`)).not.toContain('keys.txt');
  expect(await corral('restore empty --data-dir unused')).toMatch(/^0 /);

  await corral(`config set shop/api db.password=${PASSWORD} old.password={unencrypted}public --url ${first.url}`);
  expect(await corral(`doctor --server ${first.member}`)).toMatch(/plain text: main\/old\/password\./);
  expect(await corral(`backup copy --server ${first.member}`)).toMatch(/^0 [^]*need the key generated-.*keys.txt/);
  expect(readFileSync(join(home, 'copy'), 'latin1')).not.toContain(PASSWORD);
  expect(await corral(`restore copy --path /corral/config/shop --overwrite --server ${first.member}`)).toMatch(/^0 /);
  await first.server.stop();

  expect(await corral('restore copy --data-dir new')).toMatch(/^1 .*--key-file.*--without-key/);
  expect(await corral('restore copy --data-dir lost --without-key')).toMatch(/^0 /);
  expect(await corral('restore copy --data-dir new --key-file data/keys.txt')).toMatch(/^0 /);
  const second = await serve('new', { CORRAL_CONFIG_KEYS: `own:${Buffer.alloc(32).toString('base64')}` });
  expect(await second.read()).toContain(PASSWORD);
}, 120_000);
