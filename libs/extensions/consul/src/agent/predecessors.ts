import { ProblemError } from '@corral/api';
import { LOCAL_NAMES } from '@corral/registry/internal';
import { Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import type { ConsulCall } from '../http/consul-call.js';
import type { AgentService } from './agent-index.js';
import { agentRecordOf } from './agent-record.js';
import { HostEvidence } from './host-evidence.js';
import { isSameHost, type Registration } from './host-identity.js';
import { mayUse, NAME_YOUR_HOST } from './own-services.js';
import { Rivals } from './rivals.js';
import type { ServiceDefinition } from './service-definition.js';

/** Decides which instance a registration replaces. Most clients register only once, so a living instance of another host is never replaced. */
@Injectable()
export class Predecessors {
  constructor(
    private readonly catalog: Catalog,
    private readonly evidence: HostEvidence,
    private readonly rivals: Rivals,
  ) {}

  /** @throws ProblemError if the id belongs to an instance that must stay, and later calls could not tell the two apart */
  async find(call: ConsulCall, { record, spec }: ServiceDefinition): Promise<AgentService | undefined> {
    const wanted: Registration = { instance: spec, record };
    const taken = (by: string): Error =>
      new ProblemError('conflict', `the ID ${JSON.stringify(record.id)} belongs to ${by}; ${NAME_YOUR_HOST}`);
    const { agents } = this.catalog;
    const isWritable = (entry: AgentService): boolean => mayUse(call.caller, 'change', entry);

    const instance = this.catalog.instance(spec.service, spec.id);
    if (instance !== undefined && instance.preserved !== true) {
      const stored = agentRecordOf(instance);
      if (stored === undefined) throw taken("an instance that was not registered through Consul's API");
      const holder = { instance, record: stored };
      if (stored.node === record.node || isSameHost(wanted, holder)) return holder;
      if (await this.evidence.isDead(holder)) return holder;
      await this.rivals.note(call, holder);
      throw taken(`an instance of node ${stored.node}`);
    }

    const onNode = agents.find(call.node, 'service', record.id).filter(isWritable);
    const near = onNode.find((each) => each.record.owner === record.owner) ?? onNode[0];
    if (near !== undefined) {
      if (call.nodeName !== undefined || near.instance.address === spec.address) return near;
      if (near.record.owner !== record.owner) return (await this.evidence.isDead(near)) ? near : undefined;
      // Only the address differs, which happens when a container is recreated and its earlier address vanishes with it.
      if (await this.evidence.isGone(near)) return near;
      await this.rivals.note(call, near);
      throw taken(`the living instance at ${near.instance.address}, which has registered from the same source address`);
    }

    const holders = agents.findAnywhere('service', record.id).filter((each) => each.instance.service === spec.service);
    if (holders.length !== 1) return undefined;
    const only = holders[0]!;
    // With the same address and port, it is the same instance, whose host has started or stopped sending a node name.
    if (isSameHost(wanted, only) && only.instance.port === spec.port && !LOCAL_NAMES.has(spec.address)) return only;
    // The instance of another host stays even if it is dead, because its process may start again without a new registration.
    const mayBeOwn =
      !agents.isShared(only, 'service') && this.evidence.isDown(only) && (await this.evidence.mayBeBalanced(only));
    return mayBeOwn && (await this.evidence.isDead(only)) ? only : undefined;
  }
}
