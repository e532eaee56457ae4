import { expect, it } from '@jest/globals';
import { ShardGroup, ShardMap } from '@corral/sharding';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';
import { Service } from '../support/service.js';

const SHARDS = 20;
const IDS = Array.from({ length: 10 }, (_, number) => `worker-${number}`);
const LOAD_INTERVAL_MS = 10;

scenario('a rolling deployment', 'rolling-deployment/worker', (stage) => {
  it('replaces ten workers under load, of which one crashes, and every job runs once per epoch', async () => {
    const { client } = stage;
    await using jobs = await Service.start();
    const group = new ShardGroup(client, 'jobs');
    await group.create({ shards: SHARDS, patienceMs: 60_000 });
    await client.create('/jobs');
    for (let shard = 0; shard < SHARDS; shard += 1) await client.create(`/jobs/${shard}`);

    const added: string[] = [];
    const load = setInterval(() => {
      const job = `job-${String(added.length).padStart(6, '0')}`;
      void client.create(`/jobs/${added.length % SHARDS}/${job}`);
      added.push(job);
    }, LOAD_INTERVAL_MS);
    /** Waits until each worker has its share of the shards, also in the shard map, which follows with a delay. */
    const untilShared = (): Promise<unknown> =>
      until(
        'ten workers with two shards each',
        () => group.status(),
        ({ movingCount, workers }) =>
          movingCount === 0 &&
          IDS.every((id) => shardsOf(id).length === SHARDS / IDS.length) &&
          workers.filter(({ shardCount }) => shardCount === SHARDS / IDS.length).length === IDS.length,
      );
    const owners = new ShardMap(client, 'jobs');
    await owners.ready();
    const shardsOf = (id: string): string[] =>
      owners
        .shardsAt(id)
        .map(({ shard }) => shard)
        .sort();

    const old = IDS.map((id) => stage.start(id, jobs.url));
    await untilShared();
    const before = IDS.map(shardsOf);
    for (const [at, worker] of old.entries()) {
      // The new process waits until the old one has left, and then takes over its shards.
      stage.start(IDS[at]!, jobs.url);
      await worker.stop(at === 5 ? 'SIGKILL' : 'SIGTERM');
    }
    await untilShared();
    clearInterval(load);
    expect(IDS.map(shardsOf)).toEqual(before);

    await until(
      'every job has run',
      () => Promise.resolve(new Set(jobs.done.map((run) => run.split('/')[0]))),
      ({ size }) => size === added.length,
    );
    // Only the crash can have a job run again, in another epoch.
    expect(new Set(jobs.begun).size).toBe(jobs.begun.length);
    expect(jobs.begun.length - added.length).toBeLessThanOrEqual(SHARDS / IDS.length);
  });
});
