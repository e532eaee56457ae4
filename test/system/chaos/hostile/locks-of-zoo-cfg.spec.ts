/** A server either enforces each restriction in its `zoo.cfg`, or does not start. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectSecurely, type SecureContextOptions } from 'node:tls';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Authority, needsOpenssl } from '../../apache/client/certificates.js';
import { DEFAULT_PORT_RANGE, returnPorts, RunningProgram, takeFreePorts } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { eventually } from '../support/eventually.js';
import { statusOf } from './raw-http.js';
import { handshakeFrame, openBare } from './socket.js';

describeWith('locks of a zoo.cfg', [needsCorral, needsOpenssl], () => {
  let home = '';
  let ports: number[] = [];
  let authority: Authority;
  const programs: RunningProgram[] = [];

  const serve = (name: string, lines: readonly string[]): RunningProgram => {
    const file = join(home, name);
    writeFileSync(file, [`dataDir=${join(home, 'data')}`, ...lines, ''].join('\n'));
    const program = new RunningProgram('apps/cli/bin/corral.js', ['serve', file]);
    programs.push(program);
    return program;
  };

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'corral-locks-'));
    authority = new Authority(join(home, 'ca'));
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
  });

  afterAll(async () => {
    await Promise.all(programs.map((program) => program.stop('SIGKILL')));
    returnPorts(ports);
    rmSync(home, { recursive: true });
  });

  it('stop the start where Corral does not have them, each with its name', async () => {
    const locks = ['quorum.auth.enableSasl', 'ssl.ocsp', 'ssl.crl', 'ssl.quorum.ocsp'];
    const server = serve('unknown.cfg', [`secureClientPort=${ports[0]}`, ...locks.map((lock) => `${lock}=true`)]);
    await server.ended();
    expect(server.exitCode).not.toBe(0);
    for (const lock of locks) expect(server.output).toContain(lock);
  });

  it('keep out clients and operators without a certificate, and open no port without TLS', async () => {
    const { key, cert } = authority.issue('IP:127.0.0.1');
    writeFileSync(join(home, 'server.pem'), key + cert);
    writeFileSync(join(home, 'ca.pem'), authority.cert);
    const [clientPort = 0, adminPort = 0] = ports;
    serve('locked.cfg', [
      `secureClientPort=${clientPort}`,
      'clientPortAddress=127.0.0.1',
      'ssl.clientAuth=need',
      `admin.serverPort=${adminPort}`,
      'admin.serverAddress=127.0.0.1',
      'admin.forceHttps=true',
      'admin.needClientAuth=true',
      'audit.enable=true',
      ...['ssl', 'ssl.quorum'].flatMap((prefix) => [
        `${prefix}.keyStore.location=${join(home, 'server.pem')}`,
        `${prefix}.trustStore.location=${join(home, 'ca.pem')}`,
      ]),
    ]);
    const stranger = { ca: authority.cert };
    const known = { ...stranger, ...authority.issue('DNS:client') };
    await eventually('a client with a certificate is served', () => isServed(clientPort, known), 60_000);
    expect(await isServed(clientPort, stranger)).toBe(false);
    expect(await isServedPlain(clientPort)).toBe(false);

    const url = `127.0.0.1:${adminPort}/commands/ruok`;
    const isAnswered = () =>
      securelyAsked(`https://${url}`, known).then(
        (status) => status === 200,
        () => false,
      );
    await eventually('an operator with a certificate is served', isAnswered, 60_000);
    await expect(securelyAsked(`https://${url}`, stranger)).rejects.toThrow();
    await expect(statusOf(`http://${url}`, 'GET', {})).rejects.toThrow();
    const events = (): string => auditLogOf(join(home, 'data/corral/audit'));
    const refusalOf = (port: string): RegExp =>
      new RegExp(`"port":"${port}".*"operation":"connect","result":"failure"`);
    await eventually('both refusals are in the audit log', () =>
      ['zookeeper', 'admin'].every((port) => refusalOf(port).test(events())),
    );
  });
});

function auditLogOf(directory: string): string {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return names.map((name) => readFileSync(join(directory, name), 'utf8')).join('');
}

/** Whether a client with these credentials is granted a session. */
function isServed(port: number, credentials: SecureContextOptions): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connectSecurely({ host: '127.0.0.1', port, ...credentials }, () => socket.write(handshakeFrame()));
    socket.once('data', () => {
      resolve(true);
      socket.destroy();
    });
    socket.once('error', () => resolve(false));
    socket.once('close', () => resolve(false));
  });
}

async function isServedPlain(port: number): Promise<boolean> {
  const { socket, closed } = await openBare(port);
  socket.write(handshakeFrame());
  await closed;
  return socket.bytesRead > 0;
}

function securelyAsked(url: string, credentials: SecureContextOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    const sent = request(url, credentials, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    sent.once('error', reject).end();
  });
}
