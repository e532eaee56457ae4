/** These models use Corral as Consul's client libraries do: with one address, one token and nothing else. */
import type { TestHost } from '@corral/client/testing';
import { fetchOver } from '@corral/platform/testing';
import { createServer } from 'node:http';
import { checkAccepted } from '../judges/consul.js';
import type { ConsulService } from '../world/consul-service.js';
import type { World } from '../world/world.js';

export const CONSUL_SERVICE = 'shop-till';
export const PROXY_NETWORK = '127.0.8.0/24';
const SOURCES = { balancer: ['127.0.7.1', '127.0.7.2'], proxy: ['127.0.8.1', '127.0.8.2'] };
const PORT = 8080;
const HEARTBEAT_MS = 5000;
const ANSWER_MS_MAX = 3000;
const WAIT_S = 30;
const CHECKS = {
  HTTP: { HTTP: `http://localhost:${PORT}/health`, Interval: '10s', Timeout: '2s' },
  TCP: { TCP: `localhost:${PORT}`, Interval: '10s', Timeout: '2s' },
  TTL: { TTL: '15s' },
};

interface Reply {
  readonly status: number;
  readonly index: string;
  readonly text: string;
}

/** A client sends its requests to the platforms in turn, as a load balancer would spread them. */
export class ConsulClient {
  #count = 0;

  constructor(
    private readonly world: World,
    private readonly host: TestHost,
    private readonly token: () => string,
    private readonly caller: Pick<ConsulService, 'address' | 'route'> = { address: '127.0.0.1', route: 'direct' },
  ) {}

  /** Resolves with `undefined` if no answer comes. */
  async send(method: string, path: string, body?: object, limitMs = ANSWER_MS_MAX): Promise<Reply | undefined> {
    const { clock, network, platforms } = this.world.cluster;
    const { address, route } = this.caller;
    const turn = this.#count++;
    const platform = { address: platforms[turn % 2]!.address, port: 8500 };
    const source = route === 'direct' ? address : SOURCES[route][(turn >> 1) % 2];
    try {
      const response = await fetchOver(() => network.connect(this.host, platform, source))(
        `http://${platform.address}:8500/v1/${path}`,
        {
          method,
          headers: { 'X-Consul-Token': this.token(), ...(route === 'proxy' && { 'X-Forwarded-For': address }) },
          body: JSON.stringify(body),
          signal: clock.timeout(limitMs),
        },
      );
      const index = response.headers.get('x-consul-index') ?? '0';
      return { status: response.status, index, text: await response.text() };
    } catch {
      return undefined;
    }
  }

  /** Says for the address of each instance whether it passes. It resolves with `undefined` if the platform cannot tell. */
  async list(): Promise<Map<string, boolean> | undefined> {
    const reply = await this.send('GET', `health/service/${CONSUL_SERVICE}?consistent`);
    if (reply?.status !== 200) return undefined;
    const rows = JSON.parse(reply.text) as { Service: { Address: string }; Checks: { Status: string }[] }[];
    return new Map(
      rows.map(({ Checks, Service }) => [Service.Address, Checks.every(({ Status }) => Status === 'passing')]),
    );
  }

  /** Follows the catalog as Spring Boot Admin does. The returned function gives the addresses that it knows. */
  watchCatalog(): () => string[] {
    let known: string[] = [];
    const watch = async (): Promise<never> => {
      for (let index = '0'; ; await this.world.sleep(1000)) {
        const path = `catalog/services?index=${index}&wait=${WAIT_S}s`;
        const reply = await this.send('GET', path, undefined, WAIT_S * 1000 + ANSWER_MS_MAX);
        const listed = reply?.status === 200 && reply.index !== index ? await this.list() : undefined;
        if (listed !== undefined) [index, known] = [reply!.index, [...listed.keys()]];
      }
    };
    this.world.spawn(watch());
    return () => known;
  }
}

/** Starts the program on its host. The returned function ends it, as SIGKILL does. */
export function runConsulService(
  world: World,
  host: TestHost,
  service: ConsulService,
  token: () => string,
): () => void {
  const { address, check, id, route } = service;
  const client = new ConsulClient(world, host, token, service);
  const server = createServer((_request, response) => response.end());
  const closePort = world.cluster.serve(server, { address, port: PORT }, host);
  const put = async (path: string, body?: object): Promise<void> => {
    while (service.endedAtMs === Infinity) {
      const reply = await client.send('PUT', `agent/${path}`, body);
      if (reply !== undefined && service.endedAtMs === Infinity)
        world.judge(() => checkAccepted(service, path, reply.status, reply.text));
      if (reply?.status === 200) return;
      await world.sleep(1000);
    }
  };
  const run = async (): Promise<void> => {
    await put('service/register', {
      Name: CONSUL_SERVICE,
      ID: id,
      Address: route === 'balancer' ? address : '',
      Port: PORT,
      Check: check === 'none' ? undefined : { ...CHECKS[check], DeregisterCriticalServiceAfter: '1m' },
    });
    if (service.endedAtMs === Infinity) service.registeredAtMs = world.nowMs;
    world.log(`${address} has registered ${id} (${route}, check: ${check})`);
    world.count('Consul registrations');
    for (; check === 'TTL' && service.endedAtMs === Infinity; await world.sleep(HEARTBEAT_MS))
      await put(`check/pass/service:${id}`);
  };
  world.spawn(run());
  return () => {
    service.endedAtMs = world.nowMs;
    closePort();
  };
}
