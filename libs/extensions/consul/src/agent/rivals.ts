/**
 * A report names only the id of its check. If a second client uses that id behind the same address, Corral refuses its registration, but
 * cannot tell its reports from those of the holder, and they would keep a dead holder in service. So the refusal is recorded in the holder,
 * and from then on its port is the second witness: a report counts only while that port accepts connections.
 *
 * A port that has never accepted one proves nothing, because it may serve UDP or be behind a firewall. Its reports go on counting, since a
 * refusal would take the only instance of the two out of service.
 */
import { ProblemError } from '@corral/api';
import { Injectable } from '@nestjs/common';
import { Catalog } from '../catalog/catalog.js';
import type { ConsulCall } from '../http/consul-call.js';
import { ConsulPlatform } from '../platform.js';
import { type AgentService, instanceKeyOf } from './agent-index.js';
import type { Rivalry } from './agent-record.js';
import { HostEvidence } from './host-evidence.js';
import { NAME_YOUR_HOST } from './own-services.js';
import { definitionOf, instanceOf } from './service-definition.js';

@Injectable()
export class Rivals {
  /** The keys of the instances whose port is being tried in the background. */
  readonly #probed = new Set<string>();

  constructor(
    private readonly catalog: Catalog,
    private readonly evidence: HostEvidence,
    private readonly platform: ConsulPlatform,
  ) {}

  /** Records that the caller uses the id of this instance. */
  async note(call: ConsulCall, holder: AgentService): Promise<void> {
    if (holder.record.rivalry === 'port-decides') return;
    const hasListened = this.catalog.hasPortAccepted(holder.instance) || (await this.evidence.isListening(holder));
    await this.#store(call, holder, hasListened ? 'port-decides' : 'port-unproven');
  }

  /** @throws ProblemError if the report must come from the holder's rival */
  async checkReport(call: ConsulCall, holder: AgentService): Promise<void> {
    const { instance, record } = holder;
    if (record.rivalry === 'port-unproven') return void this.#tryPort(call, holder);
    if (await this.evidence.isListening(holder)) return;
    // Spring Cloud Consul looks for these first words before it registers again.
    throw new ProblemError(
      'not-found',
      `Unknown check ID ${JSON.stringify(call.name)}: two clients use it, and the registered one at ${instance.address} accepts no connection; register again, and ${NAME_YOUR_HOST}`,
    );
  }

  /** The report does not wait for this, because a firewall would delay every one. After a failure, the next report tries again. */
  async #tryPort(call: ConsulCall, holder: AgentService): Promise<void> {
    const key = instanceKeyOf(holder.instance);
    if (this.#probed.has(key)) return;
    this.#probed.add(key);
    if (await this.evidence.isListening(holder)) await this.#store(call, holder, 'port-decides').catch(() => undefined);
    this.#probed.delete(key);
  }

  async #store(call: ConsulCall, { instance }: AgentService, rivalry: Rivalry): Promise<void> {
    // The instance may have been changed or removed during the probe.
    await this.catalog.catchUp();
    const holder = this.catalog.agents.get(instanceKeyOf(instance));
    if (holder === undefined || holder.record.rivalry === rivalry) return;
    await this.platform.registerStatic(
      call,
      instanceOf({ ...definitionOf(holder), record: { ...holder.record, rivalry } }),
    );
  }
}
