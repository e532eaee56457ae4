/**
 * A change that changes nothing makes no release. Otherwise a pipeline that publishes an unchanged file would push the real changes out of
 * the history, and would fail during every rollout.
 */
import { type MultiOperation, ops } from '@corral/client';
import { encodeRecord } from '@corral/primitives';
import { isDeepStrictEqual } from 'node:util';
import { changesBetween, type Draft } from '../../plan/draft.js';
import { withSupply } from '../../plan/supplies.js';
import type { ReleaseRecord } from '../../records/record.js';
import { LiveConfigError } from '../../values/errors.js';
import { type ConfigClient, withSignal } from '../../znodes/client-port.js';
import { prepareContents } from '../../znodes/content-writer.js';
import type { CurrentZnode, ScopeReader, SupplyNote } from '../../znodes/scope-reader.js';
import { readSupplies } from '../reading/read-supplies.js';
import type { Commit } from './commit.js';

/** A draft, and the release that has its values already. */
export interface Unchanged {
  readonly base: ReleaseRecord;
  readonly draft: Draft;
}

const changesNothing = ({ base, draft }: Unchanged): boolean =>
  changesBetween(base.documents, draft.documents).length === 0 && isDeepStrictEqual(base.schemas, draft.schemas);

/** Whether the memory of the source must be renewed. The draft of a proposal has no findings. */
const hasNews = ({ findings, supply }: Draft): boolean => supply !== undefined && findings?.news?.length !== 0;

export class UnchangedScopes {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;

  constructor(client: ConfigClient, reader: ScopeReader) {
    this.#client = client;
    this.#reader = reader;
  }

  /** Returns `undefined` if the draft needs a release. */
  async find(commit: Commit, planned: Unchanged & { readonly from: CurrentZnode }): Promise<Unchanged | undefined> {
    const { base, draft, from } = planned;
    // An emergency aborts a rollout, and an emergency rollback also ends a watch.
    const hasOtherEffect = commit.origin?.emergency === true && (commit.repeats ?? from.current.rollout) !== undefined;
    if (hasOtherEffect || !changesNothing(planned)) return undefined;
    return (await this.#isRepair(commit, from, planned)) ? undefined : { base, draft };
  }

  /** Publishing the same again is how a person repairs a damaged znode, and subscribers read it again only for a release. */
  async #isRepair({ scope, signal }: Commit, from: CurrentZnode, { base, draft }: Unchanged): Promise<boolean> {
    if (from.damage !== undefined || (base.release > 0 && base.id === '')) return true;
    const used = new Set(base.documents.map(({ content }) => content.hash));
    for (const { bytes, ref } of draft.contents.filter((each) => used.has(each.ref.hash))) {
      const stat = await this.#client.exists(`${this.#reader.paths(scope).contents}/${ref.hash}`, withSignal(signal));
      const isWhole = ref.parts === 1 ? stat?.dataLength === bytes.length : stat?.numChildren === ref.parts;
      if (!isWhole || stat?.version !== 0) return true;
    }
    return false;
  }

  /** During a rollout, a request is unchanged if it needs no release whatever the outcome of that rollout is. */
  async findDuringRollout(commit: Commit, { current }: CurrentZnode): Promise<Unchanged | undefined> {
    const { expectedRelease, origin, repeats, scope, signal } = commit;
    const { inline, rollout, stable } = current;
    const isExpected = (expectedRelease ?? stable?.release) === stable?.release;
    if (rollout === undefined || repeats !== undefined || !isExpected) return undefined;
    try {
      const planOn = async (ref: typeof stable): Promise<Unchanged> => {
        const base = await this.#reader.record(scope, ref, inline, signal);
        return { base, draft: await commit.make(base) };
      };
      const [onStable, onCandidate] = [await planOn(stable), await planOn(rollout.candidate)];
      if (!changesNothing(onCandidate)) return undefined;
      // A run that repeats the source of the rollout reports that rollout, so that its wait ends as that of the first run does.
      const isRepetition = onCandidate.draft.supply !== undefined && !hasNews(onCandidate.draft);
      if (!changesNothing(onStable)) return isRepetition && origin?.emergency !== true ? onCandidate : undefined;
      return { base: onStable.base, draft: onCandidate.draft };
    } catch (error) {
      // The request is then treated as a change, which reports the rollout or its own fault.
      if (error instanceof LiveConfigError) return undefined;
      throw error;
    }
  }

  /** Returns the multi that confirms the result, and renews the memory of the source. It wakes no subscriber. */
  async operations(commit: Commit, from: CurrentZnode, { base, draft }: Unchanged): Promise<MultiOperation[]> {
    const { scope, signal } = commit;
    const { lastRelease, rollout } = from.current;
    const paths = this.#reader.paths(scope);
    const operations = [
      ...(from.version === undefined ? [] : [ops.check(paths.current, from.version)]),
      ...(commit.alsoWrite?.(base.release) ?? []),
    ];
    if (!hasNews(draft) || lastRelease === 0) return operations;
    const supplies = await readSupplies(this.#reader, scope, rollout?.candidate.release ?? base.release, signal);
    const note: SupplyNote = { follows: lastRelease, supplied: withSupply(supplies, draft.supply!) };
    const data = Buffer.from(encodeRecord(note));
    return [
      ...operations,
      ...(await prepareContents(this.#client, paths, draft.contents, { roomBytes: 0, signal })),
      supplies.noteVersion === undefined
        ? ops.create(paths.supplies, data)
        : ops.set(paths.supplies, data, supplies.noteVersion),
    ];
  }
}
