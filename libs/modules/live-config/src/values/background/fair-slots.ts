import { Queue } from '@corral/primitives';

interface Tenant {
  readonly waiting: Queue<() => void>;
  runningCount: number;
}

/** Runs at most `max` tasks at a time, and at most `perTenantMax` of one tenant. Tenants take turns. */
export class FairSlots {
  /** In the order of their turns. A tenant is here while it has a task. */
  readonly #tenants = new Map<string, Tenant>();
  readonly #perTenantMax: number;
  #freeCount: number;

  constructor(max: number, perTenantMax = max) {
    this.#freeCount = max;
    this.#perTenantMax = perTenantMax;
  }

  /** Settles as the task does. */
  async run<T>(task: () => Promise<T>, name = ''): Promise<T> {
    const tenant = this.#tenants.get(name) ?? { waiting: new Queue(), runningCount: 0 };
    this.#tenants.set(name, tenant);
    await new Promise<void>((resolve) => {
      tenant.waiting.push(resolve);
      this.#startNext();
    });
    try {
      return await task();
    } finally {
      this.#freeCount += 1;
      tenant.runningCount -= 1;
      // It goes to the end of the line.
      this.#tenants.delete(name);
      if (tenant.runningCount + tenant.waiting.size > 0) this.#tenants.set(name, tenant);
      this.#startNext();
    }
  }

  #startNext(): void {
    for (const tenant of this.#tenants.values()) {
      if (this.#freeCount === 0) return;
      if (tenant.waiting.size === 0 || tenant.runningCount >= this.#perTenantMax) continue;
      this.#freeCount -= 1;
      tenant.runningCount += 1;
      tenant.waiting.shift()!();
    }
  }
}
