/** The entry point of the image, with a `corral` that prints the configuration that it is given. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../../harness/repository.js';

it("passes on the JAAS file and Kerberos configuration from Java's flags", () => {
  const home = mkdtempSync(join(tmpdir(), 'corral-entrypoint-'));
  try {
    writeFileSync(join(home, 'zoo.cfg'), 'dataDir=/data\n');
    writeFileSync(join(home, 'id'), '#!/bin/sh\necho 1000\n', { mode: 0o755 });
    writeFileSync(join(home, 'corral'), '#!/bin/sh\ncat "$2"\necho "$KRB5_CONFIG"\n', { mode: 0o755 });
    const env = {
      PATH: `${home}:${process.env['PATH']}`,
      ZOO_CONF_DIR: home,
      ZOO_DATA_DIR: home,
      JVMFLAGS: '-Xmx1g -Djava.security.auth.login.config=/conf/jaas.conf',
      SERVER_JVMFLAGS: '-Djava.security.krb5.conf=/conf/krb5.conf',
    };
    const script = join(repositoryRoot(), 'config/image/entrypoint.sh');
    expect(execFileSync('sh', [script, 'serve'], { env, encoding: 'utf8' }).split(/\n+/)).toEqual([
      'dataDir=/data',
      'java.security.auth.login.config=/conf/jaas.conf',
      '/conf/krb5.conf',
      '',
    ]);
  } finally {
    rmSync(home, { recursive: true });
  }
});
