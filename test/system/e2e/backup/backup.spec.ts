/** Backs up an ensemble of three while clients write to it, and checks what is left when two of its members are lost. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Perms } from '@corral/client';
import { LmdbTreeStore } from '@corral/storage';
import { withData } from '@corral/znode';
import { digestOf, RunningProgram, startCorral, ProcessEnsemble } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { withoutWaitingNotice } from '../waiting-notice.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-backup-'));
const archive = join(directory, 'archive/');
const authFile = join(directory, 'auth');

let ensemble: ProcessEnsemble;
let client: Client;
/** The address of a follower. */
let server: string;

beforeAll(async () => {
  const superDigest = `DigestAuthenticationProvider.superDigest=${digestOf('super', 'secret')}`;
  ensemble = await ProcessEnsemble.start({
    kinds: ['corral', 'corral', 'corral'],
    configLines: [superDigest, 'corral.treeCheckIntervalMs=500'],
  });
  const leader = await ensemble.leader();
  server = `127.0.0.1:${ensemble.clientPort(ensemble.ids.find((id) => id !== leader)!)}`;
  client = await Client.connect({ connect: server, auth: [{ scheme: 'digest', data: 'super:secret' }] });
  writeFileSync(authFile, 'digest:super:secret\n', { mode: 0o600 });
});

afterAll(async () => {
  await client?.close();
  await ensemble?.stop();
  rmSync(directory, { recursive: true });
});

async function run(args: readonly string[], to = server): Promise<{ code: number | undefined; output: string }> {
  const program = new RunningProgram('apps/cli/bin/corral.js', [...args, ...(to === '' ? [] : ['--server', to])]);
  await program.ended();
  return { code: program.exitCode, output: withoutWaitingNotice(program.output) };
}

/** Runs a command as the superuser, and expects it to succeed. */
async function corral(...args: string[]): Promise<string> {
  const { code, output } = await run([...args, '--auth-file', authFile]);
  expect([code, output]).toEqual([0, expect.any(String)]);
  return output;
}

const digestIn = (output: string): string | undefined => /digest (\w+)/.exec(output)?.[1];

describe('a backup of a running ensemble', () => {
  const secret = [{ scheme: 'digest', id: 'ann:hash', perms: Perms.all }];
  let moment = '';

  it('is restored elsewhere with the same digest, though clients wrote while it was taken', async () => {
    await client.create('/app', 'first');
    await client.create('/app/secret', 'for ann', { acl: secret });
    let isOver = false;
    const load = (async () => {
      while (!isOver) await client.create('/n-', 'x', { mode: 'persistent-sequential' });
    })();
    expect(await corral('backup', archive)).toMatch(/snapshot\.\w+: \d+ znodes as of 0x/);
    await client.set('/app', 'second');
    moment = `0x${client.lastZxid.toString(16)}`;
    await client.set('/app', 'third');
    expect(await corral('backup', archive)).toMatch(/^\d+ transactions through 0x/);
    isOver = true;
    await load;
    await corral('backup', archive);
    const original = digestIn(await corral('backup', join(directory, 'whole')));

    mkdirSync(join(directory, 'elsewhere'));
    await corral('restore', archive, '--data-dir', join(directory, 'elsewhere/data'));
    const elsewhere = await startCorral({ directory: join(directory, 'elsewhere'), configLines: ['skipACL=yes'] });
    const { output } = await run(['backup', join(directory, 'again')], `127.0.0.1:${elsewhere.clientPort}`);
    await elsewhere.stop();
    expect([typeof original, digestIn(output)]).toEqual(['string', original]);
  });

  it('brings back a part as of a moment, and replaces nothing without --overwrite', async () => {
    const part = ['restore', archive, '--path', '/app', '--until', moment];
    await corral(...part, '--to', '/copies/app');
    expect((await client.get('/copies/app')).data.toString()).toBe('second');
    expect((await client.getAcl('/copies/app/secret')).acl).toEqual(secret);
    const { code, output } = await run([...part, '--auth-file', authFile]);
    expect([code, output]).toEqual([
      1,
      expect.stringMatching(/^corral: 1 znodes exist .*: \/app\. Nothing was changed/),
    ]);
    await corral(...part, '--overwrite');
    expect((await client.get('/app')).data.toString()).toBe('second');
  });

  it('is refused, with the place, if a byte of it has changed', async () => {
    const file = join(directory, 'whole');
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.fill(bytes[9000]! ^ 1, 9000, 9001));
    const { code, output } = await run(['restore', file]);
    expect([code, output]).toEqual([1, expect.stringContaining(`${file} is damaged at byte 8192: `)]);
  });

  it('is checked without a temporary directory, which a container with a read-only root lacks', async () => {
    const args = ['backup', join(directory, 'kept'), '--keep', '7d', '--auth-file', authFile, '--server', server];
    const program = new RunningProgram('apps/cli/bin/corral.js', args, { TMPDIR: '/dev/null' });
    await program.ended();
    expect([program.exitCode, program.output]).toEqual([0, expect.stringMatching(/\.backup: .*; checked/)]);
  });

  it('needs a client that may read everything', async () => {
    const { code, output } = await run(['backup', join(directory, 'stolen')]);
    expect([code, output]).toEqual([1, expect.stringContaining('has znodes that this client may not read')]);
  });
});

describe('a member whose tree differs', () => {
  it('says so while it runs, with the path', async () => {
    const leader = await ensemble.leader();
    const id = ensemble.ids.filter((each) => each !== leader)[1]!;
    await ensemble.stopMember(id);
    const store = LmdbTreeStore.open({ file: join(ensemble.dataDirectory(id), 'corral/tree.lmdb') });
    store.put(
      '/app',
      withData(store.get('/app')!, Buffer.from('damaged'), (sizeBytes) => new Uint8Array(sizeBytes)),
    );
    await store.close();
    await ensemble.startMember(id);
    const logAfterWrite = async (): Promise<string> => {
      await client.create('/n-', 'x', { mode: 'persistent-sequential' });
      return ensemble.log(id);
    };
    await until('the difference is in the log', logAfterWrite, (log) =>
      /ERROR .*znode differs .*path=\/app /.test(log),
    );
  });
});

describe('the survivor of a lost quorum', () => {
  it('goes on alone with all its data, in a new epoch and without sessions, once the operator confirms the plan', async () => {
    const leader = await ensemble.leader();
    const id = ensemble.ids.find((each) => each !== leader)!;
    const survivor = ensemble.server(id);
    const config = join(survivor.directory, 'zoo.cfg');
    const running = await run(['recover', config], '');
    expect([running.code, running.output]).toEqual([1, expect.stringContaining('stop this member first')]);
    await client.set('/app', 'kept');
    await client.create('/presence', '', { mode: 'ephemeral' });
    await client.sync();
    const { lastZxid, sessionId } = client;
    await Promise.all(ensemble.ids.map((each) => ensemble.stopMember(each, 'SIGKILL')));

    const plan = await run(['recover', config], '');
    const zxid = /^newest transaction: (0x\w+) /m.exec(plan.output)?.[1] ?? '';
    expect([plan.code, plan.output]).toEqual([0, expect.stringMatching(/^--confirm 0x/m)]);
    expect((await run(['recover', config, '--confirm', '0x1'], '')).code).toBe(1);
    expect(await run(['recover', config, '--confirm', zxid], '')).toMatchObject({ code: 0 });
    const alone = await survivor.restart();
    await until(
      'the client has a new session',
      () => client.sync().then(() => client.sessionId),
      (id) => id !== sessionId,
    );
    expect((await client.get('/app')).data.toString()).toBe('kept');
    expect(await client.exists('/presence')).toBeUndefined();
    expect(client.lastZxid).toBeGreaterThan(lastZxid + 1000 * 2 ** 32);
    await alone.stop('SIGKILL');
  });
});
