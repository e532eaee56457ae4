import type { EffectiveDocument } from '@corral/api';
import { loadTrafficCheck, type TrafficCheck } from '@corral/live-config/internal';
import { securityOf } from '@corral/mesh';
import { MeshRelease } from './mesh-release.js';

/** Releases kept at hand: a few for each namespace while a release goes through its stages. */
const RELEASES_MAX = 64;

/** A release as a proxy is to follow it, or why it cannot. */
export type ReadRelease = { readonly release: MeshRelease } | InvalidRelease;

interface InvalidRelease {
  readonly revision: string;
  readonly error: string;
  /** For a proxy that has no valid release to keep. */
  readonly fallback: MeshRelease;
}

/** The releases that proxies follow, each read once for all of them. */
export class MeshReleases {
  readonly #read = new Map<string, ReadRelease>();
  #check: TrafficCheck | undefined;

  /** Resolves when releases can be read. */
  async ready(): Promise<void> {
    this.#check ??= await loadTrafficCheck();
  }

  /** Reads an event of `ConfigFeeds`, after `ready`. */
  read(namespace: string, event: { readonly revision: string; readonly text: string }): ReadRelease {
    const key = `${namespace} ${event.revision}`;
    const known = this.#read.get(key) ?? readRelease(event, this.#check!);
    this.#read.delete(key);
    this.#read.set(key, known);
    const [oldest] = this.#read.keys();
    if (oldest !== undefined && this.#read.size > RELEASES_MAX) this.#read.delete(oldest);
    return known;
  }
}

/** Documents that an earlier version of the library released may be invalid. */
function readRelease(
  { revision, text }: { readonly revision: string; readonly text: string },
  check: TrafficCheck,
): ReadRelease {
  const { values } = JSON.parse(text) as EffectiveDocument;
  const { error, security } = securityOf(values, check);
  if (error !== undefined) return { revision, error, fallback: new MeshRelease('0.0', { meshSecurity: security }) };
  return { release: new MeshRelease(revision, values) };
}
