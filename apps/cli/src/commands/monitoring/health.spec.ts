import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExitCode } from '../../command.js';
import { CertificateAuthority } from '../../production/certificate-authority.js';
import { run } from '../../run.js';

const health = (...places: string[]): Promise<number> => run(['health', ...places]);

let printed: string[];
const servers: Server[] = [];

beforeEach(() => {
  printed = [];
  jest
    .spyOn(process.stdout, 'write')
    .mockImplementation((text) => printed.push(...String(text).trimEnd().split('\n')) > 0);
});

afterEach(() => {
  jest.restoreAllMocks();
  for (const server of servers.splice(0)) server.close();
});

/** What answers every request for the path so, and 404 to others. */
async function answering(path: string, status: number, body: string): Promise<string> {
  const server = createServer((request, response) => {
    response.writeHead(request.url === path ? status : 404).end(body);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe('corral health', () => {
  it('is well when all are ready', async () => {
    const [server, other] = [await answering('/health/ready', 200, '{}'), await answering('/health', 200, '{}')];
    expect(await health(server, `${other}/health`)).toBe(ExitCode.ok);
    expect(printed).toEqual([`${server}: ready`, `${other}/health: ready`]);
  });

  it('accepts http://', async () => {
    expect(await health(`http://${await answering('/health/ready', 200, '{}')}`)).toBe(ExitCode.ok);
  });

  it.each([
    ['{"status":"not ready","reason":"the member is read-only"}', 'not ready: the member is read-only'],
    ['{"title":"x","detail":"the ensemble is not reached"}', 'not ready: the ensemble is not reached'],
    ['<html>', 'not ready: HTTP 503'],
  ])('says why one is not: %s', async (body, verdict) => {
    const [well, ill] = [await answering('/health/ready', 200, '{}'), await answering('/health/ready', 503, body)];
    expect(await health(well, ill)).toBe(ExitCode.failure);
    expect(printed).toEqual([`${well}: ready`, `${ill}: ${verdict}`]);
  });

  it('asks the server that runs with a configuration file, at its client port if it has no admin pages', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'corral-health-'));
    const admin = join(directory, 'admin.cfg');
    const place = await answering('/health/ready', 200, '{}');
    writeFileSync(admin, `dataDir=/d\nadmin.serverPort=${place.split(':')[1] ?? ''}\n`);
    expect(await health(admin)).toBe(ExitCode.ok);

    const member = createTcpServer((socket) => {
      socket.once('data', () => socket.end('Zookeeper version: 3.8.0\nMode: follower\n'));
    });
    await new Promise<void>((resolve) => member.listen(0, '127.0.0.1', resolve));
    const words = join(directory, 'words.cfg');
    const { port } = member.address() as AddressInfo;
    writeFileSync(words, `dataDir=/d\nadmin.enableServer=false\nclientPort=${port}\n`);
    expect(await health(words)).toBe(ExitCode.ok);
    member.close();
    expect(printed).toEqual([`${admin}: ready`, `${words}: ready`]);
    rmSync(directory, { recursive: true });
  });

  it('shows the certificate of the server, or of CORRAL_CERT_FILE, to admin pages that want one', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'corral-health-'));
    const authority = await CertificateAuthority.create('Corral CA');
    const { cert, key } = await authority.issue('member-1', ['zk1']);
    const [own, ca, file] = ['tls.pem', 'ca.pem', 'zoo.cfg'].map((name) => join(directory, name)) as [
      string,
      string,
      string,
    ];
    writeFileSync(own, `${cert}${key}`);
    writeFileSync(ca, authority.credentials.cert);
    const options = { cert, key, ca: authority.credentials.cert, requestCert: true, rejectUnauthorized: true };
    const server = createHttpsServer(options, (_request, response) => response.end('{}'));
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    writeFileSync(
      file,
      `dataDir=/d\nadmin.serverPort=${port}\nadmin.forceHttps=true\nadmin.needClientAuth=true\n` +
        `ssl.quorum.keyStore.location=${own}\nssl.quorum.trustStore.location=${ca}\n`,
    );
    const place = `https://127.0.0.1:${port}`;
    expect(await health(file)).toBe(ExitCode.ok);
    expect(await health(place)).toBe(ExitCode.failure);
    // It runs, and a restart would not give this process another certificate.
    expect(await health(`${place}/health/live`)).toBe(ExitCode.ok);
    jest.replaceProperty(process, 'env', { ...process.env, CORRAL_CA_FILE: ca, CORRAL_CERT_FILE: own });
    expect(await health(place)).toBe(ExitCode.ok);
    rmSync(directory, { recursive: true });
  });

  it('says that no server listens', async () => {
    const place = await answering('/', 200, '');
    await new Promise((resolve) => servers.pop()?.close(resolve));
    expect(await health(place, `${place}/health/live`)).toBe(ExitCode.failure);
    expect(printed).toEqual([`${place}: silent (ECONNREFUSED)`, `${place}/health/live: silent (ECONNREFUSED)`]);
  });

  it.each(['host', 'ftp://host:1', 'user@host:1', 'host:99999', ''])('takes no %j for a place', async (place) => {
    const print = jest.spyOn(console, 'error').mockImplementation(() => undefined);
    expect(await health(place)).toBe(ExitCode.usage);
    expect(print.mock.calls).toEqual([[expect.stringMatching(/^corral: a place is HOST:PORT, /)]]);
  });
});
