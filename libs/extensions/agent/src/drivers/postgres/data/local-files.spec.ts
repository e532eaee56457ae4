import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { findLocalEntries } from './local-files.js';

const home = mkdtempSync(join(tmpdir(), 'corral-local-files-'));
afterAll(() => rmSync(home, { recursive: true }));

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }
}

it('finds what the settings name, also through included files, and nothing of the database itself', () => {
  const empty = ['ssl/server.key', 'my keys/ca', 'bin/unlock', 'crls/1', 'admins', 'client/key', 'unnamed/file'];
  write(Object.fromEntries([...empty, 'log/1', 'pg_wal/1', 'PG_VERSION'].map((name) => [`data/${name}`, ''])));
  write({
    'etc/postgresql.conf': `include_dir 'more'\nlog_min_messages = log\n# ssl_key_file = 'unnamed/file'\n`,
    'etc/more/tls.conf': `ssl_key_file = 'ssl/server.key' # its own\ninclude '${home}/data/extra/settings'\n`,
    'data/extra/settings': `ssl_ca_file='my keys/ca'\nssl_crl_dir = crls\ninclude 'settings'\n`,
    'data/postgresql.auto.conf': `ssl_passphrase_command = 'bin/unlock %p'\narchive_command = 'cat PG_VERSION pg_wal/1'\n`,
    'data/pg_hba.conf': 'host all @admins all scram-sha-256\n',
  });
  const found = findLocalEntries(join(home, 'data'), join(home, 'etc/postgresql.conf'), [join(home, 'data/client/key')]);
  expect(found.sort().join()).toBe('admins,bin,client,crls,extra,my keys,pg_hba.conf,postgresql.auto.conf,ssl');
});
