/** ZooKeeper's Java client logs in with a JAAS file, with a wrong one and with none, and is told the same by both servers. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type RunningServer, startApache, startCorral } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { zkCliLines } from './support/printed-lines.js';
import { JAR_DIRECTORY } from './support/tools.js';

const run = promisify(execFile);
const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const JARS = ['zookeeper.jar', 'slf4j-simple.jar', 'commons-cli.jar', 'jline2.jar'];
const COMMANDS = 'create /bob x sasl:bob:cdrwa\ncreate /mine x auth::cdrwa\ngetAcl /mine\nget /bob\nquit\n';

describeWith('SASL with the Java client', [needsApache, needsCorral], () => {
  let directory: string;
  const servers: RunningServer[] = [];

  const fileOf = (name: string, text: string): string => {
    const file = join(directory, name);
    writeFileSync(file, text);
    return file;
  };

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'corral-jaas-'));
    const users = fileOf('server', `Server { ${MODULE} user_super="adminsecret" user_bob="bobsecret"; };`);
    const key = 'java.security.auth.login.config';
    const provider = 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
    const onApache = { javaProperties: { [key]: users, 'zookeeper.authProvider.1': provider } };
    servers.push(...(await Promise.all([startApache(onApache), startCorral({ configLines: [`${key}=${users}`] })])));
  });

  afterAll(async () => {
    await Promise.all(servers.map((server) => server.stop()));
    rmSync(directory, { recursive: true });
  });

  /** What the command line prints, in an order that does not depend on its threads. */
  async function transcript(port: number, password: string | undefined): Promise<string[]> {
    const login = fileOf(`${port}`, `Client { ${MODULE} username="bob" password="${password ?? ''}"; };`);
    const running = run('java', [
      ...(password === undefined ? [] : [`-Djava.security.auth.login.config=${login}`]),
      '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
      '-cp',
      JARS.map((jar) => join(JAR_DIRECTORY, jar)).join(':'),
      'org.apache.zookeeper.ZooKeeperMain',
      '-server',
      `127.0.0.1:${port}`,
    ]);
    // A command fails with different words before and after a rejected login, so the commands wait for its outcome.
    const outcome = password === undefined ? /state:SyncConnected/ : /state:(SaslAuthenticated|AuthFailed)/;
    let printed = '';
    running.child.stdout?.on('data', (text: string) => {
      if (!outcome.test(printed) && outcome.test((printed += text))) running.child.stdin?.end(COMMANDS);
    });
    const { stderr, stdout } = await running.catch((error: { stdout: string; stderr: string }) => error);
    return zkCliLines(`${stdout}${stderr}`.replaceAll(String(port), 'PORT')).sort();
  }

  it.each([
    ['the right password', 'bobsecret', /SaslAuthenticated/],
    ['a wrong password', 'wrong', /AuthFailed/],
    ['no login', undefined, /Insufficient permission/],
  ])('is the same with %s', async (_, password, sign) => {
    const [onApache, onCorral] = await Promise.all(servers.map(({ clientPort }) => transcript(clientPort, password)));
    expect(onApache!.join('\n')).toMatch(sign);
    expect(onCorral).toEqual(onApache);
  });
});
