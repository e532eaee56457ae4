import type { KeyRing, Scope } from '@corral/live-config';
import { EMPTY_RECORD, type ReleaseNumbers, type ReleaseRecord, type ScopeReader } from '@corral/live-config/internal';
import { baseOfKeys, isLooseScope } from '../../keys/key-place.js';
import type { DataFormat } from '../../keys/native-keys.js';
import { KeyRelease } from '../../keys/key-release.js';
import { readKeyDocuments } from '../../keys/key-documents.js';
import { ScopeKeys } from '../../keys/scope-keys.js';
import { indexOfRelease } from './key-indexes.js';
import type { Ensemble } from '../../platform.js';

/** A release with the zxid that made it. A scope without a release has an empty record, and the zxid of its removal, or 0. */
export interface DatedRelease {
  readonly scope: Scope;
  readonly record: ReleaseRecord;
  readonly zxid: number;
}

/** A moment consists of the scope's own release, and that of the defaults if the scope inherits them. */
export type Moment = readonly [own: DatedRelease, defaults?: DatedRelease];

export interface TimelineSources {
  readonly ensemble: Ensemble;
  readonly reader: ScopeReader;
  readonly keys: KeyRing | undefined;
  readonly dataFormat: DataFormat;
}

export const releasesOf = (moment: Moment): DatedRelease[] => moment.filter((each) => each !== undefined);
export const zxidsOf = (moment: Moment): number[] => releasesOf(moment).map(({ zxid }) => zxid);
export const zxidOfMoment = (moment: Moment): number => Math.max(...zxidsOf(moment));
export const isAt = (moment: Moment, zxids: readonly number[]): boolean => zxidsOf(moment).join() === zxids.join();

export const indexOfDated = ({ record, zxid }: DatedRelease): bigint =>
  indexOfRelease(zxid, record.release, record.isGradual === true);

/** Returns the index of the release that began the moment. */
export const indexOfMoment = ([own, defaults]: Moment): bigint =>
  indexOfDated(defaults !== undefined && defaults.zxid > own.zxid ? defaults : own);

/** This class reads the releases that make up the keys of one scope, in the order of their transactions. */
export class ReleaseTimeline {
  readonly baseLength: number;
  readonly #defaults: Scope | undefined;
  readonly #clear = new WeakMap<DatedRelease, KeyRelease>();
  /** The release of each scope that was read last, most of which the next one repeats. */
  readonly #last = new Map<Scope, KeyRelease>();

  constructor(
    private readonly scope: Scope,
    private readonly sources: TimelineSources,
  ) {
    this.baseLength = baseOfKeys(scope).length;
    const inherits = scope.application !== undefined && !isLooseScope(scope);
    this.#defaults = inherits ? { namespace: scope.namespace } : undefined;
  }

  /** Returns the numbers of the releases that matter to this scope, in the order of a moment. */
  numbersOf({ defaultsRelease, release }: ReleaseNumbers): number[] {
    if (this.scope.application === undefined) return [defaultsRelease];
    return this.#defaults === undefined ? [release] : [release, defaultsRelease];
  }

  /** The releases in `known` are not read again. @throws NotFoundError | IntegrityError */
  async momentOf([own, defaults]: readonly number[], known: readonly DatedRelease[]): Promise<Moment> {
    return Promise.all([
      this.#read(this.scope, own!, known),
      this.#defaults && this.#read(this.#defaults, defaults!, known),
    ]);
  }

  /** Returns the moment before the newest release. A first release and a removal have none. @throws NotFoundError | IntegrityError */
  async before(moment: Moment, known: readonly DatedRelease[]): Promise<Moment | undefined> {
    const zxid = zxidOfMoment(moment);
    const [own, defaults] = moment;
    const isStart = ({ record, scope }: DatedRelease): boolean =>
      record.release === 0 || record.removedRelease !== undefined || (record.parent === 0 && scope === this.scope);
    // One transaction may have released both scopes.
    if (releasesOf(moment).some((each) => each.zxid === zxid && isStart(each))) return undefined;
    const back = async (dated: DatedRelease): Promise<DatedRelease> => {
      const { record, scope } = dated;
      if (dated.zxid < zxid) return dated;
      return record.parent === 0 ? { scope, record: EMPTY_RECORD, zxid: 0 } : this.#read(scope, record.parent, known);
    };
    return Promise.all([back(own), defaults && back(defaults)]);
  }

  /** @throws KeyMissingError | IntegrityError */
  async keysAt([own, defaults]: Moment, masksSecrets = false): Promise<ScopeKeys> {
    const releases = await Promise.all([
      this.#keyRelease(own, masksSecrets),
      defaults && this.#keyRelease(defaults, masksSecrets),
    ]);
    return new ScopeKeys(...releases, this.sources.dataFormat);
  }

  /** Returns the zxid of the oldest release that is being rolled out. The history before it can no longer change. */
  async settledBefore(): Promise<number> {
    const { ensemble, reader } = this.sources;
    const signal = ensemble.deadline();
    const candidateOf = async (scope: Scope): Promise<number> => {
      const { rollout } = (await reader.current(scope, signal)).current;
      return rollout === undefined ? Infinity : reader.zxidOf(scope, rollout.candidate.release, signal);
    };
    return Math.min(...(await Promise.all([this.scope, ...(this.#defaults ? [this.#defaults] : [])].map(candidateOf))));
  }

  /** Applications without a release all have the same keys, so they share a checkpoint, and a read creates no application. */
  checkpointPathOf([own, defaults]: Moment): string {
    const { reader } = this.sources;
    if (own.zxid === 0 && defaults !== undefined) return `${reader.paths(defaults.scope).home}/inherited-key-indexes`;
    return `${reader.paths(own.scope).home}/key-indexes`;
  }

  async #read(scope: Scope, release: number, known: readonly DatedRelease[]): Promise<DatedRelease> {
    const found = known.find((each) => each.scope === scope && each.record.release === release);
    if (found !== undefined) return found;
    const { ensemble, reader } = this.sources;
    if (release === 0)
      return { scope, record: EMPTY_RECORD, zxid: await reader.removalZxid(scope, ensemble.deadline()) };
    return { scope, ...(await reader.datedRecord(scope, release, ensemble.deadline())) };
  }

  async #keyRelease(dated: DatedRelease, masksSecrets: boolean): Promise<KeyRelease> {
    const known = masksSecrets ? undefined : this.#clear.get(dated);
    if (known !== undefined) return known;
    const { ensemble, keys, reader } = this.sources;
    const { record, scope } = dated;
    const documents = await readKeyDocuments(reader, scope, record, {
      keys,
      masksSecrets,
      signal: ensemble.deadline(),
    });
    const release = new KeyRelease(scope, documents, Object.keys(record.schemas), this.#last.get(scope));
    this.#last.set(scope, release);
    if (!masksSecrets) this.#clear.set(dated, release);
    return release;
  }
}
