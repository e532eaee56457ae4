/** Netflix Exhibitor's monitoring, which parses `ruok`, `srvr` and `mntr`. The tests build on each other. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { buildDirectory, needsJavaCompiler, needsMaven } from '../../../foreign/support/tools.js';
import { describeWith } from '../../../../../harness/requirements.js';
import { installJavaProject } from '../../support/java-project.js';
import type { ProjectProcess } from '../../support/project-process.js';
import { SETUP_TIMEOUT_MS, Stage, needsServer } from '../../support/stage.js';

type Gauges = Record<string, number>;

describeWith('Netflix Exhibitor', [needsServer, needsJavaCompiler, needsMaven], () => {
  const stage = new Stage();
  const killed: number[] = [];
  let exhibitor: ProjectProcess;

  async function expectStates(running: (id: number) => string): Promise<void> {
    const states = stage.ensemble.ids.map((id) => (killed.includes(id) ? 'down' : running(id)));
    await stage.expectAnswer(exhibitor, 'states', states);
  }

  const expectGauges = (id: number, expected: Gauges): Promise<Gauges> =>
    stage.eventually(async () => {
      const gauges = await exhibitor.ask<Gauges>(`gauges ${id}`);
      expect(gauges).toMatchObject(expected);
      return gauges;
    });

  /** The states, the leader's count of followers, and gauges that follow a write. */
  async function expectServing(): Promise<void> {
    const leader = await stage.leader();
    await expectStates((id) => (id === leader ? 'serving, leader' : 'serving'));
    const before = await expectGauges(leader, { zk_synced_followers: 2 - killed.length, zk_ephemerals_count: 0 });
    await stage.withClient(async (client) => {
      await client.create('/ephemeral', 'x'.repeat(1000), { mode: 'ephemeral' });
      let packetCount = 0;
      for (const id of stage.ensemble.ids.filter((each) => !killed.includes(each))) {
        const after = await expectGauges(id, { zk_ephemerals_count: 1, zk_znode_count: before['zk_znode_count']! + 1 });
        expect(after['zk_approximate_data_size']).toBeGreaterThan(1000);
        expect(after['zk_open_file_descriptor_count']).toBeGreaterThan(0);
        packetCount += after['zk_packets_received']!;
      }
      // Only the client's member has received packets: Corral does not count four-letter commands.
      expect(packetCount).toBeGreaterThan(0);
    });
  }

  beforeAll(async () => {
    const startJava = installJavaProject('on-demand/exhibitor');
    await stage.start();
    const args = [buildDirectory('exhibitor'), ...stage.ensemble.clientPorts.map(String)];
    exhibitor = stage.own(startJava('projects.ExhibitorDriver', args));
    await exhibitor.ask('states');
  }, SETUP_TIMEOUT_MS);

  afterAll(() => stage.close());

  it('reports three serving members, their leader and their gauges', expectServing);

  it('reports a killed leader as down, and its successor', async () => {
    killed.push(await stage.killLeader());
    await expectServing();
  });

  it('reports a member without a quorum as not serving', async () => {
    killed.push(await stage.killLeader());
    await expectStates(() => 'not serving');
  });

  it('reports restarted members as serving', async () => {
    await Promise.all(killed.splice(0).map((id) => stage.ensemble.startMember(id)));
    await expectServing();
  });
});
