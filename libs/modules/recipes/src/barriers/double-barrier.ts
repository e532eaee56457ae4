import { type CallOptions, type Client, NodeExistsError, NoNodeError, type Watcher } from '@corral/client';
import { checkWhole, withinTimeout } from '@corral/client/internal';
import { childPath, type Stat } from '@corral/model';
import type { Zxid } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import { randomUUID } from 'node:crypto';
import { checkPlace } from '../check-path.js';
import { foreignAncestor, ForeignZnodeError, leave } from '../contenders/contender.js';
import { Wakeup } from '../contenders/wakeup.js';
import { untilAnswered } from '../session-trouble.js';

/** The znode that says that all have entered. */
const READY = 'ready';
/** A UUID: Curator writes it with dashes, kazoo without. */
const MEMBER = /^[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}$/;

/**
 * Lets processes begin together and end together: `enter` resolves when `memberCount` processes have called it, `leave` when all have called
 * that. Its znodes are those of Curator's `DistributedDoubleBarrier`. One object stands for one process.
 *
 * Limits: does not keep extra processes out.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { DoubleBarrier } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const barrier = new DoubleBarrier(client, '/barriers/load-test', 3);
 * await barrier.enter();
 * console.log('all three processes have entered');
 * await barrier.leave();
 * ```
 */
export class DoubleBarrier {
  readonly path: string;
  readonly #client: Client;
  readonly #memberCount: number;
  readonly #ownPath: string;
  readonly #readyPath: string;
  #joining: Promise<unknown> | undefined;
  /** All whom the last `enter` waited for had entered by then. */
  #enteredZxid: Zxid | undefined;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, memberCount: number) {
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#memberCount = checkWhole('memberCount', memberCount, 1);
    this.#ownPath = childPath(path, randomUUID());
    this.#readyPath = childPath(path, READY);
  }
  /**
   * Resolves when `memberCount` processes have entered. When the session is lost meanwhile, enters again. A wait that ends early leaves no znode
   * behind.
   * @throws CallTimeoutError, the signal's reason, ClientClosedError
   */
  enter(call: CallOptions = {}): Promise<void> {
    return withinTimeout(this.#client.lifetime, `enter ${this.path}`, call, async ({ signal }) => {
      signal?.throwIfAborted();
      await this.#removeLeftover(signal);
      const wakeup = new Wakeup(this.#client);
      try {
        await this.#untilReady(wakeup, signal);
        this.#enteredZxid = this.#client.lastZxid;
      } catch (error) {
        this.#exit().catch(() => undefined);
        throw error;
      } finally {
        wakeup.close();
      }
    });
  }

  /** Resolves when all processes have left. @throws CallTimeoutError, the signal's reason, ClientClosedError */
  leave(call: CallOptions = {}): Promise<void> {
    return withinTimeout(this.#client.lifetime, `leave ${this.path}`, call, async ({ signal }) => {
      const wakeup = new Wakeup(this.#client);
      try {
        await unlessAborted(this.#exit(), signal);
        for (;;) {
          const last = (await this.#members(signal)).at(-1);
          if (last === undefined) break;
          const member = childPath(this.path, last);
          if (!(await untilAnswered(() => wakeup.watch(member, signal)))) continue;
          if (await this.#isInNextRound(member, signal)) return;
          await wakeup.changed(signal);
        }
        await this.#deleteReady(signal);
      } finally {
        wakeup.close();
      }
    });
  }

  async #untilReady(wakeup: Wakeup, signal: AbortSignal | undefined): Promise<void> {
    // Another library's member may delete the znode again before this process reads it: the event counts.
    let wasReady = false;
    const onReady: Watcher = ({ type }) => {
      wasReady ||= type === 'created';
      wakeup.now();
    };
    try {
      for (;;) {
        const ready = await untilAnswered(() => this.#client.existsWithWatch(this.#readyPath, onReady, { signal }));
        await this.#join(signal);
        if (wasReady || ready !== undefined) return;
        if ((await this.#members(signal)).length >= this.#memberCount) break;
        await wakeup.changed(signal);
      }
    } finally {
      this.#client.removeWatcher(this.#readyPath, onReady);
    }
    await ignoring(NodeExistsError, () => this.#client.create(this.#readyPath, '', { signal }));
  }

  /** Such a member waits for this process to enter again. Only a process that has seen all leave deletes `ready` and then enters. */
  async #isInNextRound(member: string, signal: AbortSignal | undefined): Promise<boolean> {
    const entered = this.#enteredZxid;
    if (entered === undefined) return false;
    const statOf = (path: string): Promise<Stat | undefined> =>
      untilAnswered(() => this.#client.exists(path, { signal }));
    const stat = await statOf(member);
    if (stat === undefined || stat.czxid <= entered) return false;
    const ready = await statOf(this.#readyPath);
    return ready === undefined || ready.czxid > entered;
  }

  /** After a lost session the znode is created again. */
  async #join(signal: AbortSignal | undefined): Promise<void> {
    const options = { mode: 'ephemeral', createParents: true } as const;
    this.#joining = ignoring(NodeExistsError, () => this.#client.create(this.#ownPath, '', options));
    await unlessAborted(this.#joining, signal);
    signal?.throwIfAborted();
  }

  /** The create may still be under way. */
  async #exit(): Promise<void> {
    await this.#joining?.catch(() => undefined);
    await leave(this.#client, { path: this.#ownPath });
  }

  /** The names of the members' znodes, in an order that is the same for all. */
  async #members(signal: AbortSignal | undefined): Promise<string[]> {
    const names = await ignoring(NoNodeError, () => this.#client.children(this.path, { signal }));
    const members = (names ?? []).filter((name) => name !== READY).sort();
    const foreign = members.find((name) => !MEMBER.test(name));
    if (foreign === undefined) return members;
    throw new ForeignZnodeError(childPath(this.path, foreign), `${this.path} is for members, which are named by UUIDs`);
  }

  /** Members that died have left it there, and it would let the next ones pass. */
  async #removeLeftover(signal: AbortSignal | undefined): Promise<void> {
    if ((await this.#members(signal)).length === 0) await this.#deleteReady(signal);
  }

  async #deleteReady(signal: AbortSignal | undefined): Promise<void> {
    await ignoring(NoNodeError, () => this.#client.delete(this.#readyPath, { signal }));
  }
}

/** What the call gives, also over lost sessions; nothing if it fails with this error. */
async function ignoring<T>(type: new (...args: never[]) => Error, call: () => Promise<T>): Promise<T | undefined> {
  try {
    return await untilAnswered(call);
  } catch (error) {
    if (error instanceof type) return undefined;
    throw foreignAncestor(error);
  }
}
