import { CorralModule, ServeShards } from '@corral/nest';
import type { OwnedShard } from '@corral/sharding';
import { Controller, Logger, Module } from '@nestjs/common';
import { MessagePattern, Payload, RpcException } from '@nestjs/microservices';
import { once } from 'node:events';
import { corralOptions, NAMESPACE } from '../settings.js';
import { VISIT, type Visit, type VisitList, VISITS } from './visits.js';

const SHARDS = 12;

/** What the customers of a shard have looked at. */
interface ServedShard {
  readonly owned: OwnedShard;
  readonly seen: Map<string, string[]>;
}

/** Remembers in memory what customers look at. One instance has all visits of a customer, and no other one needs to know them. */
@Controller()
class VisitsController {
  readonly #log = new Logger('Visits');
  readonly #shards = new Set<ServedShard>();

  @ServeShards(VISITS, { shards: SHARDS })
  async serve(owned: OwnedShard): Promise<void> {
    const served: ServedShard = { owned, seen: new Map() };
    this.#shards.add(served);
    this.#log.log(`serves shard ${owned.shard}`);
    await once(owned.signal, 'abort');
    this.#shards.delete(served);
    this.#log.log(`gives up shard ${owned.shard}`);
  }

  @MessagePattern(VISIT)
  visit(@Payload() { customer, sku }: Visit): VisitList {
    const served = [...this.#shards].find(({ owned }) => !owned.signal.aborted && owned.hasKey(customer));
    if (served === undefined) throw new RpcException(`${customer} is served by another instance`);
    const before = served.seen.get(customer) ?? [];
    const seen = sku === undefined ? before : [...before.filter((other) => other !== sku), sku];
    served.seen.set(customer, seen);
    return { seen, shard: served.owned.shard, servedBy: `visits ${process.pid}` };
  }
}

/** A service whose instances share out the customers. */
@Module({
  imports: [
    CorralModule.forRoot(`${NAMESPACE}/${VISITS}`, {
      ...corralOptions(),
      registerService: { id: `${VISITS}-${process.pid}`, version: '1.0' },
    }),
  ],
  controllers: [VisitsController],
})
export class VisitsModule {}
