import { ProblemError } from '@corral/api';
import { formatHost } from '@corral/client/internal';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../../core/core.tokens.js';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { PlatformConfig } from '../../../core/settings/load-platform-configuration.js';
import { checkFilter } from '../catalog/catalog-queries.js';
import { parseFilter } from '../catalog/filter.js';
import { agentServiceRow, nodeRow, SAMPLE_ROW } from '../catalog/rows.js';
import type { ConsulCall } from '../http/consul-call.js';
import { OwnServices } from './own-services.js';

/** The release whose behaviour is served. Clients choose features by it. */
const VERSION = '1.14.11';

/** What a caller would read from the agent on its own host. */
@Injectable()
export class AgentReads {
  constructor(
    private readonly own: OwnServices,
    private readonly ensemble: Ensemble,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  datacenters(): string[] {
    return [this.config.consulDatacenter];
  }

  /** Clients ask for the leader to learn whether the server works. To them that is this platform, while it reaches a quorum. */
  leaders({ request: { socket } }: ConsulCall): string[] {
    return this.ensemble.isConnected ? [formatHost({ host: socket.localAddress!, port: socket.localPort! })] : [];
  }

  self({ address, node }: ConsulCall): object {
    const { Datacenter, ID: NodeID } = nodeRow(node, address, this.config.consulDatacenter);
    const identity = { Datacenter, PrimaryDatacenter: Datacenter, NodeName: node, NodeID };
    return {
      Config: { ...identity, Revision: 'corral', Server: false, Version: VERSION },
      DebugConfig: {},
      Member: { Name: node, Addr: address, Port: 0, Tags: { dc: Datacenter, id: NodeID, role: 'node' }, Status: 1 },
      Stats: {},
      Meta: {},
    };
  }

  async services(call: ConsulCall): Promise<object> {
    const filter = parseFilter(call.query.get('filter') ?? '', agentServiceRow(SAMPLE_ROW));
    const services = (await this.own.rows(call)).map(agentServiceRow).filter(filter);
    return Object.fromEntries(services.map((service) => [service.ID, service]));
  }

  async service(call: ConsulCall): Promise<object> {
    const row = (await this.own.rows(call)).find(({ Service }) => Service.ID === call.name);
    if (row !== undefined) return agentServiceRow(row);
    throw new ProblemError('not-found', `Unknown service ID ${JSON.stringify(call.name)} on node ${call.node}`);
  }

  async checks(call: ConsulCall): Promise<object> {
    const filter = checkFilter(call.query.get('filter') ?? '');
    const checks = (await this.own.rows(call)).flatMap(({ Checks }) => Checks.slice(1)).filter(filter);
    return Object.fromEntries(checks.map((check) => [check.CheckID, check]));
  }
}
