import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { TestProcess } from '../../../harness/index.js';
import { OUT_OF_MEMORY } from './faults.js';

const RESTART_MS = 1000;

/** One process of the fleet. It is started again under its name whenever it ends, as systemd or Kubernetes would do. */
export class FleetProcess {
  /** Every run of the process so far. The last one is the current one. */
  readonly runs: TestProcess[] = [];
  readonly #supervised: Promise<void>;
  #isOver = false;

  constructor(
    readonly name: string,
    readonly port: number,
    readonly isCanary: boolean,
    start: () => TestProcess,
  ) {
    this.#supervised = this.#supervise(start);
  }

  /** Whether its program has ever used this version, by its own output. */
  hasRun(version: string): boolean {
    return this.runs.some(({ lines }) => lines.includes(`runs ${version}`));
  }

  /** The version that it answers with now; `undefined` if it is down or unhealthy. */
  served(): Promise<string | undefined> {
    return new Promise((resolve) => {
      const request = get({ host: '127.0.0.1', port: this.port, agent: false, timeout: 5000 }, (response) => {
        response.toArray().then(
          (parts) => resolve(response.statusCode === 200 ? parts.join('') : undefined),
          () => resolve(undefined),
        );
      });
      request.on('error', () => resolve(undefined)).on('timeout', () => request.destroy());
    });
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.runs.at(-1)!.kill();
    await this.#supervised;
  }

  async #supervise(start: () => TestProcess): Promise<void> {
    while (!this.#isOver) {
      const run = start();
      this.runs.push(run);
      run.onLine((line) => line === OUT_OF_MEMORY && run.signal('SIGKILL'));
      await run.ended();
      await delay(RESTART_MS);
    }
  }
}
