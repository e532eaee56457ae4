import type { CallOptions } from '@corral/client';
import { undefinedIfMissing } from '@corral/client/internal';
import { childPath, nodeName } from '@corral/model';
import { randomUUID } from 'node:crypto';
import { inOrder } from '../contenders/contender-order.js';
import { foreignAncestor } from '../contenders/contender.js';
import { isSessionTrouble, untilAnswered } from '../session-trouble.js';
import { deleteIfAny } from '../update-znode.js';
import { SharedCollection } from './shared-collection.js';

/** Values in the order in which several processes have added them. Every item has an id, the name of its znode. */
export class SharedList<V> extends SharedCollection<V> implements Iterable<[string, V]> {
  /** All items in order, with their ids. */
  *[Symbol.iterator](): Iterator<[string, V]> {
    for (const id of inOrder([...this.values.keys()])) yield [id, this.values.get(id)!];
  }

  /**
   * Adds a value at the end exactly once, even if the reply is lost. Resolves with the id of the item.
   * @throws InvalidValueError, ForeignZnodeError, CallTimeoutError
   */
  async push(value: V, call: CallOptions = {}): Promise<string> {
    const mark = `${randomUUID()}-`;
    const created = await this.write(mark, call, async (path, { signal }) => {
      const data = this.codec.encode(path, value);
      const options = { mode: 'persistent-sequential', createParents: true, signal } as const;
      for (;;) {
        try {
          return await this.client.create(path, data, options);
        } catch (error) {
          if (!isSessionTrouble(error)) throw foreignAncestor(error);
          const own = await untilAnswered(() => this.#find(mark, signal));
          if (own !== undefined) return childPath(this.path, own);
        }
      }
    });
    return nodeName(created);
  }

  /** Removes an item. Succeeds even if there is none with this id. @throws InvalidPathError, CallTimeoutError */
  async delete(id: string, call: CallOptions = {}): Promise<void> {
    await this.write(id, call, async (path, { signal }) => {
      // Ids do not come again, so it can be repeated after a lost reply.
      await deleteIfAny(this.client, path, { signal });
      return path;
    });
  }

  protected keyOf(name: string): string {
    if (inOrder([name]).length === 0) throw new Error('its name has no sequence number');
    return name;
  }

  /** The item that a push has created whose reply was lost. */
  async #find(mark: string, signal: AbortSignal | undefined): Promise<string | undefined> {
    await this.client.sync(this.path, { signal });
    const names = await this.client.children(this.path, { signal }).catch(undefinedIfMissing);
    return names?.find((name) => name.startsWith(mark));
  }
}
