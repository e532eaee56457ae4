/** A server whose clients connect by TLS only, with its platform and the command; and its certificate, renewed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Authority, needsOpenssl } from '../apache/client/certificates.js';
import { DEFAULT_PORT_RANGE, returnPorts, RunningProgram, takeFreePorts } from '../../harness/index.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { withoutWaitingNotice } from './waiting-notice.js';

const MAIN_FILE = 'apps/cli/bin/corral.js';

describeWith('a server with TLS only', [needsCorral, needsOpenssl], () => {
  let home = '';
  let ports: number[] = [];
  let server: RunningProgram;
  let authority: Authority;

  const writeCertificate = (): void => {
    const { key, cert } = authority.issue('IP:127.0.0.1');
    writeFileSync(join(home, 'server.pem'), key + cert);
  };

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'corral-tls-only-'));
    authority = new Authority(join(home, 'ca'));
    writeFileSync(join(home, 'ca.pem'), authority.cert);
    writeCertificate();
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
    const configuration = `
data: { directory: ${join(home, 'data')} }
clients: { plainEnabled: false, tlsPort: ${ports[0]} }
tls: { certFile: ${join(home, 'server.pem')}, caFile: ${join(home, 'ca.pem')} }
admin: { port: ${ports[1]}, httpsEnabled: true, clientAuthRequired: true }
platform: { enabled: true, http: { port: ${ports[2]} }, grpc: { enabled: false } }
`;
    writeFileSync(join(home, 'corral.yaml'), configuration);
    server = new RunningProgram(MAIN_FILE, ['serve', join(home, 'corral.yaml')]);
    await until(
      'the platform is ready',
      () => statusOf(`http://127.0.0.1:${ports[2]}/health/ready`),
      (code) => code === 200,
    );
  });

  afterAll(async () => {
    await server.stop();
    returnPorts(ports);
    rmSync(home, { recursive: true });
  });

  async function statusOf(url: string): Promise<number> {
    return (await fetch(url)).status;
  }

  it('serves the command with a certificate, and says what is wrong without', async () => {
    const corral = async (environment: Record<string, string>, ...args: string[]): Promise<string> => {
      const program = new RunningProgram(MAIN_FILE, [...args, '--server', `127.0.0.1:${ports[0]}`], environment);
      await program.ended();
      return withoutWaitingNotice(program.output);
    };
    const files = { CORRAL_CA_FILE: join(home, 'ca.pem'), CORRAL_CERT_FILE: join(home, 'server.pem') };
    expect(await corral(files, 'create', '/price', '10')).toBe('/price\n');
    expect(await corral({}, 'get', '/price', '--ca-file', files.CORRAL_CA_FILE)).toMatch(
      /wants a certificate of the client/,
    );
  });

  it('serves the admin pages over HTTPS, to clients with a certificate', async () => {
    const metrics = async (certificate: { key?: string; cert?: string }): Promise<string> => {
      const request = get(`https://127.0.0.1:${ports[1]}/metrics`, { ca: authority.cert, ...certificate });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      return text(response);
    };
    await expect(metrics({})).rejects.toThrow();
    expect(await metrics(authority.issue('DNS:prometheus'))).toMatch(
      /^corral_certificate_expiry_timestamp_seconds\{port="client port"\} \d+$/m,
    );
  });

  it('shows a renewed certificate without a restart', async () => {
    const serial = async (): Promise<string | undefined> => {
      const socket = connect({ host: '127.0.0.1', port: ports[0]!, ca: authority.cert });
      socket.on('error', () => undefined);
      await once(socket, 'secureConnect');
      const certificate = socket.getPeerX509Certificate();
      socket.destroy();
      return certificate?.serialNumber;
    };
    const before = await serial();
    writeCertificate();
    await until('the new certificate is shown', serial, (shown) => shown !== before);
  });
});
