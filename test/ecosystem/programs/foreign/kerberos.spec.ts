/** ZooKeeper's Java client and kazoo log in by Kerberos, unchanged, and are the same users to both servers. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type RunningServer, startApache, startCorral } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { javaCommand } from './support/java.js';
import { KeyDistributionCenter, needsKerberos } from './support/key-distribution-center.js';
import { buildDirectory, needsKazooWithKerberos, PYTHON } from './support/tools.js';

const run = promisify(execFile);
const MODULE =
  'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true useTicketCache=false';

const KAZOO = `
import sys
from kazoo.client import KazooClient
from kazoo.security import make_acl
address, path = sys.argv[1:]
client = KazooClient(hosts=address, sasl_options={'mechanism': 'GSSAPI'})
client.start(timeout=20)
client.create(path, b'mine', acl=[make_acl('auth', '', all=True)])
print(client.get_acls(path)[0])
try:
    print(client.get('/alice'))
except Exception as error:
    print(type(error))
client.stop()
`;

describeWith('Kerberos', [needsApache, needsCorral, needsKerberos, needsKazooWithKerberos], () => {
  let center: KeyDistributionCenter;
  let servers: RunningServer[] = [];
  const keytabs = new Map<string, string>();
  const directory = buildDirectory('jaas');

  /** A JAAS file with the key of a principal. */
  const loginOf = (section: string, principal: string, keytab = keytabs.get(principal) ?? ''): string => {
    const file = join(directory, `${section}-${principal.replace('/', '-')}`);
    writeFileSync(file, `${section} { ${MODULE} keyTab="${keytab}" principal="${principal}"; };`);
    return file;
  };

  beforeAll(async () => {
    center = await KeyDistributionCenter.start();
    for (const name of ['zookeeper/localhost', 'alice', 'kafka/broker1']) keytabs.set(name, center.addPrincipal(name));
    const login = loginOf('Server', 'zookeeper/localhost');
    const configLines = ['kerberos.removeHostFromPrincipal=true'];
    const javaProperties = {
      'java.security.krb5.conf': center.configurationFile,
      'java.security.auth.login.config': login,
      'zookeeper.authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    };
    servers = await Promise.all([
      startApache({ configLines, javaProperties }),
      startCorral({
        configLines: [...configLines, `java.security.auth.login.config=${login}`],
        environment: center.environment,
      }),
    ]);
  });

  afterAll(async () => {
    await Promise.all(servers.map((server) => server.stop()));
    center.stop();
  });

  const loginWithKazoo = async (address: string, path: string): Promise<string> => {
    const client = { KRB5CCNAME: 'MEMORY:', KRB5_CLIENT_KTNAME: keytabs.get('kafka/broker1') };
    const env = { ...process.env, ...center.environment, ...client };
    return (await run(PYTHON, ['-c', KAZOO, address, path], { env })).stdout;
  };

  /** What clients print on Apache and on Corral. */
  const onBoth = (ask: (address: string) => Promise<string>): Promise<string[]> =>
    Promise.all(servers.map(({ clientPort }) => ask(`localhost:${clientPort}`)));

  it('the Java client is the user that its ticket names', async () => {
    const properties = {
      'java.security.krb5.conf': center.configurationFile,
      'java.security.auth.login.config': loginOf('Client', 'alice'),
      'zookeeper.sasl.client.canonicalize.hostname': 'false',
    };
    const flags = Object.entries(properties).map(([key, value]) => `-D${key}=${value}`);
    const [onApache, onCorral] = await onBoth(async (address) => {
      const { command, arguments: args } = javaCommand('', 'org.apache.zookeeper.ZooKeeperMain', [], 0);
      const running = run(command, [...flags, ...args, '-server', address]);
      running.child.stdin?.end('create /alice x auth::cdrwa\ngetAcl /alice\nquit\n');
      return (await running).stdout;
    });
    expect(onApache).toContain("'sasl,'alice@EXAMPLE.TEST");
    expect(onCorral).toContain("'sasl,'alice@EXAMPLE.TEST");
  });

  it('kazoo is the service that its ticket names, without the host, and reads nothing of others', async () => {
    const [onApache, onCorral] = await onBoth((address) => loginWithKazoo(address, '/kafka'));
    expect(onApache).toMatch(/id='kafka@EXAMPLE.TEST'.*\n.*NoAuthError/);
    expect(onCorral).toBe(onApache);
  });

  it('a ticket for a key that the server does not have is rejected, until the keytab has it', async () => {
    const address = `localhost:${servers[1]!.clientPort}`;
    center.changeKey('zookeeper/localhost');
    // A call that comes after the rejection finds the client closed; then only kazoo's log names the cause.
    await expect(loginWithKazoo(address, '/new-key')).rejects.toThrow(/AuthFailedError|AUTH_FAILED closing/);
    center.exportKey('zookeeper/localhost');
    expect(await loginWithKazoo(address, '/new-key')).toContain('kafka@EXAMPLE.TEST');
  });

  it('without its key the server does not start, and says why', async () => {
    const login = loginOf('Server', 'zookeeper/elsewhere', keytabs.get('zookeeper/localhost'));
    const start = startCorral({
      configLines: [`java.security.auth.login.config=${login}`],
      environment: center.environment,
    });
    await expect(start).rejects.toThrow(/Kerberos key of zookeeper\/elsewhere from \S+: .*No key table entry found/);
  });
});
