/** Who has served which shard when, from all workers of a test. */

interface Service {
  readonly worker: string;
  readonly epoch: number;
  readonly fromMs: number;
  untilMs: number;
}

/** Sees whether a shard had two owners. */
export class ShardJournal {
  readonly #byShard = new Map<string, Service[]>();

  /** `now`: a clock that all workers share. */
  constructor(private readonly now: () => number) {}

  begins(worker: string, shard: string, epoch: number, fromMs = this.now()): void {
    const services = this.#byShard.get(shard) ?? [];
    this.#byShard.set(shard, services);
    services.push({ worker, epoch, fromMs, untilMs: Infinity });
  }

  /** Without a shard, the worker has died. */
  ends(worker: string, shard?: string, untilMs = this.now()): void {
    for (const [name, services] of this.#byShard) {
      if (shard !== undefined && name !== shard) continue;
      for (const service of services) {
        if (service.worker === worker && service.untilMs === Infinity) service.untilMs = untilMs;
      }
    }
  }

  /** The shards that a worker serves. */
  shardsOf(worker: string): string[] {
    const isServed = ([, services]: [string, Service[]]): boolean =>
      services.some((service) => service.worker === worker && service.untilMs === Infinity);
    return [...this.#byShard].filter(isServed).map(([shard]) => shard);
  }

  /** Every case of a shard that began somewhere before it had ended elsewhere, or without a higher epoch. */
  get violations(): string[] {
    return [...this.#byShard].flatMap(([shard, services]) => {
      const inOrder = [...services].sort((a, b) => a.fromMs - b.fromMs || a.epoch - b.epoch);
      return inOrder.slice(1).flatMap((next, at) => {
        const last = inOrder[at]!;
        // A worker that was late may begin again with what it had.
        const isSame = last.worker === next.worker && last.epoch === next.epoch;
        const isRight = last.untilMs <= next.fromMs && (last.epoch < next.epoch || isSame);
        return isRight ? [] : [`shard ${shard}: ${JSON.stringify(last)}, then ${JSON.stringify(next)}`];
      });
    });
  }
}
