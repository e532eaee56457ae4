import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_PORT_RANGE, takeFreePorts, TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { until } from '../../../harness/until.js';

export const CORRAL = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const GRANTS = [{ role: 'writer', namespace: 'shop', services: '*', locks: '*' }];

export interface SecuredPlatform {
  readonly program: TestProcess;
  /** These are the variables of the example manifest for Kubernetes. */
  readonly variables: Readonly<Record<'CORRAL_CA_FILE' | 'CORRAL_TOKEN_FILE' | 'CORRAL_URL', string>>;
  /** Gives the services a new token, and revokes the previous one. */
  rotateToken(token: string): void;
}

/** Starts a platform with TLS and a token, whose files are in `folder`. It requires `openssl`. */
export async function startSecuredPlatform(connect: string, folder: string): Promise<SecuredPlatform> {
  const pathOf = (name: string): string => join(folder, name);
  const [certFile, keyFile, tokenFile] = [pathOf('cert.pem'), pathOf('key.pem'), pathOf('tokens.yaml')];
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=corral -addext subjectAltName=IP:127.0.0.1'.split(' ');
  execFileSync('openssl', [...request, '-keyout', keyFile, '-out', certFile], { stdio: 'ignore' });
  const rotateToken = (token: string): void => {
    const sha256 = createHash('sha256').update(token).digest('hex');
    writeFileSync(tokenFile, JSON.stringify({ tokens: [{ name: 'service', sha256, grants: GRANTS }] }));
    writeFileSync(pathOf('token'), `${token}\n`);
  };
  rotateToken('first');
  const [port] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
  writeFileSync(pathOf('keys.txt'), `1:${Buffer.alloc(32, 1).toString('base64')}`);
  const off = { enabled: false };
  const platform = { connect, http: { port }, tls: { certFile, keyFile }, auth: { tokenFile }, grpc: off, dns: off };
  writeFileSync(
    pathOf('platform.yaml'),
    JSON.stringify({ platform: { ...platform, config: { keyFile: pathOf('keys.txt') } } }),
  );
  const program = new TestProcess(process.execPath, [CORRAL, 'platform', pathOf('platform.yaml')]);
  const variables = {
    CORRAL_URL: `https://127.0.0.1:${port}`,
    CORRAL_TOKEN_FILE: pathOf('token'),
    CORRAL_CA_FILE: certFile,
  };
  const publish = async (): Promise<boolean> => {
    const command = [CORRAL, 'config', 'set', 'shop/pricing', 'discount=1'];
    const setting = new TestProcess(process.execPath, command, { environment: variables });
    await setting.ended();
    return setting.exitCode === 0;
  };
  await until('the platform takes a release', publish, Boolean);
  return { program, variables, rotateToken };
}
