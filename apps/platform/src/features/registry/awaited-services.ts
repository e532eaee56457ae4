/**
 * A restore takes the backup's instances out of service, and the living ones need some seconds to register or to pass a check. An empty
 * answer in that time would make a proxy drop the endpoints that still work, and a resolver cache the gap. So the restore lists the
 * services in the registry's state root, and for a short time DNS, Consul's API and xDS treat a missing answer as a part of the outage.
 */
import { decodeRecord, Listeners } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { REJOIN_GRACE_MS } from '@corral/registry/internal';
import { keepTrying } from '@corral/timing';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';

const RETRY_MS = 5000;

@Injectable()
export class AwaitedServices implements OnApplicationShutdown {
  readonly #closed = new AbortController();
  readonly #listeners = new Listeners();
  #names: ReadonlyMap<string, string> = new Map();
  #timer: unknown;

  constructor(
    private readonly ensemble: Ensemble,
    registry: Registry,
  ) {
    const { signal } = this.#closed;
    const retries = { timers: ensemble.clock.background, signal, pauseMs: RETRY_MS, isEndless: true };
    void keepTrying(retries, () => this.#follow(registry.layout.stateRoot, signal));
  }

  /** The names of the awaited services, keyed by their lower-case form. The map is empty except just after a restore. */
  get names(): ReadonlyMap<string, string> {
    return this.#names;
  }

  /** Calls the listener when the wait begins or ends. The returned function removes it. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  onApplicationShutdown(): void {
    this.#closed.abort();
    this.ensemble.clock.background.clearTimeout(this.#timer);
  }

  async #follow(path: string, signal: AbortSignal): Promise<void> {
    const { client, clock } = this.ensemble;
    for await (const znode of client.watchData(path, { signal })) {
      const listed = decodeRecord(znode?.data.toString('utf8') ?? '')?.['awaitedServices'];
      clock.background.clearTimeout(this.#timer);
      this.#set(Array.isArray(listed) ? listed.map(String) : []);
      if (znode === undefined || this.#names.size === 0) continue;
      // The first platform whose time is over ends the wait for all. If its write fails, only a platform that starts later waits again.
      const end = (): void => {
        this.#set([]);
        client.set(path, '', { version: znode.stat.version, signal }).catch(() => undefined);
      };
      this.#timer = clock.background.setTimeout(end, REJOIN_GRACE_MS);
    }
  }

  #set(names: readonly string[]): void {
    const wasWaiting = this.#names.size > 0;
    this.#names = new Map(names.map((name) => [name.toLowerCase(), name]));
    if (wasWaiting !== names.length > 0) this.#listeners.emit();
  }
}
