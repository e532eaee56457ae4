import { Queue } from '@corral/primitives';

/** One queue for each caller, served in turn: a caller with many requests delays only its own. */
export class FairQueue<Item> {
  /** In the order of their turns. None is empty. */
  readonly #byCaller = new Map<string, Queue<Item>>();
  /** The caller with the most items, as far as `push` has seen. Comparing all callers for each rejection would cost too much. */
  #busiest = '';
  #size = 0;

  get size(): number {
    return this.#size;
  }

  push(caller: string, item: Item): void {
    let items = this.#byCaller.get(caller);
    if (items === undefined) this.#byCaller.set(caller, (items = new Queue()));
    items.push(item);
    this.#size += 1;
    if (items.size > (this.#byCaller.get(this.#busiest)?.size ?? 0)) this.#busiest = caller;
  }

  /** Removes an item of the caller whose turn it is. */
  take(which: 'newest' | 'oldest'): Item | undefined {
    for (const [caller, items] of this.#byCaller) {
      const item = which === 'oldest' ? items.shift() : items.pop();
      this.#size -= 1;
      // A single caller needs no new place in the order.
      if (items.size > 0 && this.#byCaller.size === 1) return item;
      this.#byCaller.delete(caller);
      if (items.size > 0) this.#byCaller.set(caller, items);
      return item;
    }
    return undefined;
  }

  /** Removes the oldest item of the busiest caller. */
  evict(): Item | undefined {
    const items = this.#byCaller.get(this.#busiest);
    if (items === undefined) return this.take('oldest');
    if (items.size === 1) this.#byCaller.delete(this.#busiest);
    this.#size -= 1;
    return items.shift();
  }

  /** Whether any caller's oldest item matches. */
  someOldest(matches: (item: Item) => boolean): boolean {
    for (const items of this.#byCaller.values()) if (matches(items.first!)) return true;
    return false;
  }

  /** Removes each caller's oldest items for as long as they match. */
  takeWhile(matches: (item: Item) => boolean): Item[] {
    const taken: Item[] = [];
    for (const [caller, items] of this.#byCaller) {
      while (items.size > 0 && matches(items.first!)) taken.push(items.shift()!);
      if (items.size === 0) this.#byCaller.delete(caller);
    }
    this.#size -= taken.length;
    return taken;
  }
}
