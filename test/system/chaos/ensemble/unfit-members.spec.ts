/**
 * A member that does not fit the ensemble, or a stranger, is told what is wrong and what would be right. The other members keep serving.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { RawClient } from '../client/raw-client.js';
import { create, ErrorCode } from '../client/requests.js';
import { logFilesOf, recordsOf } from '../disk/log-file.js';
import { eventually } from '../support/eventually.js';
import { outputUntil, spawnServer } from '../support/servers.js';

const PORTS = { first: 21_450, last: 21_499 };
/** `syncLimit` outlasts a stall, so that only the unfit member causes elections. */
const LINES = ['tickTime=400', 'syncLimit=50'];
/** The tests make this member unfit. */
const UNFIT = 3;

describeWith('a member that does not fit', [needsCorral], () => {
  let ensemble: ProcessEnsemble;
  let data: string;
  let saved: string;
  let foreign: string;
  let writes = 0;

  /** Makes `count` writes through a member, and waits for their acknowledgements. */
  const write = async (to: ProcessEnsemble, id: number, count = 1): Promise<void> => {
    const client = await RawClient.connect({ port: to.clientPort(id) });
    for (let at = 0; at < count; at += 1) {
      writes += 1;
      expect((await client.request(create(`/n${writes}`, Buffer.from('x')))).error).toBe(ErrorCode.ok);
    }
    client.destroy();
  };

  /** Creates the data of another ensemble, which has had more leaders than this one. */
  const foreignData = async (): Promise<string> => {
    const other = await ProcessEnsemble.start({ kinds: ['corral', 'corral'], ports: PORTS, configLines: LINES });
    await write(other, 1, 5);
    for (let turn = 0; turn < 2; turn += 1) {
      for (const id of other.ids) await other.stopMember(id, 'SIGKILL');
      await Promise.all(other.ids.map((id) => other.startMember(id)));
      await write(other, 1, 5);
    }
    for (const id of other.ids) await other.stopMember(id);
    const copy = `${saved}-foreign`;
    execFileSync('cp', ['-a', other.dataDirectory(1), copy]);
    writeFileSync(join(copy, 'myid'), `${UNFIT}\n`);
    await other.stop();
    return copy;
  };

  const replaceWith = (source: string): void => {
    rmSync(data, { recursive: true });
    execFileSync('cp', ['-a', source, data]);
  };

  const flipByte = (file: string, at: number): void => {
    const bytes = readFileSync(file);
    bytes[at]! ^= 0xff;
    writeFileSync(file, bytes);
  };

  const set = (file: string, text: string) => (): void => {
    writeFileSync(join(data, file), text);
  };

  beforeAll(async () => {
    ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'], ports: PORTS, configLines: LINES });
    data = ensemble.dataDirectory(UNFIT);
    saved = `${data}-saved`;
    // The writes go through the unfit member, so that its log has them.
    await write(ensemble, UNFIT, 30);
    await ensemble.stopMember(UNFIT);
    execFileSync('cp', ['-a', data, saved]);
    foreign = await foreignData();
    // The other members get more writes, which the saved data lacks.
    await ensemble.untilServing([1, 2]);
    await write(ensemble, 1, 10);
  });

  afterAll(async () => {
    await ensemble.stop();
  });

  it.each<[string, () => void, RegExp]>([
    ['an unknown number', set('myid', '7\n'), /myid: 7 is not a member of this ensemble; allowed: one of 1, 2, 3/],
    ['the number of another member', set('myid', '2\n'), /127\.0\.0\.1:\d+ is taken: another program listens there/],
    [
      'no number',
      () => rmSync(join(data, 'myid')),
      /myid: does not exist; allowed: a file that holds the number of this/,
    ],
    [
      'a damaged log',
      () => {
        const file = logFilesOf(data).at(-1)!;
        const records = recordsOf(file);
        flipByte(file, records[Math.floor(records.length / 2)]!.end - 6);
      },
      /the transaction log is damaged: .* keep this directory and start on a new one with only "myid"/,
    ],
    [
      'epoch files older than its log',
      () => {
        set('version-2/acceptedEpoch', '0')();
        set('version-2/currentEpoch', '0')();
      },
      /acceptedEpoch says 0, but log and tree go to 0x[0-9a-f]+, which is of epoch \d/,
    ],
    [
      'an old acceptedEpoch',
      set('version-2/acceptedEpoch', '0'),
      /acceptedEpoch says 0, which is older than currentEp/,
    ],
    [
      'a currentEpoch of the future',
      set('version-2/currentEpoch', '9'),
      /acceptedEpoch says \d, .* older than currentEp/,
    ],
    [
      'the tree of another ensemble',
      () => execFileSync('cp', [join(foreign, 'corral/tree.lmdb'), join(data, 'corral/tree.lmdb')]),
      /acceptedEpoch says \d, but log and tree go to 0x[0-9a-f]+/,
    ],
    [
      'the data of another ensemble',
      () => replaceWith(foreign),
      /cannot join the ensemble reason=".* this member has the data of another ensemble, or writes that the leader has lost. Keep its data/,
    ],
  ])('because it has %s stays out and says so', async (_title, spoil, says) => {
    replaceWith(saved);
    spoil();
    const member = spawnServer(dirname(data));
    const closed = once(member, 'close');
    try {
      expect(await outputUntil(member, says, 15_000)).toMatch(says);
      // A newer epoch causes an election.
      await ensemble.untilServing([1, 2]);
      await write(ensemble, 1);
      await write(ensemble, 2);
    } finally {
      member.kill('SIGKILL');
      await closed;
    }
  });

  it('because both its epochs are of the future is not followed, and goes along with the others', async () => {
    replaceWith(saved);
    set('version-2/acceptedEpoch', '9')();
    set('version-2/currentEpoch', '9')();
    await ensemble.startMember(UNFIT);
    expect(await ensemble.untilServing()).not.toBe(UNFIT);
    await write(ensemble, 1);
    await write(ensemble, UNFIT);
  });

  it('because both its epochs are of the future is rejected if it is elected', async () => {
    await ensemble.stopMember(UNFIT);
    replaceWith(saved);
    set('version-2/acceptedEpoch', '99')();
    set('version-2/currentEpoch', '99')();
    // The test stops both members, because they could elect a leader before they receive the unfit member's vote. A restart also makes
    // member 1 forget earlier rejections.
    for (const id of [1, 2]) await ensemble.stopMember(id);
    const log = (): string => readFileSync(join(ensemble.dataDirectory(1), '../server.log'), 'utf8');
    const before = log().length;
    const says = /the log of member 3, the leader, .* is committed here: it has the data or the epoch fi/;
    const rejected = eventually('member 1 rejects it', () => says.test(log().slice(before)));
    await Promise.all([
      ensemble.startMember(1),
      ensemble.startMember(UNFIT),
      rejected.finally(() => ensemble.startMember(2)),
    ]);
    expect(await ensemble.untilServing()).not.toBe(UNFIT);
    await write(ensemble, UNFIT);
  });

  it('because it has garbage for a tree moves it aside, and resynchronizes', async () => {
    await ensemble.stopMember(UNFIT);
    replaceWith(saved);
    set('corral/tree.lmdb', 'x'.repeat(10_000))();
    await ensemble.startMember(UNFIT);
    expect(ensemble.log(UNFIT)).toMatch(/found a corrupt tree.*tree\.lmdb problem="has an invalid header/);
    await write(ensemble, UNFIT);
  });

  it('fits again once it is mended', async () => {
    await ensemble.stopMember(UNFIT);
    replaceWith(saved);
    await ensemble.startMember(UNFIT);
    await write(ensemble, UNFIT);
  });

  it.each<[string, 'quorumPort' | 'electionPort', string, RegExp]>([
    ['garbage on the quorum port', 'quorumPort', '127.0.0.1', /lost connection to member peer=127\.0\.0\.1:\d+ rea/],
    [
      'garbage on the election port',
      'electionPort',
      '127.0.0.1',
      /closed election connection .*from=127\.0\.0\.1 reason=/,
    ],
    [
      'a stranger at the quorum port',
      'quorumPort',
      '127.0.0.2',
      /rejected connection to the quorum port: neither a member nor .*127\.0\.0\.2/,
    ],
    [
      'a stranger at the election port',
      'electionPort',
      '127.0.0.2',
      /rejected connection to the election port: neither a member nor .*127\.0\.0\.2/,
    ],
  ])('%s is disconnected and logged, and disturbs no member', async (_title, port, localAddress, says) => {
    const leader = await ensemble.leader();
    const socket = connect({ host: '127.0.0.1', port: ensemble.ports(leader)[port], localAddress });
    socket.on('error', () => undefined);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    socket.write(Buffer.alloc(4096, 0xee));
    await closed;
    await eventually('it is in the log', () => says.test(ensemble.log(leader)));
    await write(ensemble, UNFIT);
    expect(await ensemble.leader()).toBe(leader);
  });
});
