/** What `corral status` and `corral doctor` say of members in trouble. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Client } from '@corral/client';
import { afterEach, expect, it } from '@jest/globals';
import { needsMount, SmallFileSystem } from '../chaos/support/small-file-system.js';
import {
  DEFAULT_PORT_RANGE,
  ProcessEnsemble,
  returnPorts,
  RunningProgram,
  startCorral,
  takeFreePorts,
} from '../../harness/index.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Authority, needsOpenssl } from '../apache/client/certificates.js';
import { corral } from './platform/command-in-process.js';

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'corral-problems-'));
  cleanUps.push(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Starts a member that is not expected to serve. */
function serve(file: string): void {
  const program = new RunningProgram('apps/cli/bin/corral.js', ['serve', file]);
  cleanUps.push(() => program.stop());
}

async function output(...commandLine: string[]): Promise<string> {
  const { code, stderr, stdout } = await corral(commandLine);
  return `${code} ${stdout}${stderr}`;
}

/** Both commands must fail, and name the problem. */
async function expectBothToSay(problem: RegExp, port: number, ...options: string[]): Promise<void> {
  const connection = ['--server', `127.0.0.1:${port}`, ...options];
  const status = () => output('status', `127.0.0.1:${port}`, ...options);
  expect(await until('the status names the problem', status, (text) => problem.test(text))).toMatch(/^1 /);
  const doctor = await output('doctor', ...connection);
  expect(doctor).toMatch(/^1 /);
  expect(doctor).toMatch(problem);
}

describeWith('a member', [needsCorral], () => {
  it('says that it waits for data, and one that has data says that it has no leader', async () => {
    const ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    cleanUps.push(() => ensemble.stop());
    await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id)));
    const emptied = ensemble.dataDirectory(2);
    rmSync(emptied, { recursive: true });
    mkdirSync(emptied);
    writeFileSync(join(emptied, 'myid'), '2\n');
    for (const id of [1, 2]) serve(join(dirname(ensemble.dataDirectory(id)), 'zoo.cfg'));

    await expectBothToSay(/It has no data, and does not count towards a quorum/, ensemble.clientPort(2));
    const other = await output('doctor', '--server', `127.0.0.1:${ensemble.clientPort(1)}`);
    expect(other).toMatch(/^1 problem .*\n +It has no leader/);
    expect(other).not.toContain('no data');
  });

  it('shows a wrong clock without its admin port', async () => {
    const slowClock = 'const { now } = Date; Date.now = () => now() - 1_200_000;';
    const server = await startCorral({ nodeArguments: ['--import', `data:text/javascript,${slowClock}`] });
    cleanUps.push(() => server.stop());
    const doctor = await output('doctor', '--server', `127.0.0.1:${server.clientPort}`);
    expect(doctor).toMatch(/Its clock is 1(?:199|200) s behind/);
  });
});

describeWith('a member with a full disk', [needsCorral, needsMount], () => {
  it('says so, as does its file while it is stopped, and takes writes again when space is freed', async () => {
    const directory = temporaryDirectory();
    const disk = new SmallFileSystem(join(directory, 'data'), { sizeMb: 48, ballastMb: 24 });
    cleanUps.push(() => disk.unmount());
    const server = await startCorral({ directory });
    cleanUps.push(() => server.stop());
    const place = `127.0.0.1:${server.clientPort}`;
    expect(await output('status', place)).not.toContain('to do');
    const client = await Client.connect(place, { timeoutMs: 20_000 });
    const fill = async (): Promise<void> => {
      for (let at = 0; at < 100; at += 1) {
        await client.create(`/n${at}`, Buffer.alloc(500_000), { signal: AbortSignal.timeout(3_000) });
      }
    };
    await expect(fill()).rejects.toThrow();
    await client.close();
    await expectBothToSay(/disk of its data directory is full: \d+ of 48 MiB[^]*stopped writing/, server.clientPort);

    const stopped = join(directory, 'stopped.cfg');
    const settings = readFileSync(join(directory, 'zoo.cfg'), 'utf8');
    const [port = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    cleanUps.push(() => returnPorts([port]));
    writeFileSync(stopped, settings.replace(/^clientPort=.*/m, `clientPort=${port}`));
    expect(await output('doctor', stopped)).toContain('disk of its data directory is full');

    disk.makeRoom();
    const later = await Client.connect(place, { timeoutMs: 30_000 });
    cleanUps.push(() => later.close());
    await later.create('/again', 'written');
    expect(await later.exists('/n0')).toBeTruthy();
    expect(await output('status', place)).not.toContain('to do');
  });
});

describeWith('an expired certificate', [needsCorral, needsOpenssl], () => {
  it('is named, whether it is for the quorum, for clients or of the operator', async () => {
    const directory = temporaryDirectory();
    const authority = new Authority(join(directory, 'ca'));
    const fileOf = (name: string, text: string): string => {
      writeFileSync(join(directory, name), text, { mode: 0o600 });
      return join(directory, name);
    };
    const [valid = '', expired = ''] = [1, 0].map((days) => {
      const { cert, key } = authority.issue('IP:127.0.0.1', '/CN=a test', days);
      return fileOf(`${days}.pem`, key + cert);
    });
    const ca = fileOf('ca.pem', authority.cert);
    const ports = await takeFreePorts(DEFAULT_PORT_RANGE, 10);
    cleanUps.push(() => returnPorts(ports));
    for (const [at, clientCertificate] of [valid, expired].entries()) {
      const data = join(directory, `data${at}`);
      mkdirSync(data);
      writeFileSync(join(data, 'myid'), `${at + 1}\n`);
      const lines = [
        ...[`dataDir=${data}`, 'admin.enableServer=false', 'initLimit=10', 'syncLimit=5', 'sslQuorum=true'],
        ...[`secureClientPort=${ports[at]}`, 'secureClientPortAddress=127.0.0.1'],
        ...[`ssl.keyStore.location=${clientCertificate}`, `ssl.trustStore.location=${ca}`],
        ...[`ssl.quorum.keyStore.location=${expired}`, `ssl.quorum.trustStore.location=${ca}`],
        ...[1, 2, 3].map((id) => `server.${id}=127.0.0.1:${ports[id * 2]}:${ports[id * 2 + 1]}`),
      ];
      serve(fileOf(`${at}.cfg`, lines.join('\n')));
    }

    const as = (certificate: string): string[] => ['--ca-file', ca, '--cert-file', certificate];
    await expectBothToSay(/The certificate of its quorum port expired at/, ports[0]!, ...as(valid));
    await expectBothToSay(/The certificate of its client port.* expired/, ports[1]!, ...as(valid));
    await expectBothToSay(/Your client certificate expired at/, ports[0]!, ...as(expired));
  });
});
