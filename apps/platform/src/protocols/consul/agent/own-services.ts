import { ProblemError } from '@corral/api';
import { anyGrant, invalidField } from '@corral/api/internal';
import { Injectable } from '@nestjs/common';
import { type Caller, mayDo, ownerOf } from '../../../core/security/access.js';
import { Catalog } from '../catalog/catalog.js';
import type { HealthRow } from '../catalog/rows.js';
import type { ConsulCall } from '../http/consul-call.js';
import type { AgentService, IdKind } from './agent-index.js';

export const NAME_YOUR_HOST = 'use a unique ID, or name each host: send the token as TOKEN@NAME';

/** The rule of leases: the token that has registered it, or an admin of the service. */
export function mayChange(caller: Caller, { instance: { service }, record: { owner } }: AgentService): boolean {
  const role = owner === undefined || owner === caller.name ? 'writer' : 'admin';
  return mayDo(caller, role, { kind: 'service', service });
}

/** Resolves the ids of a call among the instances of its node. */
@Injectable()
export class OwnServices {
  constructor(private readonly catalog: Catalog) {}

  /** The instance that the caller means and may change, as far as this platform knows. @throws ProblemError if the id is ambiguous */
  find({ caller, node }: ConsulCall, kind: IdKind, id: string): AgentService | undefined {
    const allowed = this.catalog.agents.find(node, kind, id).filter((each) => mayChange(caller, each));
    if (allowed.length < 2) return allowed[0];
    const own = allowed.filter(({ record }) => record.owner === ownerOf(caller));
    if (own.length === 1) return own[0];
    throw new ProblemError('conflict', `several instances on node ${node} have this ${kind} ID; ${NAME_YOUR_HOST}`);
  }

  /** The same as the ensemble has it now: another platform may have taken the registration. @throws ProblemError */
  async require(call: ConsulCall, kind: IdKind, id: string): Promise<AgentService> {
    if (id === '') throw invalidField(`the ${kind} ID`, 'is required');
    call.authorize(anyGrant());
    await this.catalog.catchUp();
    const found = this.find(call, kind, id);
    if (found !== undefined) return found;
    if (this.catalog.agents.find(call.node, kind, id).length > 0)
      throw new ProblemError(
        'forbidden',
        'only the token that has registered the instance, or an admin, can change it',
      );
    // Spring Cloud Consul looks for these first words before it registers again.
    throw new ProblemError('not-found', `Unknown ${kind} ID ${JSON.stringify(id)} on node ${call.node}`);
  }

  /** The instances of the node that the caller may read. Clients register again if theirs is missing, so the list must be current. */
  async rows(call: ConsulCall): Promise<HealthRow[]> {
    const { caller, node } = call;
    call.authorize(anyGrant());
    await this.catalog.catchUp();
    return this.catalog.agents
      .onNode(node)
      .filter(({ instance: { service } }) => mayDo(caller, 'reader', { kind: 'service', service }))
      .map(({ instance }) => this.catalog.rowOf(instance));
  }
}
