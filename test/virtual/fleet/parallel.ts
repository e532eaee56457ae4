/** Runs seeds in several processes. Each seed has a world of its own, so its outcome does not depend on where it runs. */
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { TestProcess } from '../../harness/test-process.js';
import type { Outcome, SeedOptions } from './run-seed.js';

/** A process is replaced after this many seeds, because Nest keeps a little of every application that it has created. */
const SEEDS_PER_PROCESS_MAX = 125;
const WORKER = fileURLToPath(new URL('worker.js', import.meta.url));

/** Yields the outcomes in the order in which the seeds end. `mutant` is the name of one that each process applies first. */
export async function* runInParallel(
  seeds: readonly number[],
  jobs: number,
  options: SeedOptions,
  mutant?: string,
): AsyncIterable<Outcome> {
  const outcomes = new PassThrough({ objectMode: true });
  const processCount = jobs * Math.ceil(seeds.length / jobs / SEEDS_PER_PROCESS_MAX);
  const size = Math.ceil(seeds.length / processCount);
  const waiting = [...seeds];
  const running = new Set<TestProcess>();
  const work = async (): Promise<void> => {
    for (let batch; (batch = waiting.splice(0, size)).length > 0;) {
      const worker = new TestProcess(process.execPath, [
        ...process.execArgv,
        WORKER,
        JSON.stringify({ seeds: batch, options, mutant }),
      ]);
      running.add(worker);
      worker.onLine((line) => outcomes.write(JSON.parse(line)));
      const { code } = await worker.ended();
      running.delete(worker);
      if (code !== 0)
        throw new Error(`the process of seed ${batch[worker.lines.length]} has crashed:\n${worker.stderr}`);
    }
  };
  Promise.all(Array.from({ length: jobs }, work)).then(
    () => outcomes.end(),
    (error: Error) => outcomes.destroy(error),
  );
  try {
    yield* outcomes as AsyncIterable<Outcome>;
  } finally {
    waiting.length = 0;
    for (const { child } of running) child.kill('SIGKILL');
  }
}
