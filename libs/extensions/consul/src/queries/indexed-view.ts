import { ChangeSignal } from '@corral/serving';
import { hash } from 'node:crypto';
import { mergedIndex, nextIndex } from './query-index.js';

/** A value with its index, in decimal. */
export interface Indexed<T> {
  readonly value: T;
  readonly index: string;
}

/** A value that blocking queries wait on. Its index only rises. */
export abstract class IndexedView<T> {
  readonly changes = new ChangeSignal();
  #current: Indexed<T> | undefined;
  #index = 0n;
  #digest: Buffer | undefined;

  /** Resolves when the view shows all that the ensemble had acknowledged before the call. */
  abstract catchUp(): Promise<void>;

  /** The same object until the value or the index changes. A subclass puts the first value before anyone reads. */
  read(): Indexed<T> {
    return this.#current!;
  }

  /** Takes the index of a client that comes from another platform. Call `catchUp` first. */
  merge(seen: bigint, zxid: number): void {
    const { value } = this.read();
    const merged = mergedIndex(this.#index, seen, zxid);
    if (merged !== this.#index) this.#show(value, merged);
  }

  /** `identity` must be the same on every platform that has this value. */
  protected put(value: T, identity: Buffer | string, zxid: number): void {
    const digest = hash('sha256', identity, 'buffer');
    if (this.#digest?.equals(digest) === true) return;
    this.#digest = digest;
    this.#show(value, nextIndex(this.#index, zxid, digest[0]!));
    this.changes.wake();
  }

  #show(value: T, index: bigint): void {
    this.#index = index;
    this.#current = { value, index: String(index) };
  }
}
