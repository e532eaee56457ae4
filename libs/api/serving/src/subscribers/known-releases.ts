import { InvalidInputError, type Scope } from '@corral/live-config';
import { describeScope, type ReleaseNumbers } from '@corral/live-config/internal';
import type { HostingParts } from './end-record.js';

const SCOPES_MAX = 10_000;

/**
 * Checks that the release which a subscriber names exists. Otherwise it could claim a future release, and would later be counted as running
 * it. The numbers of a scope only rise, so all subscribers that acknowledge one release share one read.
 */
export class KnownReleases {
  readonly #parts: HostingParts;
  /** Maps each scope to the number of its last release, as of the newest read. */
  readonly #lastReleases = new Map<string, Promise<number>>();

  constructor(parts: HostingParts) {
    this.#parts = parts;
  }

  /** @throws InvalidInputError */
  async check({ application, namespace }: Scope, said: ReleaseNumbers): Promise<void> {
    const scopes = [{ namespace, application }, { namespace }] as const;
    const exist = await Promise.all([this.#has(scopes[0], said.release), this.#has(scopes[1], said.defaultsRelease)]);
    if (!exist.includes(false)) return;
    // A follower that lags may not know the release yet.
    await this.#parts.client.sync(this.#parts.reader.root);
    const [release, defaultsRelease] = await Promise.all([this.#read(scopes[0]), this.#read(scopes[1])]);
    if (said.release <= release && said.defaultsRelease <= defaultsRelease) return;
    throw new InvalidInputError('revision', `must be one that was seen; the newest is ${release}.${defaultsRelease}`);
  }

  async #has(scope: Scope, release: number): Promise<boolean> {
    if (release === 0) return true;
    const key = describeScope(scope);
    const known = this.#lastReleases.get(key);
    if (known !== undefined && release <= (await known.catch(() => 0))) return true;
    // Another acknowledgement may have begun a new read meanwhile.
    const newer = this.#lastReleases.get(key);
    return release <= (await (newer === undefined || newer === known ? this.#read(scope) : newer));
  }

  #read(scope: Scope): Promise<number> {
    const reading = this.#parts.reader.current(scope).then(({ current }) => current.lastRelease);
    if (this.#lastReleases.size >= SCOPES_MAX) this.#lastReleases.clear();
    this.#lastReleases.set(describeScope(scope), reading);
    return reading;
  }
}
