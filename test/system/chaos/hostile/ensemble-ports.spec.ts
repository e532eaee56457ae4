/** One ensemble, and a stranger that attacks its sessions, the place of a member, and what platforms write. */
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client, NoAuthError } from '@corral/client';
import { publish } from '@corral/live-config';
import { type ServerId, zxidOf } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { RecordWriter, writeQuorumMessage } from '@corral/wire';
import { Features } from '@corral/zab';
import { digestOf, RunningProgram, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith } from '../../../harness/requirements.js';
import { RawClient, type SessionKey } from '../client/raw-client.js';
import { Load } from '../ensemble/load.js';
import { verdictOn } from '../ensemble/verdict.js';
import { eventually } from '../support/eventually.js';
import { needsServer } from '../support/servers.js';
import { guessedPassword } from './guessed-password.js';
import { openBare } from './socket.js';

describeWith('attacks on the ports of an ensemble', [needsServer], () => {
  let home = '';
  let ensemble: ProcessEnsemble;

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'corral-false-member-'));
    writeFileSync(join(home, 'secret'), 'a secret that only members have, in a file\n');
    // The session timeout is short, because guessable passwords of Apache's kind are accepted for as long as a session from the ensemble's
    // start may last.
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'corral', 'corral'],
      configLines: ['maxSessionTimeout=4000'],
    });
  });

  afterAll(async () => {
    await ensemble.stop();
    rmSync(home, { recursive: true });
  });

  /** Stops a follower and asks the leader in its name for the tree. Returns how many bytes the leader sent. */
  async function bytesForFalseMember(): Promise<number> {
    const leader = await ensemble.leader();
    const follower = ensemble.ids.find((id) => id !== leader)!;
    await ensemble.stopMember(follower);
    const writer = new RecordWriter();
    // A member that cannot use the session key is turned away for some seconds, with or without a secret.
    const features = Features.sessionKey;
    const learner = { serverId: follower as ServerId, protocolVersion: 0x10000, configVersion: 0, features };
    writeQuorumMessage(writer, { kind: 'follower-info', acceptedZxid: zxidOf(0, 0), learner });
    const { socket, closed } = await openBare(ensemble.ports(leader).quorumPort);
    const answered = new Promise<void>((resolve) => socket.once('data', () => resolve()));
    socket.write(writer.buffer.subarray(0, writer.length));
    await Promise.race([answered, closed]);
    socket.destroy();
    await ensemble.startMember(follower);
    return socket.bytesRead;
  }

  it('a session is not attached with a password that follows from its id, at any member', async () => {
    const attaches = async (id: number, session: SessionKey): Promise<boolean> => {
      const client = await RawClient.connect({ port: ensemble.clientPort(id), session });
      client.destroy();
      return client.sessionTimeoutMs > 0;
    };
    await eventually(
      'a stranger cannot attach sessions',
      async () => {
        const { session } = await RawClient.connect({ port: ensemble.clientPort(1) });
        for (const id of ensemble.ids) expect(await attaches(id, session)).toBe(true);
        const guess = { id: session.id, password: guessedPassword(session.id) };
        return (await Promise.all(ensemble.ids.map((id) => attaches(id, guess)))).every((isAttached) => !isAttached);
      },
      60_000,
    );
  });

  it('other users of the machine read neither data nor secrets of a member', () => {
    const root = join(ensemble.dataDirectory(1), 'corral');
    const names = readdirSync(root, { recursive: true, encoding: 'utf8' });
    expect(names).toEqual(expect.arrayContaining(['session-key', 'tree.lmdb', 'log']));
    const isOpen = (name: string): boolean => (statSync(join(root, name)).mode & 0o077) !== 0;
    expect(['.', ...names].filter(isOpen)).toEqual([]);
  });

  it('a false member gets the tree while only addresses count, and nothing once members share a secret, which they introduce under load', async () => {
    expect(await bytesForFalseMember()).toBeGreaterThan(0);
    const load = await Load.start(ensemble.clientPorts, 4);
    const { writes } = load.told;
    const secret = `corral.ensembleSecretFile=${join(home, 'secret')}`;
    for (const lines of [[secret, 'corral.ensembleSecretRequired=false'], [secret]]) {
      ensemble.configLines = lines;
      for (const id of ensemble.ids) {
        await ensemble.stopMember(id);
        const before = writes.length;
        await ensemble.startMember(id);
        await eventually('writes go on', () => writes.length > before + 50, 30_000);
      }
    }
    await load.stop();
    expect(await verdictOn(load.told, ensemble.clientPorts)).toEqual([]);

    const leader = await ensemble.leader();
    expect(await bytesForFalseMember()).toBe(0);
    expect(ensemble.log(leader)).toMatch(/rejected member.*does not prove that it knows the ensemble secret/);
  });

  it('a stranger at port 2181 does not register services nor publish configuration, once the tree is closed', async () => {
    const roles = join(home, 'acl.yaml');
    writeFileSync(roles, `admins: digest:${digestOf('platform', 'secret')}\nservices: {}\n`);
    const connect = `127.0.0.1:${ensemble.clientPort(1)}`;
    const environment = { CORRAL_AUTH: 'digest:platform:secret' };
    const close = ['acl', 'close', roles, '--apply', '--server', connect];
    const command = new RunningProgram('apps/cli/bin/corral.js', close, environment);
    await command.ended();
    expect([command.exitCode, command.output]).toEqual([0, command.output]);

    const stranger = await Client.connect({ connect: `127.0.0.1:${ensemble.clientPort(2)}` });
    const isRefused = async (attempt: Promise<unknown>): Promise<boolean> => {
      const error = await attempt.then(
        () => undefined,
        (reason: Error) => reason,
      );
      return error instanceof NoAuthError || error?.cause instanceof NoAuthError;
    };
    const instance = { service: 'pricing', id: 'false', address: '127.0.0.2', port: 80 };
    expect(await isRefused(new Registry(stranger).register(instance))).toBe(true);
    expect(await isRefused(publish(stranger, 'shop/till', { port: 1 }))).toBe(true);
    await stranger.close();
  });
});
