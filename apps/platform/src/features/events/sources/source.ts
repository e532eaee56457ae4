import type { EventDraft } from '@corral/api/internal';
import type { Znode } from '@corral/client';

/** An event that a source has derived from a change. It gets the time and zxid of the change, unless it sets its own. */
export type DescribedEvent = EventDraft & { readonly atMs?: number; readonly zxid?: number };

/** The facts before the change that is being described, by path. */
export interface Facts {
  get<Fact>(path: string): Fact | undefined;
  paths(): Iterable<string>;
}

export interface FactChange<Fact> {
  readonly path: string;
  /** The names that matched each `*` of the pattern. */
  readonly names: readonly string[];
  readonly before: Fact | undefined;
  readonly after: Fact | undefined;
  readonly zxid: number;
  /** This is `false` if the change was found by a comparison after a gap, so that its cause is unknown. */
  readonly isWitnessed: boolean;
}

/** One kind of znode whose changes are events. A fact is the small part of a znode that events depend on, as JSON. */
export interface Source<Fact = unknown> {
  /** A path in which `*` stands for one name. */
  readonly pattern: string;
  /**
   * When the znode is read. By default it is read at each change. With `once`, it is read only when it is created. With `budgeted`, it is
   * read at each change, except that in a burst only the recorder reads it, once per batch.
   */
  readonly reading?: 'budgeted' | 'once';
  /** Whether another part of the platform reads the znode anyway, and passes it to `FactReader.offer`. */
  isShared?(names: readonly string[]): boolean;
  /** The fact to assume for a znode that was deleted before it could be read. */
  readonly unread?: Fact;
  /** Returns the fact to assume for a known znode that changed, and was deleted before the change could be read. */
  lastChange?(before: Fact): Fact;
  /** The fact stays when the znode is deleted. */
  readonly outlivesZnode?: true;
  /** Extracts the fact from a znode. If it throws, the previous fact stays. */
  factOf(znode: Znode, names: readonly string[]): Fact | undefined;
  describe?(change: FactChange<Fact>, facts: Facts): Promise<readonly DescribedEvent[]> | readonly DescribedEvent[];
  /**
   * Returns the event which announces that a znode flaps. If a source defines it, the changes of such a znode are recorded less and less
   * often.
   */
  describeFlapping?(names: readonly string[]): DescribedEvent;
}

/** Throws if a decoder has returned `undefined` for a damaged znode, because an undefined fact would count as a deletion. */
export function intact<T>(decoded: T | undefined): T {
  if (decoded === undefined) throw new Error('the znode is damaged, or has a newer format');
  return decoded;
}
