import { Client } from '@corral/client';
import { ConfigStore } from '@corral/live-config';
import { Registry } from '@corral/registry';
import { startCorral } from '../../../../harness/index.js';
import { RunningProgram } from '../../../../harness/running-program.js';
import { until } from '../../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../../../system/e2e/platform/platform-process.js';
import { callersOf, HOSTS, SHOP } from './shop.js';

export const INCIDENTS = ['bad-release', 'dead-host', 'failing-check'] as const;
export type Incident = (typeof INCIDENTS)[number];

/** A server, a platform, and a shop on three hosts that are processes. Further services only fill the lists. */
export class IncidentStage {
  url = '';
  #client!: Client;
  readonly #hosts = new Map<string, RunningProgram>();
  readonly #stops: (() => Promise<unknown>)[] = [];

  get registry(): Registry {
    return new Registry(this.#client);
  }

  async start(fillerCount: number): Promise<void> {
    const server = await startCorral();
    this.#stops.push(() => server.stop());
    const connect = `127.0.0.1:${server.clientPort}`;
    const platform = await PlatformProcess.start({
      commandLine: ['platform', '--server', connect],
      environment: { ...ANY_PORTS, CORRAL_HOST_NAME: 'control-1' },
    });
    this.#stops.push(() => platform.stop('SIGKILL'));
    this.url = platform.url;
    this.#client = await Client.connect({ connect, sessionTimeoutMs: 30_000 });
    this.#stops.push(() => this.#client.close());
    await Promise.all(Array.from({ length: fillerCount }, (_, index) => this.#addFiller(index)));
    for (const service of Object.keys(SHOP)) await this.#publish(service, 10, 'ada', 'Initial settings');
    for (const host of HOSTS) {
      const program = new RunningProgram('test/dist/ecosystem/manual/console/incidents/shop-host.js', [connect, host]);
      this.#hosts.set(host, program);
      this.#stops.push(() => program.kill());
      await program.untilOutput(/^ready$/m);
    }
    // Neither of these has to do with an incident.
    const job = await this.registry.register({ service: 'nightly-report', id: 'report-1', address: '127.0.0.1' });
    await this.#publish('storefront', 12, 'ada', 'Prepare for the sale');
    await this.#untilEvent('nightly-report', 'instance.registered');
    await job.leave();
    await this.#untilEvent('nightly-report', 'instance.left');
  }

  /** Causes an incident, and resolves when the timeline shows it. @returns what a user should find out */
  async cause(incident: Incident, service: string, host: string): Promise<string> {
    if (incident === 'dead-host') {
      await this.#hosts.get(host)!.kill();
      await this.#untilEvent(service, 'instance.lost');
      return `${host} died without a change before it. Each service of the shop lost an instance.`;
    }
    const callers = `Its callers: ${callersOf(service).join(', ')}.`;
    if (incident === 'bad-release') {
      await this.#publish(service, 0, 'grace', 'Tune the connection pool');
      await this.#untilEvent(service, 'check.failing');
      return `All instances of ${service} fail since its release 2. ${callers}`;
    }
    const { address, id, port } = (await this.registry.instances(service)).find((each) => each.host === host)!;
    await fetch(`http://${address}:${port}/break`);
    await this.#untilEvent(service, 'check.failing');
    return `${id} on ${host} fails its check, without a change of ${service} before it. ${callers}`;
  }

  async stop(): Promise<void> {
    for (const stop of this.#stops.splice(0).reverse()) await stop();
  }

  /** The fillers call each other as a tree. */
  async #addFiller(index: number): Promise<void> {
    const [service, host] = [`batch-${index}`, `worker-${index % 20}`];
    const id = `${service}-a`;
    const registry = new Registry(this.#client, { caller: { name: id, service, host } });
    await registry.register({ service, id, host, address: `127.0.1.${1 + (index % 20)}` });
    if (index > 0) registry.pool(`batch-${Math.floor((index - 1) / 3)}`);
  }

  async #publish(service: string, poolSize: number, author: string, comment: string): Promise<void> {
    const changes = [{ name: 'main', format: 'yaml', content: `poolSize: ${poolSize}\n` }] as const;
    await new ConfigStore(this.#client).publish({ scope: `shop/${service}`, author, comment, changes });
  }

  async #untilEvent(service: string, kind: string): Promise<void> {
    const read = async () => (await fetch(`${this.url}/v1/events?service=${service}&kinds=${kind}`)).text();
    await until(`${kind} of ${service}`, read, (body) => body.includes(kind));
  }
}
