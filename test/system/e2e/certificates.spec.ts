/**
 * OpenSSL verifies the certificates that `corral init` and `corral certificate` issue, with the strict checks that Python 3.13 turns on.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { needsOpenssl } from '../apache/client/certificates.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';

const cwd = mkdtempSync(join(tmpdir(), 'corral-certificates-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const run = (program: string, args: string[]) => execFileSync(program, args, { cwd, encoding: 'utf8', stdio: 'pipe' });
const corral = (line: string) =>
  run(process.execPath, [join(repositoryRoot(), 'apps/cli/bin/corral.js'), ...line.split(' ')]);
const openssl = (line: string) => run('openssl', line.split(' '));

describeWith('a certificate passes strict verification', [needsOpenssl], () => {
  it('from a new installation', () => {
    corral('init --production site --members m1,m2,m3 --platforms p');
    expect(openssl('verify -x509_strict -CAfile site/ca/ca.pem site/member-1/tls.pem')).toMatch(/OK\n$/);
  });

  it.each([
    ['p256', 'ec -pkeyopt ec_paramgen_curve:P-256'],
    ['p384', 'ec -pkeyopt ec_paramgen_curve:P-384'],
    ['ed25519', 'ed25519'],
    ['rsa', 'rsa:2048'],
  ])("from an operator's own %s authority", (name, key) => {
    mkdirSync(join(cwd, name));
    const usage = '-addext keyUsage=critical,keyCertSign';
    openssl(
      `req -x509 -newkey ${key} -nodes -subj /C=DE/O=Shop/CN=CA ${usage} -keyout ${name}/ca.key -out ${name}/ca.pem`,
    );
    writeFileSync(join(cwd, name, 'tls.pem'), corral(`certificate billing --ca ${name} --hosts localhost`));
    expect(openssl(`verify -x509_strict -verify_hostname localhost -CAfile ${name}/ca.pem ${name}/tls.pem`)).toMatch(
      /OK\n$/,
    );
  });
});
