import { type Client, isConnected, NodeExistsError, NoNodeError, type Znode } from '@corral/client';
import { endSession } from '@corral/client/internal';
import { nodeName } from '@corral/model';
import { hash32, Listeners, type Logger } from '@corral/primitives';
import { TreeCache } from '@corral/recipes';
import { whileConnected } from '@corral/recipes/internal';

const RETRY_MS = 5000;

export interface PlatformDescription {
  /** The platform's host name and HTTP port. */
  readonly name: string;
  /** The platform's version and build, such as `0.2.0+1a2b3c4d`. */
  readonly version: string;
  /** Something that no two running platforms can share, and that a restart keeps. Only a platform inside a member has it. */
  readonly home?: string | undefined;
}

interface Layout {
  /** The znode whose children are the platforms. */
  readonly platforms: string;
}

/**
 * Tracks which platforms are alive. Each has an ephemeral znode, and work is divided among them by rendezvous hashing. The leases, checks
 * and probes of this platform share one membership, which ends with the last `stop`.
 */
export class PlatformMembership {
  readonly id: string;
  /** The description that `corral status` shows. Set it before `start`. */
  description: PlatformDescription | undefined;
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #logger: Logger;
  readonly #listeners = new Listeners();
  readonly #reportListeners = new Listeners();
  #report: object | undefined;
  #users = 0;
  #cache: TreeCache | undefined;
  /** The sorted list is cached until the next change, because it is read for every lease and check. */
  #living: readonly string[] | undefined;
  /** Parsed reports are cached, because a report can have thousands of leases, and several features read it. */
  readonly #parsed = new WeakMap<Znode, unknown>();
  readonly #path: string;
  #stopListening = (): void => undefined;

  constructor(client: Client, layout: Layout, id: string, logger: Logger) {
    this.#client = client;
    this.#layout = layout;
    this.id = id;
    this.#logger = logger;
    this.#path = `${layout.platforms}/${id}`;
  }

  /** The ids of the platforms that are alive, sorted. */
  get living(): readonly string[] {
    return (this.#living ??= this.#cache?.children(this.#layout.platforms) ?? []);
  }

  /** Whether the list of platforms is current and has this one: only then may it take over the work of others. */
  get isCurrent(): boolean {
    return this.#cache?.state === 'current' && this.#cache.get(this.#path) !== undefined;
  }

  /** Which of the living platforms a piece of work falls to. When one dies, only its work moves (rendezvous hashing). */
  ownerOf(work: string, among: readonly string[] = this.living): string | undefined {
    let owner: string | undefined;
    let best = -1;
    for (const id of among) {
      const score = hash32(`${id}/${work}`);
      if (score > best) {
        owner = id;
        best = score;
      }
    }
    return owner;
  }

  /** Resolves when this platform is registered and knows the others. */
  async start(): Promise<void> {
    this.#users += 1;
    if (this.#cache === undefined) {
      this.#cache = new TreeCache(this.#client, this.#layout.platforms, { maxDepth: 1, logger: this.#logger });
      this.#cache.onChange(({ type, path }) => {
        // This platform's znode is recreated if an operator deleted it, or if it belonged to an earlier session.
        if (type === 'removed' && path === this.#path) void this.#announce();
        if (type !== 'updated') this.#notifyChange();
        else this.#reportListeners.emit();
      });
      this.#cache.onState(() => {
        this.#notifyChange();
      });
      this.#stopListening = this.#client.onState((state) => {
        if (state === 'connected' || state === 'reconnected') void this.#announce();
      });
    }
    await Promise.all([this.#announce(), this.#cache.ready()]);
    for (const id of this.living) this.#endIfReplaced(id);
  }

  /**
   * An ensemble that restarts gives every session its full timeout again, also that of a platform which was killed with it. Its places in
   * line and its controllers would keep roles vacant for that long. This platform has its home, so that process has surely ended.
   */
  #endIfReplaced(id: string): void {
    const { home } = (this.reportOf(id) ?? {}) as Partial<PlatformDescription>;
    const session = this.#cache?.get(`${this.#layout.platforms}/${id}`)?.stat.ephemeralOwner;
    if (id === this.id || home === undefined || home !== this.description?.home || session === undefined) return;
    endSession(this.#client, session).catch((error: unknown) => {
      this.#logger('debug', 'failed to end the session of the last run; it expires by itself', {
        cause: String(error),
      });
    });
  }

  /** The last `stop` removes the platform; without a connection, the end of the session does. */
  async stop(): Promise<void> {
    this.#users -= 1;
    if (this.#users > 0) return;
    this.#stopListening();
    this.#cache?.close();
    this.#cache = undefined;
    this.#living = undefined;
    const removed = this.#client.delete(this.#path).catch((error: unknown) => {
      this.#logger('debug', 'failed to delete platform; it is removed with its session', { cause: String(error) });
    });
    await whileConnected(this.#client, removed);
  }

  /** Resolves when `living` lacks every platform whose end this client has been told of. */
  async caughtUp(): Promise<void> {
    await Promise.all(this.living.map(async (id) => this.#cache?.caughtUp(`${this.#layout.platforms}/${id}`)));
  }

  /** Publishes a few JSON fields to the other platforms, beside those that it has reported before. */
  async report(value: object): Promise<void> {
    this.#report = { ...this.#report, ...value };
    await this.#client.set(this.#path, this.#entry());
  }

  /** Calls the listener when a platform's report changes. The returned function removes it. */
  onReport(listener: () => void): () => void {
    return this.#reportListeners.add(listener);
  }

  /** Returns what a platform last reported, or `undefined` if there is no readable report. */
  reportOf(id: string): unknown {
    const znode = this.#cache?.get(`${this.#layout.platforms}/${id}`);
    if (znode === undefined) return undefined;
    try {
      if (!this.#parsed.has(znode)) this.#parsed.set(znode, JSON.parse(String(znode.data)));
      return this.#parsed.get(znode);
    } catch {
      return undefined;
    }
  }

  /** Calls the listener when platforms join or leave. The returned function removes it. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  #entry(): string {
    return JSON.stringify({ ...this.description, ...this.#report });
  }

  #notifyChange(): void {
    this.#living = undefined;
    this.#listeners.emit();
  }

  async #announce(): Promise<void> {
    try {
      for (;;) {
        try {
          await this.#client.create(this.#path, this.#entry(), { mode: 'ephemeral' });
          break;
        } catch (error) {
          if (error instanceof NodeExistsError) break;
          if (!(error instanceof NoNodeError)) throw error;
          await this.#client.ensurePath(this.#layout.platforms);
        }
      }
      if (this.#report !== undefined) await this.report({});
    } catch (error) {
      const { lifetime, state } = this.#client;
      // A member that throttles requests may refuse this one without ending the connection, so it is retried. If the connection has ended,
      // the next one announces the platform anyway.
      if (isConnected(state) && this.#cache !== undefined)
        lifetime.host.clock.background.after(RETRY_MS, () => void (this.#cache && this.#announce()));
      const platform = nodeName(this.#path);
      this.#logger('warn', 'failed to register platform', { platform, cause: String(error) });
    }
  }
}
