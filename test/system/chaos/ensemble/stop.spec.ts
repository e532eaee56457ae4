/**
 * Members under load get SIGTERM. Their clients get all pending answers, the clients of other members notice nothing, and the processes
 * exit cleanly.
 */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { transferLeadership } from '@corral/client/internal';
import { takeFreePorts, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { RawClient } from '../client/raw-client.js';
import { create, ErrorCode, getChildren, readChildren, setData, sync } from '../client/requests.js';
import { eventually } from '../support/eventually.js';
import { changeLeader, operatorAt, SUPERUSER_LINE } from '../support/leadership-transfer.js';

const PORTS = { first: 21_550, last: 21_599 };
const WRITES_BEFORE_STOP = 2_000;
const WRITES_IN_FLIGHT = 100;
const CONFIG_LINES = [
  SUPERUSER_LINE,
  'reconfigEnabled=true',
  // Members keep their clients for half of this time while they have no leader. A busy machine may need it.
  'minSessionTimeout=20000',
];

const accepts = (port: number): Promise<boolean> =>
  RawClient.connect({ port }).then(
    (client) => {
      client.destroy();
      return true;
    },
    () => false,
  );

/** Creates znodes until the connection is lost, always with some requests in flight. Returns the names that were acknowledged. */
async function writeUntilLost(client: RawClient, parent: string, warm: () => void): Promise<string[]> {
  const created: string[] = [];
  let next = 0;
  const writer = async (): Promise<void> => {
    for (;;) {
      const name = `n${next++}`;
      const reply = await client.request(create(`${parent}/${name}`, Buffer.alloc(0)));
      if (reply.error !== ErrorCode.ok) throw new Error(`${name} was refused: ${reply.error}`);
      if (created.push(name) === WRITES_BEFORE_STOP) warm();
    }
  };
  await Promise.allSettled(Array.from({ length: WRITES_IN_FLIGHT }, writer));
  return created;
}

describeWith('a member that gets SIGTERM under load', [needsCorral], () => {
  let ensemble: ProcessEnsemble;

  beforeAll(async () => {
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'corral', 'corral'],
      ports: PORTS,
      configLines: CONFIG_LINES,
    });
  });

  afterAll(async () => {
    await ensemble.stop();
  });

  it.each(['follower', 'leader'])('as %s answers every write that it has accepted, and exits with 0', async (role) => {
    const leader = await ensemble.leader();
    const followers = ensemble.ids.filter((id) => id !== leader);
    const stopped = role === 'leader' ? leader : followers[0]!;
    const parent = `/${role}`;
    const client = await RawClient.connect({ port: ensemble.clientPort(stopped) });
    await client.request(create(parent, Buffer.alloc(0)));
    const server = ensemble.server(stopped);
    let created: Promise<string[]> | undefined;
    await new Promise<void>((warm) => {
      created = writeUntilLost(client, parent, warm);
    });
    expect(await server.stop('SIGTERM')).toEqual({ code: 0, signal: null });
    const answered = await created!;

    // If the leader was stopped, the others must first elect a new one.
    let witness: RawClient | undefined;
    const port = ensemble.clientPort(followers[1]!);
    await eventually('a member that stays serves', async () => {
      witness = await RawClient.connect({ port }).catch(() => undefined);
      return witness !== undefined;
    });
    await witness!.request(sync('/'));
    const executed = readChildren((await witness!.request(getChildren(parent))).body);
    witness!.destroy();
    expect(executed.sort()).toEqual(answered.sort());
    await ensemble.startMember(stopped);
  });

  it('costs the clients of other members no request, if a leader transfers its leadership before', async () => {
    for (const restarted of ensemble.ids) {
      const others = ensemble.ids.filter((id) => id !== restarted);
      const clients = await Promise.all(others.map((id) => RawClient.connect({ port: ensemble.clientPort(id) })));
      let isOver = false;
      const writing = Promise.allSettled(
        clients.map(async (client) => {
          while (!isOver) expect((await client.request(setData('/', Buffer.from('x'), -1))).error).toBe(ErrorCode.ok);
        }),
      );
      if ((await ensemble.leader()) === restarted) await changeLeader(ensemble, restarted, others[0]!);
      // The new leader may have its quorum with the old one only. An acknowledged write shows that a member has joined it.
      await Promise.all(clients.map((client) => client.request(setData('/', Buffer.from('x'), -1))));
      expect(await ensemble.server(restarted).stop('SIGTERM')).toEqual({ code: 0, signal: null });
      isOver = true;
      expect(await writing).toEqual(clients.map(() => ({ status: 'fulfilled', value: undefined })));
      for (const client of clients) client.destroy();
      await ensemble.startMember(restarted);
    }
  });

  it('costs no client a request when a reconfig removes the leader', async () => {
    const leader = await ensemble.leader();
    const clients = await Promise.all(ensemble.clientPorts.map((port) => RawClient.connect({ port })));
    let isOver = false;
    const writing = Promise.allSettled(
      clients.map(async (client) => {
        while (!isOver) expect((await client.request(setData('/', Buffer.from('x'), -1))).error).toBe(ErrorCode.ok);
      }),
    );
    const operator = await operatorAt(ensemble, leader);
    const config = (await operator.getConfig()).data.toString();
    await operator.reconfig({ leaving: [String(leader)] });
    const next = ensemble.ids.filter((id) => id !== leader);
    await eventually('another member leads', async () =>
      (await Promise.all(next.map((id) => ensemble.mode(id)))).includes('leader'),
    );
    await operator.reconfig({ joining: [new RegExp(`^server\\.${leader}=.*`, 'm').exec(config)![0]] });
    isOver = true;
    expect(await writing).toEqual(clients.map(() => ({ status: 'fulfilled', value: undefined })));
    for (const client of clients) client.destroy();
    await operator.close();
  });

  it('moves to the ports that a reconfig gives it, and keeps its clients', async () => {
    const leader = await ensemble.leader();
    const moved = ensemble.ids.find((id) => id !== leader)!;
    const client = await RawClient.connect({ port: ensemble.clientPort(moved) });
    const operator = await operatorAt(ensemble, leader);
    const config = (await operator.getConfig()).data.toString();
    const home = new RegExp(`^server\\.${moved}=[^;\n]*`, 'm').exec(config)![0];
    const [clientPort, quorumPort, electionPort] = await takeFreePorts(PORTS, 3);
    const place = `127.0.0.1:${quorumPort}:${electionPort}:participant;127.0.0.1:${clientPort}`;
    await operator.reconfig({ joining: [`server.${moved}=${place}`] });
    await eventually('it serves clients at the new port', () => accepts(clientPort!));
    await eventually('it has left the old one', async () => !(await accepts(ensemble.clientPort(moved))));
    // The other members must follow the moved member at its new quorum port.
    await transferLeadership(operator, moved);
    expect((await client.request(setData('/', Buffer.from('x'), -1))).error).toBe(ErrorCode.ok);
    await operator.reconfig({ joining: [`${home};127.0.0.1:${ensemble.clientPort(moved)}`] });
    await eventually('it leads at its old port', async () => (await ensemble.mode(moved)) === 'leader');
    expect(client.isClosed).toBe(false);
    client.destroy();
    await operator.close();
  });

  it('exits with 0 when all members stop at once, and leaves no request without an end', async () => {
    const client = await RawClient.connect({ port: ensemble.clientPort(await ensemble.leader()) });
    await client.request(create('/all', Buffer.alloc(0)));
    let created: Promise<string[]> | undefined;
    await new Promise<void>((warm) => {
      created = writeUntilLost(client, '/all', warm);
    });
    const ends = await Promise.all(ensemble.ids.map((id) => ensemble.server(id).stop('SIGTERM')));
    expect(ends).toEqual(ends.map(() => ({ code: 0, signal: null })));
    await created;
  });
});
