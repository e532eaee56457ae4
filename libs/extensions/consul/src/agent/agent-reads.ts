import { anyGrant } from '@corral/api/internal';
import { formatHost } from '@corral/primitives';
import { ownHostName } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { hash } from 'node:crypto';
import { checkFilter, nodeRowsOf } from '../catalog/catalog-queries.js';
import { Catalog } from '../catalog/catalog.js';
import { type Filter, parseFilter } from '../catalog/filter.js';
import { agentServiceRow, type HealthRow, nodeRow, SAMPLE_ROW } from '../catalog/rows.js';
import { type Answer, jsonAnswer, textAnswer } from '../http/answer.js';
import type { ConsulCall } from '../http/consul-call.js';
import { ConsulPlatform, Ensemble } from '../platform.js';
import { BlockingQueries } from '../queries/blocking-queries.js';
import { EVERYTHING, type ViewDefinition } from '../queries/derived-views.js';
import type { AgentService } from './agent-index.js';
import { mayUse, OwnServices } from './own-services.js';

/** These are the states that Serf gives to a member. */
const MEMBER_STATUS = { alive: 1, failed: 4 };

/** The version of Consul whose behaviour is served. Clients choose features by it. */
const VERSION = '1.14.11';

/** Answers the reads that a caller would send to the Consul agent on its own host. */
@Injectable()
export class AgentReads {
  constructor(
    private readonly own: OwnServices,
    private readonly catalog: Catalog,
    private readonly queries: BlockingQueries,
    private readonly ensemble: Ensemble,
    private readonly platform: ConsulPlatform,
  ) {}

  datacenters(): string[] {
    return [this.platform.config.consulDatacenter];
  }

  /** Returns this platform as the leader while it reaches a quorum. Clients ask for the leader only to learn whether the server works. */
  leaders({ request: { socket } }: ConsulCall): string[] {
    return this.ensemble.isConnected ? [formatHost({ host: socket.localAddress!, port: socket.localPort! })] : [];
  }

  self({ address, node }: ConsulCall): object {
    const { Datacenter, ID: NodeID } = nodeRow(node, address, this.platform.config.consulDatacenter);
    const identity = { Datacenter, PrimaryDatacenter: Datacenter, NodeName: node, NodeID };
    return {
      Config: { ...identity, Revision: 'corral', Server: false, Version: VERSION },
      DebugConfig: {},
      Member: { Name: node, Addr: address, Port: 0, Tags: { dc: Datacenter, id: NodeID, role: 'node' }, Status: 1 },
      Stats: {},
      Meta: {},
    };
  }

  /** The platform that answers stands for the servers, and each node with an instance that the caller may read stands for an agent. */
  async members(call: ConsulCall): Promise<object[]> {
    call.authorize(anyGrant());
    await this.catalog.loading();
    const dc = this.platform.config.consulDatacenter;
    const member = (Name: string, Addr: string, role: string, Status: number, Port = 0): object => ({
      Name,
      Addr,
      Port,
      Tags: { build: `${VERSION}:corral`, dc, role, segment: '', vsn: '2' },
      Status,
    });
    const { localAddress = '', localPort } = call.socket;
    const name = `${ownHostName()}:${localPort}`;
    const server = (Name: string): object => member(Name, localAddress, 'consul', MEMBER_STATUS.alive, localPort);
    if (call.flag('wan')) return [server(`${name}.${dc}`)];
    const agents = nodeRowsOf(this.catalog.rows(call.caller, EVERYTHING)).map(({ Checks, Node }) =>
      member(Node.Node, Node.Address, 'node', MEMBER_STATUS[Checks[0]!.Status === 'critical' ? 'failed' : 'alive']),
    );
    return [server(name), ...agents];
  }

  async services(call: ConsulCall): Promise<object> {
    const filter = parseFilter(call.query.get('filter') ?? '', agentServiceRow(SAMPLE_ROW));
    const services = await this.#list(call, (row) => [agentServiceRow(row)], filter);
    return Object.fromEntries(services.map((service) => [service.ID, service]));
  }

  /** A caller that sends the `hash` of the service waits until the service changes. */
  async service(call: ConsulCall): Promise<void> {
    const { instance } = await this.own.require(call, 'read', 'service', call.name);
    const { id, service } = instance;
    const definition: ViewDefinition<Answer> = {
      key: JSON.stringify(['agent/service', service, id]),
      topic: service.toLowerCase(),
      compute: () => {
        const present = this.catalog.instance(service, id);
        const value = present === undefined ? SERVICE_GONE : serviceAnswer(this.catalog.rowOf(present));
        return { value, identity: value.body };
      },
    };
    await this.catalog.views.during(call.caller, definition, async (view) => {
      if (contentHashOf(view.read().value) === call.query.get('hash')) await this.queries.awaitChange(call, view);
      const { value } = view.read();
      const contentHash = contentHashOf(value);
      call.send(value, contentHash === undefined ? [] : ['X-Consul-ContentHash', contentHash]);
    });
  }

  async checks(call: ConsulCall): Promise<object> {
    const checks = await this.#list(call, ({ Checks }) => Checks.slice(1), checkFilter(call.query.get('filter') ?? ''));
    return Object.fromEntries(checks.map((check) => [check.CheckID, check]));
  }

  /**
   * A plain list has only the caller's own host, because scripts deregister everything in it when that host stops. A filter that finds
   * nothing there searches all hosts, which is how consumers look for a service where the whole fleet shares one agent.
   */
  async #list<T>(call: ConsulCall, itemsOf: (row: HealthRow) => readonly T[], filter: Filter): Promise<T[]> {
    const select = (entries: readonly AgentService[]): T[] =>
      entries.flatMap(({ instance }) => itemsOf(this.catalog.rowOf(instance))).filter(filter);
    const own = select(await this.own.list(call));
    if (own.length > 0 || call.nodeName !== undefined || !call.query.get('filter')?.trim()) return own;
    return select(this.catalog.agents.all().filter((each) => mayUse(call.caller, 'read', each)));
  }
}

const SERVICE_GONE = textAnswer('Unknown service ID: the service has been deregistered', 404);

function serviceAnswer(row: HealthRow): Answer {
  const service = agentServiceRow(row);
  return jsonAnswer({ ...service, ContentHash: hash('sha256', JSON.stringify(service)).slice(0, 16) });
}

const contentHashOf = (answer: Answer): string | undefined =>
  answer === SERVICE_GONE ? undefined : (JSON.parse(String(answer.body)) as { ContentHash: string }).ContentHash;
