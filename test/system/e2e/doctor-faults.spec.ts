/** `corral doctor` on installations whose files are missing or invalid, and what the command prints when it crashes. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { returnPorts, takeFreePorts } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';

const MAIN = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const SECRET = 'hunter2';
const directory = mkdtempSync(join(tmpdir(), 'corral-doctor-'));
const at = (name: string): string => join(directory, name);
/** Nothing listens at this port. */
let port = 0;

beforeAll(async () => {
  [port = 0] = await takeFreePorts({ first: 25_000, last: 25_999 }, 1);
  writeFileSync(at('invalid'), `:${SECRET}\n`);
  mkdirSync(at('directory'));
});

afterAll(() => {
  returnPorts([port]);
  rmSync(directory, { recursive: true });
});

function node(...args: string[]): Promise<{ code: unknown; out: string; err: string }> {
  const { NODE_OPTIONS: _testRunners, ...env } = process.env;
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env }, (error, out, err) => resolve({ code: error?.code ?? 0, out, err }));
  });
}

/** Runs `corral doctor` on these settings, and returns the problems by the setting that they concern. */
async function doctor(settings: object): Promise<Record<string, string>> {
  writeFileSync(at('corral.yaml'), JSON.stringify(settings));
  const { code, err, out } = await node(MAIN, 'doctor', at('corral.yaml'), '--output', 'json');
  expect({ code, err: err.slice(0, 500) }).toEqual({ code: 1, err: '' });
  expect(out).not.toContain(SECRET);
  const { findings } = JSON.parse(out) as { findings: Record<'fix' | 'where' | 'why', string>[] };
  const faults = findings.filter(({ why }) => /^(The server cannot start|Logins fail|Audit events are lost)/.test(why));
  return Object.fromEntries(
    faults.map(({ fix, where, why }) => [/\((.*)\)$/.exec(where)?.[1] ?? where, `${why} => ${fix}`]),
  );
}

const platform = (settings: object): object => ({
  platform: { http: { port }, grpc: { enabled: false }, ...settings },
});

it.each([
  ['missing', 'correct its path'],
  ['directory', 'correct its path'],
  ['invalid/below', 'correct its path'],
  ['invalid', 'correct the file'],
])('reports every file of a member and a platform that is unusable: %s', async (name, remedy) => {
  const file = at(name);
  const faults = await doctor({
    data: { directory: at('data') },
    clients: { plainEnabled: false, tlsPort: port, tlsAddress: '127.0.0.1' },
    admin: { enabled: false },
    tls: { certFile: file, caFile: file },
    ensemble: { secretFile: file, tls: { certFile: file } },
    security: { tokenFile: file, saslUsersFile: file },
    ...platform({
      connect: `127.0.0.1:${port}`,
      connectTls: { caFile: file, certFile: file },
      auth: { tokenFile: file, credentialFile: file },
      tls: { certFile: file },
      config: { keyFile: file },
    }),
  });
  expect(Object.keys(faults)).toEqual([
    ...['tls', 'ensemble.tls', 'ensemble.secretFile', 'security.saslUsersFile', 'security.tokenFile'],
    ...['auth.tokenFile', 'config.keyFile', 'auth.credentialFile', 'tls', 'connectTls'].map((key) => `platform.${key}`),
  ]);
  for (const fault of Object.values(faults)) expect(fault).toContain(remedy);
  for (const fault of Object.values(faults)) expect(fault).toContain(file);
});

it('reports data and log directories that a start could not use, and creates none', async () => {
  const member = { clients: { port }, admin: { enabled: false } };
  const data = { directory: at('absent'), logDirectory: at('invalid/log') };
  expect(await doctor({ ...member, data })).toEqual({
    'data.logDirectory': expect.stringContaining(`${at('invalid')} is not a directory`),
  });
  expect(await doctor({ ...member, data: { directory: at('absent'), createDirectories: false } })).toEqual({
    'data.directory': expect.stringContaining('does not exist, and the configuration says not to create it'),
  });
  expect(existsSync(at('absent'))).toBe(false);
});

it('reports audit directories that cannot be written', async () => {
  const audit = { enabled: true, directory: at('invalid/audit') };
  const member = { data: { directory: at('data') }, clients: { port }, admin: { enabled: false } };
  const lost = expect.stringContaining(`Audit events are lost: ${audit.directory} is not writable`);
  expect(await doctor({ ...member, audit, ...platform({ audit }) })).toEqual({
    'audit.directory': lost,
    'platform.audit.directory': lost,
  });
});

it('does not quote a key that stands in the place of its id', async () => {
  writeFileSync(at('keys.txt'), `${SECRET.padEnd(43, 'A')}=:key-1\n`);
  expect(await doctor(platform({ config: { keyFile: at('keys.txt') } }))).toEqual({
    'platform.config.keyFile': expect.stringContaining('key id in entry 1'),
  });
});

it('reports a token with an invalid hash, by its line', async () => {
  writeFileSync(at('tokens.yaml'), 'tokens:\n  - name: ci\n    sha256: abc\n    grants: []\n');
  expect(await doctor(platform({ auth: { tokenFile: at('tokens.yaml') } }))).toEqual({
    'platform.auth.tokenFile': expect.stringMatching(/tokens\.yaml:\d: .*sha256/),
  });
});

it("reports the key set of a token's issuer, and the secret of a webhook", async () => {
  const issuers = [{ issuer: 'ci', audience: 'corral', keysFile: 'invalid' }];
  writeFileSync(at('issuers.yaml'), JSON.stringify({ tokens: [], issuers }));
  expect(await doctor(platform({ auth: { tokenFile: at('issuers.yaml') } }))).toEqual({
    keysFile: expect.stringContaining('JSON Web Key Set'),
  });
  const hook = { url: `http://127.0.0.1:${port}`, secretFile: at('missing') };
  expect(await doctor(platform({ webhooks: { hook } }))).toEqual({
    'platform.webhooks.hook': expect.stringContaining('correct its path'),
  });
});

it.each([
  ['throws', 'throw new Error("unforeseen")'],
  ['rejects', 'void Promise.reject(new Error("unforeseen"))'],
])('prints the stack, but not the source line, when minified code %s', async (_, statement) => {
  writeFileSync(at('fault.cjs'), `process.once('beforeExit',()=>{/*${'minified '.repeat(500)}*/${statement}});`);
  const { code, err } = await node('--require', at('fault.cjs'), MAIN, 'version');
  expect([code, err]).toEqual([1, expect.stringMatching(/^corral: internal error.*\nError: unforeseen\n +at /)]);
  expect(err).not.toContain('minified');
});
