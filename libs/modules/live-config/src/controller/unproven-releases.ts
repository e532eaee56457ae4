/** Reads the releases that a watch has not passed yet as keys, and makes the releases that lack the keys of some of them. */
import type { Logger } from '@corral/primitives';
import type { Draft } from '../plan/draft.js';
import type { KeyChange } from '../plan/key-changes.js';
import { isSecret, type PlacedValue } from '../plan/merge-keys.js';
import { plan } from '../plan/plan.js';
import { CONTROLLER } from '../plan/supplies.js';
import { readChange, resolveRevert } from '../plan/undo.js';
import { sha256 } from '../records/content.js';
import type { ReleaseRecord, ReleaseRef } from '../records/record.js';
import { baselineOf, releasesInWords, type ReleaseWatch, unprovenOf } from '../records/release-watch.js';
import type { Fleet } from '../rollout/groups.js';
import { type ChangedKey, placeOf, type WatchedRelease } from '../rollout/watch/changes.js';
import type { Undo } from '../rollout/watch/investigation.js';
import { planContextOf, readState } from '../store/planning/stored-scope.js';
import type { Commit } from '../store/publishing/commit.js';
import type { ReleaseWriter } from '../store/publishing/release-writer.js';
import { checkReferences } from '../store/references/reference-check.js';
import type { Subscribers } from '../store/subscribers/subscribers.js';
import { budgetOf } from '../values/background/run-in-background.js';
import { seesProfile } from '../values/effective.js';
import { isEncrypted } from '../values/encryption/encrypted-value.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import { looksSecret } from '../values/encryption/secret-names.js';
import { ConflictError, LiveConfigError } from '../values/errors.js';
import { describeScope, documentId, type DocumentKeyName, type Scope } from '../values/names.js';
import { leavesOf } from '../values/tree.js';
import type { ScopeReader } from '../znodes/scope-reader.js';

export interface UnprovenSources {
  readonly reader: ScopeReader;
  readonly writer: ReleaseWriter;
  readonly subscribers: Subscribers;
  readonly keys: KeyRing | undefined;
  readonly logger: Logger;
}

/** A release with its keys. It has no values, because the controller keeps it in memory. */
interface Entry extends Omit<WatchedRelease, 'isFinal' | 'isUnread'> {
  readonly isEmergency: boolean;
  readonly narrowsFlags: boolean;
  /** The profile of each changed document. */
  readonly profiles: readonly (string | undefined)[];
}

const fingerprintOf = (placed: PlacedValue | undefined): string | undefined =>
  placed && sha256(Buffer.from(JSON.stringify(placed.value)));

/** A plain text that only looks like a secret counts too, because that errs on the safe side. */
function describeKey({ after, before, document, name }: KeyChange, isInEncryptedDocument: boolean): ChangedKey {
  const leaves = before === undefined ? [] : [...leavesOf(before.value)];
  const texts = leaves.map(([, leaf]) => (typeof leaf === 'string' ? leaf : JSON.stringify(leaf)));
  const wasSecret = texts.some(
    (text) => isInEncryptedDocument || isEncrypted(text) || looksSecret(name, text) || isSecret(text),
  );
  return { document, name, before: fingerprintOf(before), after: fingerprintOf(after), wasSecret };
}

export class UnprovenReleases {
  #entries = new Map<number, Entry>();
  #releases: readonly WatchedRelease[] = [];
  /** The release of the last test, the releases that it lacks, and the one from which it was made. */
  #test: { readonly ref: ReleaseRef; readonly without: readonly number[]; readonly madeFrom: number } | undefined;

  constructor(
    private readonly scope: Scope,
    private readonly sources: UnprovenSources,
  ) {}

  /** Returns the releases after the baseline, oldest first. There are none if one cannot be read, because no test could then spare its keys. */
  async read(watch: ReleaseWatch, fleet: Fleet, signal: AbortSignal): Promise<readonly WatchedRelease[]> {
    const entries = new Map<number, Entry>();
    for (let release = watch.release; release > baselineOf(watch);) {
      const entry = this.#entries.get(release) ?? (await this.#readEntry(release, signal));
      if (entry === undefined) return (this.#releases = []);
      entries.set(release, entry);
      release = entry.parent;
    }
    this.#entries = entries;
    const declared = await this.sources.subscribers.declaredKeys(this.scope, signal);
    const subscribers = [...fleet.values()].flat();
    const isUnused = (profile: string | undefined): boolean =>
      subscribers.length > 0 && !subscribers.some(({ profiles }) => seesProfile(profiles, profile));
    const isUnread = ({ keys, profiles }: Entry): boolean =>
      profiles.every(isUnused) || keys.every(({ name }) => name !== '' && declared.isUnread(name));
    // An emergency that has named a time for its watch has asked to be judged.
    const isFinal = ({ isEmergency, release }: Entry): boolean =>
      isEmergency && !unprovenOf(watch).some((each) => each.release === release && each.isAwaited === true);
    const changing = [...entries.values()].filter(({ profiles }) => profiles.length > 0).reverse();
    return (this.#releases = changing.map((entry) => ({
      ...entry,
      keys: entry.keys.filter((key) => !this.#isNarrowedLater(entry.release, key)),
      isUnread: isUnread(entry),
      isFinal: entry.narrowsFlags || isFinal(entry),
    })));
  }

  /** A person may switch off the feature of a release that has other keys too. That flag stays as it is, and those keys stay under watch. */
  #isNarrowedLater(release: number, key: DocumentKeyName): boolean {
    const place = placeOf(key);
    return [...this.#entries.values()].some(
      (later) => later.narrowsFlags && later.release > release && later.keys.some((each) => placeOf(each) === place),
    );
  }

  async #readEntry(release: number, signal: AbortSignal): Promise<Entry | undefined> {
    const { keys, reader } = this.sources;
    const { scope } = this;
    const record = await reader.intactRecord(scope, release, signal);
    const reading = record && readChange(record, planContextOf({ scope, keys, reader, signal }));
    const change = await reading?.catch((error: unknown) =>
      this.#logRefusal('failed to read the keys of a release', error),
    );
    if (record === undefined || change === undefined) return undefined;
    const { documents = [] } = (await reader.intactRecord(scope, record.parent, signal)) ?? {};
    const encrypted = new Set(documents.filter((each) => each.encrypted).map(documentId));
    return {
      release,
      parent: record.parent,
      isEmergency: record.emergency === true,
      narrowsFlags: record.narrowsFlags === true,
      keys: change.map((key) => describeKey(key, encrypted.has(key.document))),
      profiles: record.changes.map(({ profile }) => profile),
    };
  }

  /** Returns a release that has the present values without some keys, and makes one if there is none. It is `undefined` if that fails. */
  async findTestRelease(
    { restores, without }: Undo,
    present: number,
    signal: AbortSignal,
  ): Promise<ReleaseRef | undefined> {
    const { reader, writer } = this.sources;
    if (this.#isLastTestCurrent(without)) return this.#test!.ref;
    try {
      const comment = `a test without the keys of ${releasesInWords(without)}`;
      const commit = { ...this.#commitWithout(without, present, signal), comment, isTest: true };
      const release = restores ?? (await writer.commit(commit)).record.release;
      const ref = release === present ? undefined : await reader.refOf(this.scope, release, signal);
      this.#test = ref && { ref, without, madeFrom: present };
      return ref;
    } catch (error) {
      // After a conflict, the round ends without a write, and the next one builds on the later release.
      return error instanceof ConflictError
        ? undefined
        : this.#logRefusal('failed to make a release for a test', error);
    }
  }

  /** A test needs no new release for a later one that nobody reads, or that changes only the tested keys. */
  #isLastTestCurrent(without: readonly number[]): boolean {
    if (this.#test === undefined) return false;
    const { madeFrom } = this.#test;
    const lacksTheSame = without.filter((release) => release <= madeFrom).join() === this.#test.without.join();
    const later = this.#releases.filter(({ release }) => release > madeFrom);
    const keepsUp = later.every(({ isUnread, release }) => isUnread || without.includes(release));
    return lacksTheSame && keepsUp;
  }

  /** Gives the keys of some releases their earlier values on all replicas, and leaves all other keys as they are. @throws LiveConfigError */
  async revert(releases: readonly number[], present: number, comment: string, signal: AbortSignal): Promise<void> {
    const commit = this.#commitWithout(releases, present, signal);
    const alsoReverts = releases.length > 1 ? releases.slice(0, -1) : undefined;
    const make = async (base: ReleaseRecord): Promise<Draft> => ({
      ...(await commit.make(base)),
      revertOf: releases.at(-1),
      alsoReverts,
    });
    await this.sources.writer.commit({ ...commit, make, comment, origin: { emergency: true, isForced: true } });
  }

  /** No schema and no preflight is asked, because the replicas of the experiment judge these values by running them. */
  #commitWithout(releases: readonly number[], expectedRelease: number, signal: AbortSignal): Omit<Commit, 'comment'> {
    const { keys, reader } = this.sources;
    const { scope } = this;
    const make = async (base: ReleaseRecord): Promise<Draft> => {
      const state = await readState(base, { scope, keys, reader, signal }, { isFile: false });
      const changes = await resolveRevert(releases, state, (release, key) => this.#isNarrowedLater(release, key));
      return (await plan({ changes, force: true }, state, budgetOf(scope))).draft;
    };
    // An application may have begun to refer to a key that these releases have added, and could not run without it.
    const context = { keys, reader, scope, signal, subscribers: this.sources.subscribers, force: true };
    const judge: Commit['judge'] = (_record, draft) => checkReferences(draft, context);
    return { scope, author: CONTROLLER, expectedRelease, fence: undefined, make, touches: [], judge, signal };
  }

  /** Logs only the name of a refusal, because its text may quote a value. */
  #logRefusal(message: string, error: unknown): undefined {
    if (!(error instanceof LiveConfigError)) throw error;
    this.sources.logger('warn', message, { scope: describeScope(this.scope), error: error.name });
    return undefined;
  }
}
