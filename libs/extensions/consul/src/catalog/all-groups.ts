import type { Failover } from '@corral/failover';
import type { ServiceInstance } from '@corral/registry';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import type { Logger } from 'pino';
import type { Ensemble } from '../platform.js';
import { groupInstances } from './rows.js';

/** Platforms use the default root of `Failover`. */
const ROOT = '/failover';
const RETRY_MS = 5_000;

/** Follows every failover group, and reports each as a list of instances. */
export class AllGroups {
  readonly #watches = new Map<string, AbortController>();
  readonly #closed = new AbortController();
  #onLoaded = (): void => undefined;
  /** Resolves when the groups that existed at the start have been read, or have failed to. */
  readonly loaded = new Promise<void>((resolve) => (this.#onLoaded = resolve));

  constructor(
    private readonly ensemble: Ensemble,
    private readonly failover: Failover,
    private readonly log: Logger,
    private readonly onChange: (group: string, instances: readonly ServiceInstance[]) => void,
  ) {
    const { signal } = this.#closed;
    void this.#keepRunning(signal, this.#onLoaded, async () => {
      for await (const list of ensemble.client.watchChildren(ROOT, { signal })) {
        await this.#follow(new Set(list?.children));
        this.#onLoaded();
      }
    });
  }

  close(): void {
    this.#closed.abort();
    for (const watch of this.#watches.values()) watch.abort();
  }

  async #follow(groups: ReadonlySet<string>): Promise<void> {
    for (const [group, watch] of this.#watches) {
      if (groups.has(group)) continue;
      watch.abort();
      this.#watches.delete(group);
      this.onChange(group, []);
    }
    await Promise.all([...groups].filter((group) => !this.#watches.has(group)).map((group) => this.#watch(group)));
  }

  /** Resolves after the first status or failure. */
  #watch(group: string): Promise<void> {
    const watch = new AbortController();
    this.#watches.set(group, watch);
    const { signal } = watch;
    return new Promise((resolve) => {
      void this.#keepRunning(signal, resolve, async () => {
        for await (const status of this.failover.watch(group, { signal })) {
          this.onChange(group, groupInstances(group, status));
          resolve();
        }
      });
    });
  }

  async #keepRunning(signal: AbortSignal, onEnd: () => void, watch: () => Promise<void>): Promise<void> {
    const retries: RetryPolicy = {
      timers: this.ensemble.clock.background,
      signal,
      pauseMs: RETRY_MS,
      isEndless: true,
      log: (err) => this.log.warn({ err }, 'failed to watch failover groups'),
    };
    await keepTrying(retries, () => watch().finally(onEnd));
  }
}
