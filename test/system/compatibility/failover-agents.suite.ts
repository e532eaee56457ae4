/** Today's failover agents take over a synchronous Redis group from those of a release, with their state files and replication record. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Failover, type GroupStatus } from '@corral/failover';
import { redis, redisConnection } from '../../ecosystem/databases/harness/databases.js';
import {
  DEFAULT_PORT_RANGE,
  type RunningServer,
  startCorral,
  takeFreePorts,
  TestProcess,
} from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import type { BuiltRelease } from './build-release.js';

const TODAY = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const RECORD_PATH = '/failover/cache/record';

/** `recordsPromotions` says whether the release stores the id of each promotion, by which agents tell two histories apart. */
export function failoverAgentsSuite(
  built: () => BuiltRelease,
  recordsPromotions: boolean,
  hasMaintenance: boolean,
): void {
  describeWith('with failover agents', [redis.whyMissing], () => {
    let directory: string;
    let ports: number[];
    let server: RunningServer;
    let client: Client;
    const processes: TestProcess[] = [];

    function startAgents(mainFile: string): TestProcess[] {
      const line = `failover run cache --driver redis --config agent.json --server 127.0.0.1:${server.clientPort}`;
      const agents = ports.map(
        (port) =>
          new TestProcess(process.execPath, [mainFile, ...line.split(' ')], { cwd: join(directory, `${port}`) }),
      );
      processes.push(...agents);
      return agents;
    }

    const untilReplicating = (): Promise<GroupStatus> =>
      until(
        'one server is the primary and the other its standby',
        () => new Failover(client).status('cache'),
        ({ active, candidates, replication }) =>
          active !== undefined &&
          replication?.members.length === 2 &&
          candidates.some(
            (each) => each.replication?.role === 'standby' && each.replication.joined === replication.timeline,
          ),
      );

    /** The status omits the promotions, so they are read from the group's record. */
    async function readPromotions(): Promise<unknown[]> {
      const { data } = await client.get(RECORD_PATH);
      return (JSON.parse(data.toString()) as { replication: { begun?: unknown[] } }).replication.begun ?? [];
    }

    async function call(id: string, ...commands: string[]): Promise<string[]> {
      const connection = redisConnection(Number(id.slice('redis-'.length)));
      const replies: string[] = [];
      for (const command of commands) replies.push(...(await connection.call(command)));
      connection.close();
      return replies;
    }

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      server = await startCorral();
      client = await Client.connect(`127.0.0.1:${server.clientPort}`);
      ports = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
      for (const port of ports) {
        const cwd = join(directory, `${port}`);
        mkdirSync(cwd);
        const config = { id: `redis-${port}`, address: `127.0.0.1:${port}`, redis: { stateFile: 'state.json' } };
        writeFileSync(join(cwd, 'agent.json'), JSON.stringify(config));
        const line = `--bind 127.0.0.1 --port ${port} --repl-diskless-sync-delay 0 --replicaof 127.0.0.1 0`;
        const database = new TestProcess('redis-server', line.split(' '), { cwd });
        processes.push(database);
        await database.untilOutput(/Ready to accept/);
      }
    });

    afterAll(async () => {
      await Promise.all(processes.map((each) => each.kill()));
      await client.close();
      await server.stop('SIGKILL');
      rmSync(directory, { recursive: true });
    });

    it("leaves state from which today's agents promote a server without being forced", async () => {
      const oldAgents = startAgents(built().mainFile);
      const before = await untilReplicating();
      expect(await call(before.active!.id, 'SET key stored', 'WAIT 1 20000')).toEqual(['+OK', ':1']);
      await Promise.all(oldAgents.map((agent) => agent.stop()));
      const stopped = await new Failover(client).status('cache');
      const oldPromotions = await readPromotions();
      expect(oldPromotions.length > 0).toBe(recordsPromotions);

      startAgents(TODAY);
      const after = await untilReplicating();
      expect(after.replication?.timeline).toBe(stopped.replication!.timeline + 1);
      expect(await readPromotions()).toEqual(expect.arrayContaining(oldPromotions));
      expect(await call(after.active!.id, 'GET key', 'SET key changed', 'WAIT 1 20000')).toEqual([
        'stored',
        '+OK',
        ':1',
      ]);
    });

    if (!hasMaintenance) return;

    it("leaves a group in maintenance mode, which today's agents respect and today's command ends", async () => {
      const maintenance = async (mainFile: string, verb: string): Promise<void> => {
        const line = `failover maintenance ${verb} cache --server 127.0.0.1:${server.clientPort}`;
        expect(await new TestProcess(process.execPath, [mainFile, ...line.split(' ')]).ended()).toMatchObject({
          code: 0,
        });
      };
      const status = (): Promise<GroupStatus> => new Failover(client).status('cache');
      const { active } = await untilReplicating();
      await maintenance(built().mainFile, 'start');
      expect((await status()).maintenance).toBeDefined();
      await maintenance(TODAY, 'end');
      expect(await untilReplicating()).toMatchObject({ active: { id: active!.id } });
      expect((await status()).maintenance).toBeUndefined();
      expect(await call(active!.id, 'SET key again')).toEqual(['+OK']);
    });
  });
}
