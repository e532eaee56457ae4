import type { TestHost } from '@corral/client/testing';
import { type InstancePool, type InstanceSpec, type Registration, Registry } from '@corral/registry';
import type { CliStage, Via } from '../cli/cli-stage.js';
import type { TestCommand } from '../cli/test-command.js';

/** One test's service, with its instances and callers. The instance `a` runs on the host `NAME-a`. */
export class Scene {
  readonly name: string;

  constructor(private readonly stage: CliStage) {
    this.name = stage.newName();
    stage.programs.set('app', (program) => void (program.peers = []));
  }

  host(id: string): string {
    return `${this.name}-${id}`;
  }

  register(id: string, more: Partial<InstanceSpec> = {}): Promise<Registration> {
    const spec = { service: this.name, id, host: this.host(id), address: '127.0.0.1', port: 1, ...more };
    return this.stage.result(new Registry(this.stage.newClient()).register(spec));
  }

  /** An instance under `corral run`, with a team's token. */
  async run(via: Via, id: string, flags = `--host ${this.host(id)}`): Promise<TestCommand> {
    const line = `run --service ${this.name} --id ${id} --address 127.0.0.1 --port 1 --check none ${flags} -- app`;
    const command = this.stage.start(via, line, 'team');
    await this.stage.until(`${id} is registered`, () => command.stderr.includes('registered'));
    return command;
  }

  async pool(name: string): Promise<{ pool: InstancePool; host: TestHost }> {
    const host = this.stage.newHost();
    const caller = { name, host: 'front', service: `${this.name}-shop` };
    const pool = new Registry(this.stage.newClient(host), { caller }).pool(this.name);
    await this.stage.pass(1500);
    await pool.ready();
    return { pool, host };
  }

  readonly statuses = async (): Promise<string> => {
    await this.stage.pass(0);
    const instances = await this.stage.result(new Registry(this.stage.client).instances(this.name));
    return instances
      .map(({ id, status }) => `${id} ${status}`)
      .sort()
      .join(', ');
  };

  /** Virtual milliseconds from SIGTERM to the exit. */
  async stopMs(command: TestCommand): Promise<number> {
    const startMs = this.stage.nowMs;
    await this.stage.stop(command);
    return this.stage.nowMs - startMs;
  }

  request(
    platform: number,
    method: string,
    path: string,
    { body, headers, token = 'team' }: { body?: object; headers?: object; token?: string } = {},
  ): Promise<Response> {
    return this.stage.cluster.fetch(this.stage.platforms[platform]!.url + path, {
      method,
      headers: {
        authorization: `Bearer secret-of-${token}`,
        ...(body && { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body && { body: JSON.stringify(body) }),
    });
  }
}
