/** One member and two platforms behind nginx, which ends TLS and otherwise has its default settings. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DEFAULT_PORT_RANGE, startCorral, takeFreePorts, TestProcess } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { CORRAL } from '../../../system/e2e/nest/secured-platform.js';

/** A client reads its CA file again after 10 s. */
const REREAD_MS = 11_000;

/** Makes a certificate that is its own CA, and adds it to the clients' file. */
function addCa(folder: string, name: string): void {
  const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem`;
  execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'ignore' });
  appendFileSync(join(folder, 'ca.pem'), readFileSync(join(folder, 'cert.pem')));
}

async function startPlatform(folder: string, port: number, memberPort: number): Promise<TestProcess> {
  const [file, tokenFile, off] = [
    join(folder, `${port}.yaml`),
    join(folder, `tokens-${port}.yaml`),
    { enabled: false },
  ];
  const grants = [{ role: 'writer', namespace: 'shop', services: '*' }];
  writeFileSync(
    tokenFile,
    JSON.stringify({ tokens: [{ name: 'team', sha256: createHash('sha256').update('team').digest('hex'), grants }] }),
  );
  writeFileSync(
    file,
    JSON.stringify({
      platform: { connect: `127.0.0.1:${memberPort}`, http: { port }, auth: { tokenFile }, grpc: off, dns: off },
    }),
  );
  const program = new TestProcess(process.execPath, [CORRAL, 'platform', file]);
  await until(
    'the platform is ready',
    () => fetch(`http://127.0.0.1:${port}/health/ready`),
    ({ ok }) => ok,
  );
  return program;
}

export async function startProxiedCluster(folder: string) {
  const member = await startCorral();
  const [front, one, other, linkPort] = (await takeFreePorts(DEFAULT_PORT_RANGE, 4)) as [
    number,
    number,
    number,
    number,
  ];
  let isCut = false;
  const link = createServer((near) => {
    const far = connect(member.clientPort, '127.0.0.1');
    const pass = (from: Socket, to: Socket) =>
      from
        .on('data', (bytes) => isCut || to.write(bytes))
        .on('error', () => undefined)
        .on('close', () => to.destroy());
    pass(near, far);
    pass(far, near);
  }).listen(linkPort, '127.0.0.1');
  const platforms = await Promise.all([
    startPlatform(folder, one, linkPort),
    startPlatform(folder, other, member.clientPort),
  ]);
  addCa(folder, 'first');
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off; pid nginx.pid; events {} http { access_log off;
      upstream localhost { server 127.0.0.1:${one}; server 127.0.0.1:${other}; }
      server { listen 127.0.0.1:${front} ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem; location / { proxy_pass http://localhost; } } }`,
  );
  const startNginx = () => new TestProcess('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr']);
  let nginx = startNginx();
  return {
    variables: {
      CORRAL_URL: `https://127.0.0.1:${front}`,
      CORRAL_TOKEN: 'team',
      CORRAL_CA_FILE: join(folder, 'ca.pem'),
    },
    cutOffPlatform: () => void (isCut = true),
    changeCa: async () => {
      addCa(folder, 'second');
      await delay(REREAD_MS);
      await nginx.stop();
      nginx = startNginx();
    },
    stop: async () => {
      await Promise.all([nginx.stop(), ...platforms.map((platform) => platform.kill())]);
      link.close();
      await member.stop();
    },
  };
}
