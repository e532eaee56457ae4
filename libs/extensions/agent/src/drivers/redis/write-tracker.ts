import { countAcknowledging, type RedisInfo } from './info.js';
import { durabilityOf, type Lineage } from './lineage.js';

/** Follows the writes of one process of the server from one inspection to the next. What it has seen last outlives that process. */
export class WriteTracker {
  #seen: Pick<RedisInfo, 'runId' | 'writeMark'> | undefined;
  #writtenOffset = 0n;
  #loggedOffset: bigint | undefined;

  /** The end of the last write. The offset itself also grows with the pings that a primary sends to its replicas. */
  get writtenOffset(): bigint {
    return this.#writtenOffset;
  }

  /** How far the append-only file reaches at least. */
  get loggedOffset(): bigint | undefined {
    return this.#loggedOffset;
  }

  note(info: RedisInfo): void {
    const isSameProcess = this.#seen?.runId === info.runId;
    if (!isSameProcess) this.#loggedOffset = undefined;
    if (!isSameProcess || this.#seen?.writeMark !== info.writeMark) this.#writtenOffset = info.offset;
    if (info.isAofOn && !info.isAofBehind && !info.hasAofFailed) this.#loggedOffset = info.offset;
    this.#seen = info;
  }

  /** Call this when the server changes its role, because its offsets may then belong to another history. */
  forget(): void {
    this.#seen = this.#loggedOffset = undefined;
  }

  /** Returns the lineage with the facts that a restart of the server will need. They change rarely, so that the file is rarely written. */
  withFacts(lineage: Lineage, info: RedisInfo, syncsEachWrite: boolean): Lineage {
    const logged = durabilityOf(info, lineage.logged !== undefined);
    if (!info.isPrimary) return { ...lineage, logged };
    const durable = syncsEachWrite ? durabilityOf(info, lineage.durable !== undefined) : undefined;
    const isAlone = countAcknowledging(info) === 0;
    const aloneSinceOffset = isAlone ? (lineage.aloneSinceOffset ?? String(this.#writtenOffset)) : undefined;
    return { ...lineage, durable, logged, aloneSinceOffset };
  }
}
