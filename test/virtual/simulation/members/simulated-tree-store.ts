import type { Zxid } from '@corral/primitives';
import { MemoryTreeStore } from '@corral/storage-memory';

export interface StoreHooks {
  /** A transaction was applied. */
  readonly applied: (zxid: Zxid) => void;
  /** A flush has begun; the callee completes it. */
  readonly flushing: () => void;
}

const NO_HOOKS: StoreHooks = { applied: () => undefined, flushing: () => undefined };

/** A tree in memory whose flushes take time. It reports back-pressure when too much is unflushed. */
export class SimulatedTreeStore extends MemoryTreeStore {
  /** The hooks of the running process. */
  hooks = NO_HOOKS;
  /** How many transactions may be applied during a flush. */
  readonly #behindMax: number;
  #appliedZxid = 0 as Zxid;
  #sinceFlush = 0;

  constructor(behindMax: number) {
    super({ flushesLater: true });
    this.#behindMax = behindMax;
  }

  get isBehind(): boolean {
    return this.isFlushing && this.#sinceFlush > this.#behindMax;
  }

  override transactionApplied(): void {
    const { appliedZxid } = this.state;
    // The initial znodes are no transaction.
    if (appliedZxid <= this.#appliedZxid) return;
    this.#appliedZxid = appliedZxid;
    this.#sinceFlush += 1;
    this.hooks.applied(appliedZxid);
  }

  override flush(): void {
    if (this.isFlushing) return;
    super.flush();
    this.#sinceFlush = 0;
    this.hooks.flushing();
  }

  override crash(): void {
    super.crash();
    this.#appliedZxid = this.state.appliedZxid;
    this.#sinceFlush = 0;
  }

  /** The content is a complete snapshot as of `zxid`, and durable. */
  completeAs(zxid: Zxid): void {
    this.state.appliedZxid = zxid;
    this.#appliedZxid = zxid;
    super.flush();
    this.completeFlush();
  }
}
