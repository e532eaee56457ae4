import type { MultiOperation } from '@corral/client';
import type { HostClock } from '@corral/timing';
import { type CurrentRelease, NEVER_RELEASED } from '../../records/current-release.js';
import { removedPath } from '../../records/paths.js';
import type { RemoveOptions } from '../../records/types.js';
import { ConflictError, NotFoundError, RolloutActiveError } from '../../values/errors.js';
import { describeScope, type Scope } from '../../values/names.js';
import { type ConfigClient, ensureScope, isConnectionLost, withSignal } from '../../znodes/client-port.js';
import { currentReleaseWrites } from '../../znodes/current-release-recovery.js';
import type { CurrentZnode, ScopeReader } from '../../znodes/scope-reader.js';
import { ScopeIndex } from '../maintenance/scope-index.js';
import type { Subscribers } from '../subscribers/subscribers.js';
import { isRace } from './release-writer.js';

/** How often a removal is retried after a concurrent change of the current release. */
const ATTEMPTS_MAX = 8;

/** `alsoWrite` happens together with the removal, or not at all. */
type RemovalWithWrites = RemoveOptions & { readonly alsoWrite?: readonly MultiOperation[] };

/**
 * Removes the configuration of an application. The current release records the removal, so that subscribers can tell it from damage. The
 * releases stay for a while, so that a rollback can bring the application back.
 */
export class Remover {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: HostClock;
  readonly #subscribers: Subscribers;
  readonly #marks: ScopeIndex;

  constructor(client: ConfigClient, reader: ScopeReader, clock: HostClock, subscribers: Subscribers) {
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
    this.#subscribers = subscribers;
    this.#marks = new ScopeIndex(client, removedPath(reader.root));
  }

  /** @throws NotFoundError | ConflictError | RolloutActiveError | FencedError */
  async remove(scope: Scope, author: string, comment: string, options: RemovalWithWrites): Promise<CurrentRelease> {
    const { signal } = options;
    const removal = { id: this.#client.lifetime.host.newId(), author, comment, atMs: this.#clock.wallClockMs() };
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      await this.#reader.sync(scope, signal);
      const from = await this.#reader.current(scope, signal);
      // An earlier attempt has succeeded, although its answer was lost.
      if (from.current.removal?.id === removal.id) return from.current;
      await this.check(scope, from.current, options);
      const { lastRelease, lastRollout, stable } = from.current;
      const removed = { ...removal, release: stable?.release ?? 0 };
      const next = { ...NEVER_RELEASED, lastRelease, lastRollout, removal: removed };
      if (await this.#write(scope, from, next, options)) return next;
    }
    throw new ConflictError(0, [], '; the releases kept changing');
  }

  /** The applications of a namespace that were removed and not released again. */
  async removedIn(namespace: string, signal?: AbortSignal): Promise<ReadonlySet<string | undefined>> {
    const marked = (await this.#marks.scopes(signal)).filter((scope) => scope.namespace === namespace);
    const currentReleases = await Promise.all(marked.map((scope) => this.#reader.current(scope, signal)));
    const removed = marked.filter((_, i) => currentReleases[i]!.current.removal !== undefined);
    return new Set(removed.map(({ application }) => application));
  }

  /** @throws as `remove` */
  async check(
    scope: Scope,
    { stable, rollout, removal, lastRelease }: CurrentRelease,
    options: RemoveOptions,
  ): Promise<void> {
    const { expectedRelease, force = false, signal } = options;
    const release = stable?.release ?? 0;
    if (lastRelease === 0 || removal !== undefined) throw new NotFoundError(`configuration of ${describeScope(scope)}`);
    if (rollout !== undefined) throw new RolloutActiveError(release, rollout.state.release);
    if (expectedRelease !== undefined && expectedRelease !== release) throw new ConflictError(release);
    if (force) return;
    const { length } = await this.#subscribers.list(scope, signal);
    if (length === 0) return;
    throw new ConflictError(release, [], `; live subscribers: ${length}. Stop them first, or force the removal`);
  }

  async #write(
    scope: Scope,
    { version }: CurrentZnode,
    next: CurrentRelease,
    { alsoWrite = [], fence, signal }: RemovalWithWrites,
  ): Promise<boolean> {
    const paths = this.#reader.paths(scope);
    await ensureScope(this.#client, paths, signal);
    const operations = [
      ...currentReleaseWrites(paths, next, version),
      ...(await this.#marks.adding(scope, signal)),
      ...alsoWrite,
    ];
    try {
      await this.#client.multi(operations, { ...withSignal(signal), fence });
      return true;
    } catch (error) {
      if (isRace(error) || isConnectionLost(error)) return false;
      throw error;
    }
  }
}
