/** Corral replaces a member of an Apache ensemble whose log ends in transactions that no other member has. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { RawClient } from '../../chaos/client/raw-client.js';
import { create, ErrorCode, exists, sync } from '../../chaos/client/requests.js';
import { eventually } from '../../chaos/support/eventually.js';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const PORTS = { first: 22_900, last: 22_999 };
const NOTHING = Buffer.alloc(0);
/** The session outlasts the test, because its expiry would be a write by the new leader. */
const SESSION_TIMEOUT_MS = 600_000;

/** Returns whether the process has stopped. Its other threads keep running until the main thread, which receives SIGSTOP, is scheduled. */
const isStopped = (pid: number): boolean => /^State:\tT/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

describeWith('the data of an Apache member that was the only one to log something', [needsApache, needsCorral], () => {
  let ensemble: ProcessEnsemble;

  afterEach(async () => {
    await ensemble.stop();
  });

  const connect = (member: number): Promise<RawClient> =>
    RawClient.connect({ port: ensemble.clientPort(member), sessionTimeoutMs: SESSION_TIMEOUT_MS });

  const request = async (member: number, ...requests: Parameters<RawClient['request']>[0][]): Promise<number[]> => {
    const client = await connect(member);
    try {
      const errors: number[] = [];
      for (const each of requests) errors.push((await client.request(each)).error);
      return errors;
    } finally {
      client.destroy();
    }
  };

  const hasLogged = (member: number, text: string): boolean => {
    const directory = join(ensemble.dataDirectory(member), 'version-2');
    const logs = readdirSync(directory).filter((name) => name.startsWith('log.'));
    return logs.some((name) => readFileSync(join(directory, name)).includes(text));
  };

  it('is taken over, and loses just that', async () => {
    ensemble = await ProcessEnsemble.start({
      kinds: ['apache', 'apache', 'apache'],
      ports: PORTS,
      configLines: [`maxSessionTimeout=${SESSION_TIMEOUT_MS}`],
    });
    const leader = await ensemble.leader();
    const others = ensemble.ids.filter((id) => id !== leader);
    expect(await request(leader, create('/kept', NOTHING))).toEqual([ErrorCode.ok]);

    const client = await connect(leader);
    for (const id of others) ensemble.server(id).signal('SIGSTOP');
    await eventually('the followers have stopped', () => others.every((id) => isStopped(ensemble.server(id).pid)));
    const unanswered = Promise.allSettled(['/lost-1', '/lost-2'].map((path) => client.request(create(path, NOTHING))));
    await eventually('the leader has logged what no other member has', () => hasLogged(leader, '/lost-2'));
    await ensemble.stopMember(leader, 'SIGKILL');
    // The leader's proposals have only reached the followers' sockets, so killing the followers discards them.
    for (const id of others) await ensemble.stopMember(id, 'SIGKILL');
    expect((await unanswered).map(({ status }) => status)).toEqual(['rejected', 'rejected']);

    // An Apache leader asks the member to truncate its log only while nothing new is written. Later it would send its whole tree.
    await Promise.all(others.map((id) => ensemble.startMember(id)));
    await ensemble.startMember(leader, 'corral');
    const answers = await request(leader, sync('/'), ...['/kept', '/lost-1', '/lost-2'].map(exists));
    const { noNode, ok } = ErrorCode;
    expect(answers).toEqual([ok, ok, noNode, noNode]);
    expect(await request(leader, create('/after', NOTHING))).toEqual([ok]);
    expect(ensemble.log(leader)).toMatch(/truncated the transaction log/);
  });
});
