/** Ensembles of Apache ZooKeeper and Corral members: every composition of three, either kind leading, and moving from one to the other. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { RawClient } from '../../chaos/client/raw-client.js';
import {
  check,
  create,
  CreateMode,
  ErrorCode,
  getData,
  multi,
  OpCode,
  readData,
  remove,
  setData,
  sync,
} from '../../chaos/client/requests.js';
import { Load } from '../../chaos/ensemble/load.js';
import { verdictOn } from '../../chaos/ensemble/verdict.js';
import { eventually } from '../../chaos/support/eventually.js';
import { type ServerKind, ProcessEnsemble } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { leaderLossSuite } from './leader-loss.suite.js';

const PORTS = { first: 22_500, last: 22_699 };

/** first-member.spec.ts has the remaining composition. */
const COMPOSITIONS: readonly (readonly ServerKind[])[] = [
  ['corral', 'corral', 'corral'],
  ['apache', 'corral', 'corral'],
  ['corral', 'apache', 'corral'],
  ['corral', 'corral', 'apache'],
  ['corral', 'apache', 'apache'],
];

// Run this on an idle machine. An Apache follower whose commit thread stalls while it loses its leader ends up with an old value; see
// docs/integrations/zookeeper.md. That shows as members that differ, or as a version that is given out twice.
describeWith('an ensemble of both kinds', [needsApache, needsCorral], () => {
  let ensemble: ProcessEnsemble | undefined;
  let load: Load | undefined;

  afterEach(async () => {
    await load?.stop();
    await ensemble?.stop();
    load = undefined;
    ensemble = undefined;
  });

  leaderLossSuite(COMPOSITIONS);

  it.each([
    ['Corral leads', ['apache', 'corral', 'corral'] as const],
    ['Apache leads', ['corral', 'corral', 'apache'] as const],
  ])('answers a client of any member alike when %s', async (_, kinds) => {
    ensemble = await ProcessEnsemble.start({ kinds, ports: PORTS });
    const clients = await Promise.all(ensemble.clientPorts.map((port) => RawClient.connect({ port })));
    for (const [at, client] of clients.entries()) {
      const path = `/member${at + 1}`;
      const codes = [];
      for (const request of [
        create(path, Buffer.from('1')),
        create(path, Buffer.from('1')),
        setData(path, Buffer.from('2'), 0),
        setData(path, Buffer.from('2'), 0),
        remove('/nowhere', -1),
        create('/nowhere/child', Buffer.alloc(0)),
        create(`${path}/eph`, Buffer.alloc(0), CreateMode.ephemeral),
        create(`${path}/eph/child`, Buffer.alloc(0)),
        create(`${path}/seq-`, Buffer.alloc(0), CreateMode.sequential),
      ]) {
        codes.push((await client.request(request)).error);
      }
      const [ok, nodeExists, badVersion, noNode, noChildrenForEphemerals] = [
        ErrorCode.ok,
        ErrorCode.nodeExists,
        ErrorCode.badVersion,
        ErrorCode.noNode,
        -108,
      ];
      expect(codes).toEqual([ok, nodeExists, ok, badVersion, noNode, noNode, ok, noChildrenForEphemerals, ok]);
    }
    for (const client of clients) {
      await client.request(sync('/'));
      const { data } = readData((await client.request(getData('/member1'))).body);
      expect(data.toString()).toBe('2');
      client.destroy();
    }
  });

  it.each([
    ['Corral leads', ['apache', 'corral', 'corral'] as const],
    ['Apache leads', ['corral', 'corral', 'apache'] as const],
  ])('logs only what members of 3.8.0 can load, when %s and clients speak the protocol of 3.9', async (_, kinds) => {
    ensemble = await ProcessEnsemble.start({ kinds, ports: PORTS });
    for (const [at, port] of ensemble.clientPorts.entries()) {
      const client = await RawClient.connect({ port });
      const create2 = { ...create(`/of-member${at + 1}`, Buffer.alloc(0)), opCode: OpCode.create2 };
      const { body, error } = await client.request(multi([create2]));
      expect(error).toBe(ErrorCode.ok);
      if (kinds[at] === 'corral') {
        expect(body.readInt32BE(0)).toBe(OpCode.create2);
        // An Apache leader before 3.8.5 would write this request to its log, and lose its followers.
        expect((await client.request(check('/', 0))).error).toBe(ErrorCode.unimplemented);
      }
      client.destroy();
    }
    for (const port of ensemble.clientPorts) {
      const client = await RawClient.connect({ port });
      await client.request(sync('/'));
      for (const id of ensemble.ids)
        expect((await client.request(getData(`/of-member${id}`))).error).toBe(ErrorCode.ok);
      client.destroy();
    }
  });

  it('lets a session move from member to member, and keeps its ephemerals', async () => {
    ensemble = await ProcessEnsemble.start({ kinds: ['apache', 'corral', 'corral'], ports: PORTS });
    const [first = 0, ...others] = ensemble.clientPorts;
    let client = await RawClient.connect({ port: first });
    const { session } = client;
    await client.request(create('/mine', Buffer.alloc(0), CreateMode.ephemeral));
    for (const port of [...others, first]) {
      client.destroy();
      client = await RawClient.connect({ port, session });
      expect(client.session.id).toBe(session.id);
      await client.request(sync('/'));
      const { stat } = readData((await client.request(getData('/mine'))).body);
      expect(stat.ephemeralOwner).toBe(session.id);
    }
    client.destroy();
  });

  it('moves from Apache to Corral one member at a time under load, and back, and loses nothing', async () => {
    ensemble = await ProcessEnsemble.start({ kinds: ['apache', 'apache', 'apache'], ports: PORTS });
    load = await Load.start(ensemble.clientPorts, 6, ensemble.clientPorts);
    const { told } = load;
    await eventually('writes are answered', () => told.writes.length > 300);
    for (const kind of ['corral', 'apache'] as const) {
      for (const id of ensemble.ids) {
        await ensemble.untilServing();
        await ensemble.stopMember(id);
        // Apache cannot read Corral's data, as the guide says. The member comes back without data, and must not vote before it has received
        // the data.
        if (kind === 'apache') {
          ensemble.configLines = ['db.autocreate=false'];
          rmSync(join(ensemble.dataDirectory(id), 'version-2'), { recursive: true, force: true });
        }
        const before = told.writes.length;
        await ensemble.startMember(id, kind);
        // The next member is stopped only after this one follows or leads.
        await eventually('the member is back', async () => (await ensemble?.mode(id)) !== undefined, 30_000);
        await eventually('writes go on', () => told.writes.length > before + 100, 30_000);
      }
    }
    await load.stop();
    await ensemble.untilServing();
    expect(await verdictOn(told, ensemble.clientPorts)).toEqual([]);
  });
});
