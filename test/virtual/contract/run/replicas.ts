import { ConfigStore, publish, type PublishDocumentOptions } from '@corral/live-config';
import type { CliStage, Token, Via } from '../cli/cli-stage.js';
import type { FakeProcess } from '../cli/fake-process.js';
import type { TestCommand } from '../cli/test-command.js';

const FIRST_PORT = 10_000;

export interface ReplicaOptions {
  readonly flags?: string;
  readonly token?: Token;
  /** Default: true. */
  readonly registers?: boolean;
}

/**
 * Replicas of one server under `corral run`. The server listens after `BOOT_MS` (default: 2000), and exits at once with the code
 * `EXIT` if that is set.
 */
export class Replicas {
  readonly name: string;
  readonly scope: string;
  readonly store: ConfigStore;
  readonly commands: TestCommand[] = [];
  /** The processes that fail their health check. */
  readonly sick = new Set<FakeProcess>();
  readonly #stage: CliStage;

  constructor(stage: CliStage) {
    this.#stage = stage;
    this.name = stage.newName();
    this.scope = `shop/${this.name}`;
    this.store = new ConfigStore(stage.client);
    stage.programs.set('server', (server) => {
      if (server.env['EXIT'] !== undefined) return server.exitWith(Number(server.env['EXIT']), 'cannot start');
      return stage.listeners.set(Number(server.command[1]), () => {
        if (server.exit !== undefined || stage.nowMs < listensAtMs(server)) throw new Error('connect ECONNREFUSED');
        if (this.sick.has(server)) throw new Error('answered with status 503');
        server.checkCount += 1;
      });
    });
  }

  /** The variable `STATE` of each process that runs. */
  get states(): (string | undefined)[] {
    return this.commands.map(({ process }) => (process.exit === undefined ? process.env['STATE'] : undefined));
  }

  /** Resolves with the number of the release. */
  async release(values: Record<string, string | number>, options: PublishDocumentOptions = {}): Promise<number> {
    await this.#stage.result(publish(this.#stage.client, this.scope, values, options));
    return (await this.#stage.result(this.store.status(this.scope))).lastRelease;
  }

  /** Starts one more, with the id `r0`, `r1` and so on. */
  add(via: Via, { flags = '', registers = true, token }: ReplicaOptions = {}): TestCommand {
    const [id, port] = [`r${this.commands.length}`, FIRST_PORT + this.commands.length];
    const service = registers ? `--service ${this.name} --address 127.0.0.1` : '';
    const line = `run ${service} --id ${id} --port ${port} --config ${this.scope} --env ${flags} -- server ${port}`;
    this.commands.push(this.#stage.start(via, line, token));
    return this.commands.at(-1)!;
  }

  /** Publishes the state `one`, and resolves when so many more replicas run it. */
  async start(via: Via, count: number, options?: ReplicaOptions): Promise<this> {
    const release = await this.release({ state: 'one' });
    for (let started = 0; started < count; started += 1) this.add(via, options);
    await this.allRun(release);
    return this;
  }

  async allRun(release: number, limitMs?: number): Promise<void> {
    const count = async (): Promise<number> =>
      (await this.store.subscribers(this.scope)).filter((each) => each.release === release).length;
    await this.#stage.becomes(count, this.commands.length, limitMs);
  }

  /** From the start of each drain until the next process listens. */
  outages(drainMs: number): { readonly fromMs: number; readonly toMs: number }[] {
    return this.commands.flatMap(({ processes }) =>
      processes.slice(1).map((next, i) => ({ fromMs: processes[i]!.endedAtMs! - drainMs, toMs: listensAtMs(next) })),
    );
  }
}

const listensAtMs = ({ env, startedAtMs }: FakeProcess): number => startedAtMs + Number(env['BOOT_MS'] ?? 2000);
