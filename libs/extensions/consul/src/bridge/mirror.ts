import type { Logger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import type { ConsulExtras, ConsulStatus } from '../consul-fields.js';

/** The metadata entry that marks a copy, with the name of its bridge. No bridge mirrors a copy, so none can loop. */
export const BRIDGE_MARK = 'corral-bridge';

const WRITES_AT_ONCE = 16;

/** An instance that has registered itself on one side. */
export interface Original {
  readonly service: string;
  /** The id is unique within the service. */
  readonly id: string;
  readonly address: string;
  readonly port: number | undefined;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly weight: number;
  readonly extras: ConsulExtras;
  readonly status: ConsulStatus;
}

/** One change of a copy. */
export interface Write {
  readonly what: string;
  readonly run: () => Promise<unknown>;
}

/** A registry at one end of the bridge. */
export interface Side {
  readonly name: string;
  /** All originals of the selected services. Rejects unless the list is complete and current. */
  originals(): Promise<readonly Original[]>;
  /** Returns the writes that make this bridge's copies on this side match the originals, and keep them alive. */
  plan(originals: readonly Original[]): Promise<readonly Write[]>;
}

export interface MirrorOptions {
  readonly intervalMs: number;
  /** How long copies outlast the last successful read of their source. */
  readonly holdMs: number;
  readonly clock: HostClock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** Mirrors one direction of a bridge. Reads and writes run in separate loops, so that no copy expires because its source hangs. */
export class Mirror {
  #read: { readonly originals: readonly Original[]; readonly atMs: number } | undefined;
  /** What has failed in the last round of each loop. A lasting failure is logged once. */
  readonly #failures = { read: new Set<string>(), write: new Set<string>() };
  #count: number | undefined;

  constructor(
    private readonly source: Side,
    private readonly target: Side,
    private readonly options: MirrorOptions,
  ) {}

  /** Runs until the signal, and then removes its copies. */
  async run(): Promise<void> {
    const { clock, holdMs } = this.options;
    const read = async (): Promise<void> => {
      this.#read = { originals: await this.source.originals(), atMs: clock.nowMs() };
    };
    await Promise.all([
      this.#repeat(() => this.#attempt('read', [{ what: `read ${this.source.name}`, run: read }])),
      this.#repeat(async () => {
        // Before the first read, the copies of an earlier run are left alone.
        if (this.#read !== undefined)
          await this.#write(clock.nowMs() - this.#read.atMs > holdMs ? [] : this.#read.originals);
      }),
    ]);
    await this.#write([]);
  }

  async #repeat(round: () => Promise<void>): Promise<void> {
    const { clock, intervalMs, signal } = this.options;
    while (!signal.aborted) {
      await round();
      await clock.sleep(intervalMs, signal).catch(() => undefined);
    }
  }

  async #write(originals: readonly Original[]): Promise<void> {
    const { source, target } = this;
    const writes = await target
      .plan(originals)
      .catch((error: Error) => [{ what: `write to ${target.name}`, run: () => Promise.reject(error) }]);
    await this.#attempt('write', writes);
    if (this.#failures.write.size > 0 || originals.length === this.#count) return;
    this.#count = originals.length;
    this.options.logger('info', 'mirrored instances', { from: source.name, to: target.name, count: this.#count });
  }

  /** Runs the steps concurrently, so that an instance that the target rejects does not hold up the others. */
  async #attempt(loop: 'read' | 'write', steps: readonly Write[]): Promise<void> {
    const { logger, signal } = this.options;
    const [before, failed] = [this.#failures[loop], new Set<string>()];
    const queue = steps.values();
    const work = async (): Promise<void> => {
      for (const { run, what } of queue) {
        await run().catch((error: Error) => {
          failed.add(what);
          if (!before.has(what)) logger('warn', `failed to ${what}`, { cause: error.message });
        });
        // A stop does not wait for thousands of timeouts, because the remaining copies expire by themselves.
        if (signal.aborted && failed.size > 0) return;
      }
    };
    await Promise.all(Array.from({ length: WRITES_AT_ONCE }, work));
    if (before.size > 0 && failed.size === 0)
      logger('info', `resumed ${loop}s`, { side: (loop === 'read' ? this.source : this.target).name });
    this.#failures[loop] = failed;
  }
}

/** What both sides know of their bridge. */
export interface BridgeSettings {
  readonly name: string;
  /** How long a copy stays healthy without its bridge. */
  readonly ttlMs: number;
  readonly isSelected: (service: string) => boolean;
}
