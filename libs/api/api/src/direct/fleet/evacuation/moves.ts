import { transferLeadership } from '@corral/client/internal';
import { Failover } from '@corral/failover';
import type { Registry, ServiceInstance } from '@corral/registry';
import { ShardGroup } from '@corral/sharding';
import { unlessAborted } from '@corral/timing';
import { SWITCHOVER_MS_DEFAULT } from '../../../contract/failover/failover.js';
import type { DirectParts } from '../../calls.js';
import { applyEvacuations } from '../../instances/change-availability.js';
import type { Fleet } from '../fleet.js';
import type { PlannedStep } from '../stops/plan.js';
import { placeOf } from '../stops/scope.js';
import type { Observation } from './observe.js';
import type { Call, EvacuationRecord } from './records.js';

/** The changes that an evacuation makes in the modules. Each is idempotent. */
export class Moves {
  constructor(
    private readonly parts: DirectParts,
    private readonly registry: Registry,
  ) {}

  /** Keeps the host's candidates from taking over. It must precede the switchover, or the group could fail back. */
  async excludeCandidates({ host }: EvacuationRecord, steps: readonly PlannedStep[], call: Call): Promise<void> {
    const failover = new Failover(this.parts.client);
    const groups = steps.filter(({ kind, state }) => kind === 'failover-group' && state !== 'blocked');
    await Promise.all(groups.map(({ ids, name }) => failover.excludeHost(name, host, ids, call)));
  }

  /**
   * Excludes the host from the groups that have no step. The host or one of its processes may be down, and return later with a candidate or
   * a worker of such a group.
   */
  async excludeFromOtherGroups({ host }: EvacuationRecord, { fleet, steps }: Observation, call: Call): Promise<void> {
    const { client } = this.parts;
    const lacksStep =
      (kind: PlannedStep['kind']) =>
      ({ group }: { readonly group: string }): boolean =>
        !steps.some((step) => step.kind === kind && step.name === group);
    await Promise.all([
      ...fleet.failoverGroups
        .filter(lacksStep('failover-group'))
        .map(({ group }) => new Failover(client).excludeHost(group, host, [], call)),
      ...fleet.shardGroups
        .filter(lacksStep('shard-group'))
        .map(({ group }) => new ShardGroup(client, group).setHostDrained(host, true, [], call)),
    ]);
  }

  async carryOut(
    { author, host }: EvacuationRecord,
    { kind, name, targets = [] }: PlannedStep,
    call: Call,
  ): Promise<void> {
    const { client } = this.parts;
    if (kind === 'failover-group') {
      await new Failover(client).switchover(name, {
        ...call,
        to: targets[0]!,
        askedBy: author,
        timeoutMs: SWITCHOVER_MS_DEFAULT,
      });
    } else if (kind === 'shard-group') await new ShardGroup(client, name).setHostDrained(host, true, targets, call);
    else if (kind === 'service')
      await Promise.all(targets.map((id) => this.#refreshStatus({ service: name, id }, 'drained', author, call)));
    else await unlessAborted(transferLeadership(client, Number(targets[0])), call.signal);
  }

  async revert(record: EvacuationRecord, fleet: Fleet, call: Call): Promise<void> {
    const { author, drainedWorkers, host, keptInstances } = record;
    const { client } = this.parts;
    const drained = [...fleet.services.values()]
      .flat()
      .filter(placeOf(record).has)
      .filter(({ status }) => status === 'DRAINING');
    const restore = (instance: ServiceInstance): Promise<void> => {
      const endsUnattributed = !keptInstances.includes(`${instance.service}/${instance.id}`);
      return this.#refreshStatus(instance, 'ended the evacuation of', author, call, endsUnattributed);
    };
    const workersOf = (group: string): string[] =>
      drainedWorkers.filter((key) => key.startsWith(`${group}/`)).map((key) => key.slice(group.length + 1));
    await Promise.all([
      ...drained.map(restore),
      ...fleet.shardGroups.map(({ group }) =>
        new ShardGroup(client, group).setHostDrained(host, false, workersOf(group), call),
      ),
      ...fleet.failoverGroups.map(({ group }) => new Failover(client).includeHost(group, host, call)),
    ]);
  }

  /** Derives the status of an instance again. No override is written, because the record of the evacuation acts as one. */
  async #refreshStatus(
    { id, service }: { readonly service: string; readonly id: string },
    verb: string,
    author: string,
    { signal }: Call,
    endsUnattributed = false,
  ): Promise<void> {
    const { client, journal } = this.parts;
    signal?.throwIfAborted();
    const derived = applyEvacuations(client, this.registry, { id, service }, { endsUnattributed });
    if (await unlessAborted(derived, signal))
      journal.record({ kind: 'service', name: service, text: `${verb} instance ${id}` }, author);
  }
}
