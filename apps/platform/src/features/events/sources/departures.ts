import type { WatchEvent } from '@corral/client';
import type { Layout } from '@corral/registry/internal';

type Cause = 'left' | 'revoked';

/** Remembers the signals with which instances deregister. Such a znode exists only within the transaction that deletes the instance. */
export class Departures {
  readonly root: string;
  readonly #instancesRoot: string;
  /** By the path of the instance and the zxid, the oldest first. */
  readonly #signals = new Map<string, { readonly cause: Cause; readonly seenAtMs: number }>();

  constructor({ root, stateRoot }: Layout) {
    this.root = `${stateRoot}/departures`;
    this.#instancesRoot = root;
  }

  notice({ path, type, zxid }: WatchEvent, seenAtMs: number): void {
    if (type === 'deleted') return;
    const key = `${this.#instancesRoot}${path.slice(this.root.length)} ${zxid ?? ''}`;
    this.#signals.set(key, { cause: type === 'changed' ? 'revoked' : 'left', seenAtMs });
  }

  /** Before ZooKeeper 3.9, notifications have no zxid. This ties the last signal to the deletion that followed it. */
  pin(path: string, zxid: number): void {
    const signal = this.#signals.get(`${path} `);
    if (this.#signals.delete(`${path} `)) this.#signals.set(`${path} ${zxid}`, signal!);
  }

  causeOf(path: string, zxid: number): Cause | undefined {
    return this.#signals.get(`${path} ${zxid}`)?.cause;
  }

  forgetBefore(atMs: number): void {
    for (const [key, { seenAtMs }] of this.#signals) {
      if (seenAtMs >= atMs) return;
      this.#signals.delete(key);
    }
  }
}
