/** kazoo and the Java client over TLS, with certificates on both sides, from PEM and PKCS#12 stores. (Debian builds the C client without TLS.) */
import { execFile, execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Authority, needsOpenssl } from '../../../system/apache/client/certificates.js';
import {
  DEFAULT_PORT_RANGE,
  returnPorts,
  type RunningServer,
  startCorral,
  takeFreePorts,
} from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { javaCommand } from './support/java.js';
import { buildDirectory, needsKazoo, PYTHON } from './support/tools.js';

const run = promisify(execFile);
const PASSWORD = 'a-password';

const KAZOO = `
import queue
import sys
from kazoo.client import KazooClient
address, pem, ca = sys.argv[1:]
client = KazooClient(hosts=address, use_ssl=True, certfile=pem, keyfile=pem, ca=ca, verify_certs=True)
client.start(timeout=20)
client.create('/kazoo', b'x' * 100000)
print(len(client.get('/kazoo')[0]))
changes = queue.Queue()
client.ChildrenWatch('/kazoo', lambda children: changes.put(children))
changes.get(timeout=20)
with client.Lock('/lock', 'me') as lock:
    print(client.Lock('/lock').contenders())
    multi = client.transaction()
    multi.create('/kazoo/a', ephemeral=True)
    multi.set_data('/kazoo', b'y')
    print(len(multi.commit()), changes.get(timeout=20))
pending = [client.get_async('/kazoo') for _ in range(200)]
print(sum(len(each.get(timeout=20)[0]) for each in pending))
client.stop()
`;

describeWith('over TLS', [needsApache, needsCorral, needsOpenssl, needsKazoo], () => {
  let home = '';
  let server: RunningServer;
  let ports: number[] = [];
  let address = '';
  const at = (file: string): string => join(home, file);

  beforeAll(async () => {
    home = buildDirectory('foreign-tls');
    const authority = new Authority(at('ca'));
    const ofServer = authority.issue('IP:127.0.0.1,DNS:localhost');
    const ofClient = authority.issue('DNS:client.example.net');
    writeFileSync(at('server.pem'), ofServer.key + ofServer.cert);
    writeFileSync(at('client.pem'), ofClient.key + ofClient.cert);
    writeFileSync(at('ca.pem'), authority.cert);
    // The stores are made by keytool, as those of ZooKeeper's operators are.
    const keytool = (...args: string[]): unknown => execFileSync('keytool', [...args, '-noprompt'], { stdio: 'pipe' });
    const trust = ['-importcert', '-alias', 'ca', '-file', at('ca.pem'), '-storepass', PASSWORD, '-storetype'];
    keytool(...trust, 'PKCS12', '-keystore', at('trust.p12'));
    const pkcs12 = ['-passout', `pass:${PASSWORD}`, '-out', at('server.p12')];
    execFileSync('openssl', ['pkcs12', '-export', '-in', at('server.pem'), ...pkcs12]);
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    address = `127.0.0.1:${ports[0]}`;
    server = await startCorral({
      configLines: [
        `secureClientPort=${ports[0]}`,
        `ssl.keyStore.location=${at('server.p12')}`,
        `ssl.keyStore.password=${PASSWORD}`,
        `ssl.trustStore.location=${at('trust.p12')}`,
        `ssl.trustStore.password=${PASSWORD}`,
      ],
    });
  });

  afterAll(async () => {
    await server.stop();
    returnPorts(ports);
  });

  it('kazoo reads, writes, watches and locks', async () => {
    const { stdout } = await run(PYTHON, ['-c', KAZOO, address, at('client.pem'), at('ca.pem')]);
    expect(stdout.split('\n').filter(Boolean)).toEqual(['100000', "['me']", "2 ['a']", '200']);
  });

  it("ZooKeeper's Java client reads and writes", async () => {
    const settings = {
      'client.secure': 'true',
      clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNetty',
      'ssl.keyStore.location': at('client.pem'),
      'ssl.trustStore.location': at('ca.pem'),
    };
    const properties = Object.entries(settings).map(([key, value]) => `-Dzookeeper.${key}=${value}`);
    const { command, arguments: args } = javaCommand('', 'org.apache.zookeeper.ZooKeeperMain', [], 0);
    const jars = ['netty-codec', 'netty-resolver'].map((name) => `/usr/share/java/${name}.jar`).join(':');
    const withJars = args.map((argument) => (argument.startsWith(':') ? `${argument}:${jars}` : argument));
    const ask = async (...words: string[]): Promise<string> => {
      const { stdout } = await run(command, [...properties, ...withJars, '-server', address, ...words]);
      return stdout;
    };
    await ask('create', '/java', 'over-tls');
    expect(await ask('get', '/java')).toContain('over-tls');
  });
});
