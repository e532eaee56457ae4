import type { Source } from '../sources/source.js';

/** A znode that belongs to a source of events. */
export interface SourcePath {
  readonly path: string;
  readonly names: readonly string[];
  readonly source: Source;
}

export interface Observation extends Omit<SourcePath, 'source'> {
  readonly source: Pick<Source, 'describe' | 'describeFlapping'>;
  /** The fact as JSON, or `undefined` if there is none. */
  readonly fact: string | undefined;
  /** An observation that derives its fact on demand says here that it has one. */
  readonly hasFact?: true;
  readonly zxid: number;
  readonly atMs: number;
  /** When the observation was made, on the monotonic clock. */
  readonly seenAtMs: number;
  readonly isWitnessed: boolean;
}

export const hasFact = (observation: Observation | undefined): boolean =>
  observation?.hasFact ?? observation?.fact !== undefined;

/** Returns a plain copy. A spread would omit the fields that an observation derives. */
export function copyOf({ atMs, fact, isWitnessed, names, path, seenAtMs, source, zxid }: Observation): Observation {
  return { path, names, source, fact, zxid, atMs, seenAtMs, isWitnessed };
}

const OBSERVATIONS_MAX = 200_000;

/**
 * Holds the present facts and their recent changes, from which a platform continues the log where a failed recorder has stopped. The class
 * does no I/O.
 */
export class Backlog {
  /** The newest observation of each path. A deletion stays for a while, so that a late read cannot undo it. */
  readonly latest = new Map<string, Observation>();
  /** The changes that have not been recorded, in the order of arrival. */
  #pending: Observation[] = [];
  #deletions: Observation[] = [];

  get size(): number {
    return this.#pending.length;
  }

  /** Reads and notifications overtake each other, so an observation may be older than the latest of its path. */
  add(observation: Observation, isNews = false): void {
    const { path, zxid } = observation;
    const known = this.latest.get(path);
    const isSame = known === undefined ? !hasFact(observation) : known.fact === observation.fact;
    if (isSame && !isNews) return;
    // One transaction may delete a znode and create it again.
    const isReplaced = isNews && known?.zxid === zxid && hasFact(known);
    if (isReplaced) return;
    if (known === undefined || zxid >= known.zxid) this.latest.set(path, observation);
    if (!hasFact(observation)) this.#deletions.push(observation);
    this.#pending.push(observation);
  }

  /**
   * Returns the changes up to a transaction, in commit order. If a path changed several times in one transaction, only the last change
   * counts.
   */
  through(zxid: number): { readonly changes: Observation[]; readonly done: () => void } {
    const taken = new Set(this.#pending.filter((each) => each.zxid <= zxid));
    const isReplaced = (each: Observation, next: Observation | undefined): boolean =>
      next?.path === each.path && next.zxid === each.zxid;
    return {
      changes: [...taken]
        .sort((a, b) => a.zxid - b.zxid)
        .filter((each, at, all) => !isReplaced(each, all[at + 1]))
        .map(copyOf),
      done: () => (this.#pending = this.#pending.filter((each) => !taken.has(each))),
    };
  }

  /** Drops the changes that the log already describes, and returns the paths that still have changes. */
  dropThrough(zxid: number): Set<string> {
    this.#pending = this.#pending.filter((each) => each.zxid > zxid);
    return new Set(this.#pending.map(({ path }) => path));
  }

  requeue(observation: Observation): void {
    this.#pending.push(observation);
  }

  /** @returns the highest zxid among the changes that were dropped; 0 if none were */
  forgetBefore(atMs: number): number {
    for (const deletion of takeOld(this.#deletions, atMs))
      if (this.latest.get(deletion.path) === deletion) this.latest.delete(deletion.path);
    return takeOld(this.#pending, atMs).reduce((max, { zxid }) => Math.max(max, zxid), 0);
  }
}

function takeOld(list: Observation[], atMs: number): Observation[] {
  const young = list.findIndex(({ seenAtMs }) => seenAtMs >= atMs);
  return list.splice(0, young < 0 ? list.length : Math.max(young, list.length - OBSERVATIONS_MAX));
}
