import { transferLeadership, unlessAborted } from '@corral/client/internal';
import { Failover } from '@corral/failover';
import type { Registry } from '@corral/registry';
import { changeAvailability } from '@corral/registry/internal';
import { ShardGroup } from '@corral/sharding';
import { SWITCHOVER_MS_DEFAULT } from '../../contract/failover/failover.js';
import type { DirectParts } from '../calls.js';
import type { Fleet } from './fleet.js';
import { Place } from './place.js';
import type { PlannedStep } from './plan.js';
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
      await Promise.all(targets.map((id) => this.#set({ service: name, id }, 'DRAINING', author, call)));
    else await unlessAborted(transferLeadership(client, Number(targets[0])), call.signal);
  }

  async revert(record: EvacuationRecord, fleet: Fleet, call: Call): Promise<void> {
    const { author, drainedWorkers, host, keptInstances, names } = record;
    const { client } = this.parts;
    const drained = [...fleet.services.values()]
      .flat()
      .filter(new Place(names).has)
      .filter(({ id, service, status }) => status === 'DRAINING' && !keptInstances.includes(`${service}/${id}`));
    const workersOf = (group: string): string[] =>
      drainedWorkers.filter((key) => key.startsWith(`${group}/`)).map((key) => key.slice(group.length + 1));
    await Promise.all([
      ...drained.map((instance) => this.#set(instance, 'UP', author, call)),
      ...fleet.shardGroups.map(({ group }) =>
        new ShardGroup(client, group).setHostDrained(host, false, workersOf(group), call),
      ),
      ...fleet.failoverGroups.map(({ group }) => new Failover(client).includeHost(group, host, call)),
    ]);
  }

  async #set(
    instance: { service: string; id: string },
    status: 'DRAINING' | 'UP',
    author: string,
    { signal }: Call,
  ): Promise<void> {
    const { client, journal } = this.parts;
    signal?.throwIfAborted();
    await unlessAborted(
      changeAvailability(client, this.registry, instance, { status, author }, (act) => journal.record(act, author)),
      signal,
    );
  }
}
