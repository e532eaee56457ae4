import type { Znode } from '@corral/client';
import type { EventDraft } from '@corral/recipes/internal';

/** An event with the time and transaction of its change, unless it knows its own. */
export type Described = EventDraft & { readonly atMs?: number; readonly zxid?: number };

/** The facts before the change that is being described, by path. */
export interface Facts {
  get<Fact>(path: string): Fact | undefined;
  paths(): Iterable<string>;
}

export interface FactChange<Fact> {
  readonly path: string;
  /** What stands for each `*` of the pattern. */
  readonly names: readonly string[];
  readonly before: Fact | undefined;
  readonly after: Fact | undefined;
  readonly zxid: number;
  /** `false`: it was found by a comparison after a gap, so how it came about is unknown. */
  readonly isWitnessed: boolean;
}

/** One kind of znode whose changes are events. A fact is the small part of a znode that events depend on, as JSON. */
export interface Source<Fact = unknown> {
  /** A path in which `*` stands for one name. */
  readonly pattern: string;
  /**
   * When the znode is read. Default: at each change. `once`: when it is created. `budgeted`: at each change, but in a burst only by the
   * recorder, once per batch.
   */
  readonly reading?: 'budgeted' | 'once';
  /** Whether another part of the platform reads the znode anyway, and passes it to `FactReader.offer`. */
  isShared?(names: readonly string[]): boolean;
  /** Stands in for a znode that was deleted before it could be read. */
  readonly unread?: Fact;
  /** Stands in for a change of a known znode that was deleted before the change could be read. */
  lastChange?(before: Fact): Fact;
  /** The fact stays when the znode is deleted. */
  readonly outlivesZnode?: true;
  /** If it throws, the former fact stays. */
  factOf(znode: Znode, names: readonly string[]): Fact | undefined;
  describe?(change: FactChange<Fact>, facts: Facts): Promise<readonly Described[]> | readonly Described[];
  /** With it, the changes of a znode that flaps are recorded less and less often. It makes the event that says so. */
  describeFlapping?(names: readonly string[]): Described;
}

/** For decoders that answer damage with `undefined`, which would count as a deletion. */
export function intact<T>(decoded: T | undefined): T {
  if (decoded === undefined) throw new Error('the znode is damaged, or has a newer format');
  return decoded;
}
