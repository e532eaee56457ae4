import type { CallOptions, Client, Znode, ZnodeData } from '@corral/client';
import { noneIfMissing, withinTimeout } from '@corral/client/internal';
import { childPath, nodeName } from '@corral/model';
import { checkPlace, pathOfId } from '../check-path.js';
import { ForeignZnodeError } from '../contenders/contender.js';
import { untilAnswered } from '../session-trouble.js';
import { watchCache } from '../tree-cache/watch-cache.js';
import { PersistentNode } from './persistent-node.js';

/** The members of a group by id, each with its data. */
export type GroupMembers = ReadonlyMap<string, Buffer>;

/**
 * Processes that know of each other. A member is listed as long as its session lives. The znodes are those of Curator's `GroupMember`.
 *
 * ```ts
 * const group = new Group(client, '/groups/indexers');
 * await using member = await group.join('indexer-1', '10.0.0.7:9000');
 * for await (const members of group.watch()) console.log([...members.keys()]);
 * ```
 *
 * Limits: a crashed member is listed until its session expires.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { Group } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * await new Group(client, '/groups/indexers').join('indexer-1', '127.0.0.1:9000');
 * ```
 */
export class Group {
  readonly path: string;
  readonly #client: Client;

  /** @throws InvalidPathError */
  constructor(client: Client, path: string) {
    this.path = checkPlace(client, path);
    this.#client = client;
  }

  /**
   * Joins the group, and resolves when the others can see this member. On the result, `set` changes the member's data and `close` leaves
   * the group. A process that joins with the id of another one takes its place.
   * @throws InvalidPathError if the id cannot be the name of a znode; CallTimeoutError, the signal's reason, ForeignZnodeError, ServerError
   */
  async join(id: string, data?: ZnodeData, call?: CallOptions): Promise<PersistentNode> {
    const member = new PersistentNode(this.#client, pathOfId(this.path, id), data);
    try {
      await member.start(call);
      return member;
    } catch (error) {
      member.close().catch(() => undefined);
      throw error;
    }
  }

  /** The members now. @throws ForeignZnodeError, CallTimeoutError, the signal's reason */
  members(call: CallOptions = {}): Promise<GroupMembers> {
    const client = this.#client;
    return withinTimeout(client.lifetime, `list ${this.path}`, call, ({ signal }) =>
      untilAnswered(async () => {
        await client.sync(this.path, { signal });
        const ids = await client.children(this.path, { signal }).catch(noneIfMissing);
        const paths = ids.map((id) => childPath(this.path, id));
        const reads = paths.map((path) => ({ type: 'get', path }) as const);
        const znodes = await client.multiRead(reads, { signal });
        // One that has left meanwhile has no data.
        return membersAmong(znodes.flatMap((znode, at) => (znode.type === 'get' ? [[paths[at]!, znode]] : [])));
      }),
    );
  }

  /**
   * Yields the present members, and then the newest list after each change of members or data, across reconnects and sessions. While no
   * server is connected, the last list stays in force. Quick changes may be coalesced.
   * @throws ForeignZnodeError
   */
  watch(call?: Pick<CallOptions, 'signal'>): AsyncIterable<GroupMembers> {
    return watchCache(this.#client, this.path, call, (cache) => {
      const paths = [...cache.paths()].filter((path) => path !== this.path).sort();
      return membersAmong(paths.map((path) => [path, cache.get(path)!]));
    });
  }
}

/** @throws ForeignZnodeError */
function membersAmong(znodes: readonly [path: string, znode: Pick<Znode, 'data' | 'stat'>][]): GroupMembers {
  const foreign = znodes.find(([, { stat }]) => stat.ephemeralOwner === 0n);
  if (foreign !== undefined) throw new ForeignZnodeError(foreign[0], 'members are ephemeral');
  return new Map(znodes.map(([path, { data }]) => [nodeName(path), data]));
}
