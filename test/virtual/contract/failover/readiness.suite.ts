/** What agents observe in their databases reaches operators through every interface. */
import { runFailoverAgent } from '@corral/agent';
import type { TestHost } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { type InterfaceStage, tokenOf } from '../interfaces/interface-stage.js';
import type { Body } from '../support/http-api.js';
import { FakeDatabase } from './fake-database.js';

const SETTLE_MS = 5000;

export function readinessSuite(stage: InterfaceStage): void {
  let groupCount = 0;
  let group: string;
  let primary: FakeDatabase;
  let standby: FakeDatabase;
  const hosts: TestHost[] = [];

  async function startAgent(id: string): Promise<FakeDatabase> {
    const host = stage.cluster.host();
    hosts.push(host);
    const database = new FakeDatabase(stage.clock, 100n);
    void runFailoverAgent(stage.cluster.client({}, host), {
      group,
      driver: database.driver,
      logger: silentLogger,
      signal: new AbortController().signal,
      candidate: { id, address: `${id}:5432` },
      replication: { synchronousCount: 1 },
      startWatchdog: () => database.watchdog,
    });
    await stage.sleep(SETTLE_MS);
    return database;
  }

  beforeEach(async () => {
    group = `shop-db-${++groupCount}`;
    [primary, standby] = [await startAgent('a'), await startAgent('b')];
    await startAgent('c');
  });

  afterEach(() => {
    for (const host of hosts.splice(0)) stage.cluster.crash(host);
  });

  /** The output of `corral failover status`, which must be the same on the ensemble and through a platform. */
  async function printed(...flags: string[]): Promise<string> {
    const line = ['failover', 'status', group, ...flags];
    const direct = await stage.corral(line, stage.direct);
    expect(await stage.corral(line, stage.as('team'))).toEqual(direct);
    expect(direct.code).toBe(direct.stdout.includes('commits are blocked') ? 1 : 0);
    return direct.stdout;
  }

  const overHttp = async (path: string): Promise<Body> =>
    (await stage.http(stage.platform.url, tokenOf('team')).get(path)).body;

  const problems = async (): Promise<Body[]> =>
    ((await overHttp('/v1/overview/problems')).problems as Body[]).filter(({ name }) => name === group);

  async function overGrpc(): Promise<Body> {
    const service = ['corral/failover/v1/failover.proto', 'corral.failover.v1.Failover'] as const;
    const grpc = stage.grpc(stage.platform.grpcAddress, ...service, tokenOf('team'));
    return grpc.call('Get', { group }).finally(() => grpc.close());
  }

  it('says that a group is ready, also with a warning', async () => {
    standby.condition = { warnings: ['the slot \x1b[2Jcdc does not survive a failover'] };
    await stage.sleep(SETTLE_MS);
    expect(await printed()).toMatch(
      /^replication: synchronous to 1 .*\nready to fail over: yes\nwarning: .*the slot \?\[2Jcdc does not survive/m,
    );
    expect((await overGrpc()).readiness).toMatchObject({ state: 'ready', warnings: [expect.stringContaining('cdc')] });
    expect(await problems()).toEqual([]);
  });

  it('says why a failover would fail, until that is repaired', async () => {
    standby.condition = { unready: 'pg_hba.conf rejects a' };
    await stage.sleep(SETTLE_MS);
    const reason = expect.stringContaining('pg_hba.conf rejects a');
    expect(await printed()).toMatch(/^ready to fail over: no\n {2}- .*pg_hba.conf rejects a/m);
    for (const answer of [await overHttp(`/v1/failover/${group}`), await overGrpc()]) {
      expect(answer.readiness).toMatchObject({ state: 'not-ready', reasons: expect.arrayContaining([reason]) });
      expect(answer.candidates[1].replication.condition).toMatchObject({ unready: reason });
    }
    expect(await problems()).toMatchObject([{ text: reason, isCritical: false }]);
    standby.condition = {};
    await stage.sleep(SETTLE_MS);
    expect([await printed(), await problems()]).toEqual([expect.stringContaining('ready to fail over: yes'), []]);
  });

  it('says that commits are blocked', async () => {
    primary.condition = { acknowledgingCount: 0 };
    for (const host of hosts.slice(1)) stage.cluster.crash(host);
    await stage.sleep(4 * SETTLE_MS);
    expect(await printed()).toMatch(/^commits are blocked: .*b is absent.*\nready to fail over: no$/m);
    const { candidates, readiness } = await overGrpc();
    expect([readiness.commitsBlocked, candidates[0].replication.condition]).toMatchObject([
      expect.stringMatching(/\w/),
      { acknowledgingCount: 0 },
    ]);
    expect(await problems()).toMatchObject([{ text: expect.stringMatching(/^commits are blocked/), isCritical: true }]);
  });

  it('does not call a group synchronous whose primary is not', async () => {
    primary.condition = { notSynchronous: 'a role commits locally' };
    await stage.sleep(SETTLE_MS);
    const text = await printed();
    expect(text).toMatch(/^replication: writes may not reach 1 of the standbys: .*a role commits locally/m);
    expect(text).not.toMatch(/synchronous to|fail over: yes/);
    expect((await overGrpc()).readiness.notSynchronous).toContain('a role commits locally');
    expect(await problems()).toMatchObject([{ text: expect.stringContaining('at risk'), isCritical: true }]);
  });

  it("leaves out the primary's notes for its standbys", async () => {
    primary.condition = { notes: 'internal-note', timelineMax: 41 };
    await stage.sleep(SETTLE_MS);
    const answers = [JSON.parse(await printed('-o', 'json')), await overHttp(`/v1/failover/${group}`)];
    for (const { candidates } of answers) expect(candidates[0].replication.condition.timelineMax).toBe(41);
    expect(JSON.stringify(answers)).not.toContain('internal-note');
  });
}
