import { ProblemError } from '@corral/api';
import { withDeadline } from '@corral/client/internal';
import { LOCAL_NAMES, type Probe } from '@corral/registry/internal';
import { Injectable } from '@nestjs/common';
import { Host } from '../../../core/host/host.js';
import { ProbeGuard } from '../../../features/workers/probe-guard.js';
import { Catalog } from '../catalog/catalog.js';
import type { ConsulCall } from '../http/consul-call.js';
import type { AgentService } from './agent-index.js';
import { agentRecordOf } from './agent-record.js';
import { hasDefaultId, isSameHost, type Registration } from './host-identity.js';
import { mayUse, NAME_YOUR_HOST, OwnServices } from './own-services.js';
import type { ServiceDefinition } from './service-definition.js';

/** A registration waits for this probe, so it is short. */
const PROBE_MS = 1000;

/** Decides which instance a registration replaces. Most clients register only once, so a living instance of another host is never replaced. */
@Injectable()
export class Predecessors {
  readonly #tcp: Probe;

  constructor(
    private readonly catalog: Catalog,
    private readonly own: OwnServices,
    private readonly host: Host,
    guard: ProbeGuard,
  ) {
    this.#tcp = guard.guard(host.probes).tcp;
  }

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
      if (stored.node === record.node || isSameHost(wanted, holder) || this.own.isDead(holder)) return holder;
      throw taken(`an instance of node ${stored.node}`);
    }

    const onNode = agents.find(call.node, 'service', record.id).filter(isWritable);
    const near = onNode.find((each) => each.record.owner === record.owner) ?? onNode[0];
    if (near !== undefined) {
      if (call.nodeName !== undefined || near.instance.address === spec.address) return near;
      if (await this.#isGone(near)) return near;
      if (near.record.owner !== record.owner) return undefined;
      throw taken(`the living instance at ${near.instance.address}, which has registered from the same source address`);
    }

    const holders = agents.findAnywhere('service', record.id).filter((each) => each.instance.service === spec.service);
    if (holders.length !== 1) return undefined;
    const only = holders[0]!;
    // With the same address and port it is the same instance, whose host has begun or ceased to name itself.
    if (isSameHost(wanted, only) && only.instance.port === spec.port && !LOCAL_NAMES.has(spec.address)) return only;
    // An instance that has never passed its probe may still be starting.
    const isStarting = this.catalog.resultsOf(only.instance).some(({ isNew }) => isNew === true);
    const isUnique = !hasDefaultId(only) && !agents.isShared(only, 'service');
    return isUnique && !isStarting && (await this.#isGone(only)) ? only : undefined;
  }

  /** A process that fails its checks but still accepts connections is only ill, and may recover. */
  async #isGone(entry: AgentService): Promise<boolean> {
    if (!this.own.isDead(entry)) return false;
    const { instance } = entry;
    return withDeadline({ timeoutMs: PROBE_MS, timers: this.host.clock }, (signal) =>
      this.#tcp({ instance, check: { kind: 'tcp' }, signal }),
    ).then(
      () => false,
      () => true,
    );
  }
}
