import { isDeepStrictEqual } from 'node:util';
import { rejectionFor, type ReleaseNumbers } from '../../records/acknowledgement.js';
import type { SubscriptionFailure } from '../../records/types.js';
import type { Level } from '../../rollout/trials.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { limits } from '../../values/limits.js';
import type { ProfiledScope } from '../../values/names.js';
import { isConnectionLost } from '../../znodes/client-port.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { type Withdrawal, withdrawalsSince } from '../../znodes/withdrawals.js';
import type { Choice as SourceChoice, Subscriber } from '../release-source.js';
import {
  maskedSnapshotOf,
  type Origin,
  snapshotOf,
  type SubscriberState,
  withSecretsAhead,
} from '../snapshots/snapshot.js';
import type { ConfigSnapshot, SnapshotSource } from '../types.js';
import type { Objection, Peers } from './peers.js';
import { type CurrentReleases, knownState, loadState, type Releases } from './release-loader.js';

export interface ReleaseChooserInputs {
  readonly reader: ScopeReader;
  readonly scope: ProfiledScope;
  readonly keys: KeyRing | undefined;
  readonly listeners: Subscriber['listeners'];
  /** Without `peers`, a start does not consult other instances. */
  readonly peers: Peers | undefined;
  readonly masksSecrets: boolean;
  readonly signal: AbortSignal;
  /** The source that snapshots from this reader report. Default: `ensemble`. */
  readonly source?: SnapshotSource;
}

type Choice = SourceChoice<Releases>;

const CRASH = 'the previous process with this instance id ended abruptly during the rollout';

/** Decides which releases a subscriber takes: those that it can decrypt, and that its validators accept. */
export class ReleaseChooser {
  readonly #in: ReleaseChooserInputs;
  /** The releases that the start has skipped, because the previous process with this name died during their rollout. */
  #crashedOn: Releases | undefined;

  constructor(inputs: ReleaseChooserInputs) {
    this.#in = inputs;
  }

  /**
   * Reads and validates the releases. A starting process has no configuration to keep, so it falls back to what was in force before.
   * Otherwise a restart would stop a process that was running.
   * @throws IntegrityError | errors of the client, when the current releases cannot be read
   */
  async choose(current: CurrentReleases, releases: Releases, isStart: boolean): Promise<Choice> {
    if (!isStart && this.hasCrashedOn(current, releases))
      return { accepted: undefined, rejections: [{ ...numbersOf(releases), error: CRASH }], isRetriable: false };
    const rejections: SubscriptionFailure[] = [];
    const accepted = await this.#accepted(current, releases, rejections);
    if (!isStart) return { accepted, rejections };
    const instead = await this.#insteadOf(current, releases, rejections[0]);
    if (instead !== undefined) return instead;
    return accepted === undefined ? this.#earlier(current, releases, rejections) : { accepted, rejections };
  }

  /**
   * Returns what to start on if other instances have shown these releases to be bad. It returns `undefined` if they have not, or if there
   * is no alternative.
   */
  async #insteadOf(
    current: CurrentReleases,
    releases: Releases,
    own: SubscriptionFailure | undefined,
  ): Promise<Choice | undefined> {
    const { peers, reader, scope, signal } = this.#in;
    const wanted = numbersOf(releases);
    if (peers === undefined || wanted.release + wanted.defaultsRelease === 0) return undefined;
    const crash = await this.#crashOn(current, releases, peers);
    const objection = crash ?? (await peers.objection(wanted));
    if (objection === undefined) return undefined;
    const verdict = {
      rejections: [own ?? { ...wanted, error: objection.error }],
      isRetriable: own !== undefined && crash === undefined,
      ...(own === undefined && crash === undefined && { isStillRejected: () => peers.isStillRejected(wanted) }),
    };
    // Any release that an instance runs is safer than one from the history, on which all handlers may have failed too.
    for (const running of objection.running) {
      const withdrawals = await this.#whyWithdrawn(current, running);
      // The operator has chosen what replaces this release, and a peer that is further behind must not overrule that.
      if (withdrawals.some(({ isUndone }) => isUndone)) break;
      if (withdrawals.length > 0) continue;
      const fallback = {
        defaults: await reader.refOf({ namespace: scope.namespace }, running.defaultsRelease, signal),
        own: await reader.refOf(scope, running.release, signal),
      };
      const isRetained = isDeepStrictEqual(numbersOf(fallback), running);
      const accepted = isRetained ? await this.#acceptedIfIntact(current, fallback, []) : undefined;
      if (accepted !== undefined) return { ...verdict, accepted };
    }
    const { accepted } = await this.#earlier(current, releases, []);
    return accepted && { ...verdict, accepted };
  }

  /**
   * Returns a reason for each of these releases that was withdrawn. Instances that reject a rollback stay on the withdrawn release, and a
   * new instance must not join them.
   */
  async #whyWithdrawn({ defaults, own }: CurrentReleases, running: ReleaseNumbers): Promise<Withdrawal[]> {
    const { reader, scope, signal } = this.#in;
    const levels = [
      { scope: { namespace: scope.namespace }, current: defaults, first: running.defaultsRelease },
      { scope, current: own, first: running.release },
    ];
    const reasons: Withdrawal[] = [];
    for (const level of levels.filter(({ first }) => first > 0)) {
      const reason = (await withdrawalsSince(reader, level, signal)).get(level.first);
      if (reason !== undefined) reasons.push(reason);
    }
    return reasons;
  }

  /**
   * Objects to a candidate if the previous process has crashed. The restarted canary would otherwise start on the candidate without running
   * its handlers, and vouch for it.
   */
  async #crashOn({ defaults, own }: CurrentReleases, releases: Releases, peers: Peers): Promise<Objection | undefined> {
    const stable = numbersOf({ defaults: defaults.stable, own: own.stable });
    if (isDeepStrictEqual(numbersOf(releases), stable) || !(await peers.hasPredecessorDied())) return undefined;
    this.#crashedOn = releases;
    return { error: CRASH, running: [stable] };
  }

  /**
   * Whether the releases include a candidate that the start has skipped, and whose rollout still runs. A change at the other level must not
   * bring that candidate back.
   */
  hasCrashedOn(current: CurrentReleases, releases: Releases): boolean {
    return (['defaults', 'own'] as const).some((level) => {
      const candidate = current[level].rollout?.candidate.release;
      return (
        candidate !== undefined && [releases, this.#crashedOn].every((each) => each?.[level]?.release === candidate)
      );
    });
  }

  async #earlier(current: CurrentReleases, releases: Releases, rejections: SubscriptionFailure[]): Promise<Choice> {
    const { reader, scope, signal } = this.#in;
    for await (const earlier of earlierReleases(reader, scope, current, releases, signal)) {
      const accepted = await this.#acceptedIfIntact(current, earlier, rejections);
      if (accepted !== undefined) return { accepted, rejections };
    }
    return { accepted: undefined, rejections };
  }

  async #acceptedIfIntact(
    current: CurrentReleases,
    releases: Releases,
    rejections: SubscriptionFailure[],
  ): Promise<Choice['accepted']> {
    try {
      return await this.#accepted(current, releases, rejections);
    } catch (error) {
      if (this.#in.signal.aborted || isConnectionLost(error)) throw error;
      rejections.push({ ...numbersOf(releases), ...rejectionFor(error) });
      return undefined;
    }
  }

  /** Decrypts and merges a state. @throws Error saying why that failed */
  async open(state: SubscriberState, origin: Origin): Promise<ConfigSnapshot> {
    const { scope, keys, masksSecrets } = this.#in;
    const opened = keys === undefined ? state : await withSecretsAhead(state, scope, keys, masksSecrets);
    return (masksSecrets ? maskedSnapshotOf : snapshotOf)(opened, scope, keys, origin);
  }

  /** The snapshot of a state, validated. @throws Error saying why it is rejected */
  async snapshot(state: SubscriberState, origin: Origin): Promise<ConfigSnapshot> {
    const { listeners } = this.#in;
    const snapshot = await this.open(state, origin);
    const refusal = listeners.hasValidators ? await listeners.refusal(snapshot) : undefined;
    if (refusal !== undefined) throw new Error(refusal);
    return snapshot;
  }

  async #accepted(
    current: CurrentReleases,
    releases: Releases,
    rejections: SubscriptionFailure[],
  ): Promise<Choice['accepted']> {
    const { reader, scope, signal, source = 'ensemble' } = this.#in;
    const state = knownState(scope, current, releases) ?? (await loadState(reader, scope, current, releases, signal));
    try {
      return { releases, state, snapshot: await this.snapshot(state, { source }) };
    } catch (error) {
      rejections.push({ ...numbersOf(releases), ...rejectionFor(error) });
      return undefined;
    }
  }
}

/** Returns the numbers of a pair of releases, with 0 for a level that has none. */
export function numbersOf({ own, defaults }: Releases): ReleaseNumbers {
  return { release: own?.release ?? 0, defaultsRelease: defaults?.release ?? 0 };
}

/**
 * What was in force before these releases, newest first. Each step takes back a candidate, or else the younger of the two releases, to the
 * one that it was made from or rolled back to, which skips withdrawn releases. The application's first release is the last one: before it,
 * a program would start with nothing but defaults.
 */
export async function* earlierReleases(
  reader: ScopeReader,
  { namespace, application }: ProfiledScope,
  current: CurrentReleases,
  newest: Releases,
  signal: AbortSignal,
): AsyncGenerator<Releases, void, void> {
  const scopes = { defaults: { namespace }, own: { namespace, application } };
  let releases = newest;
  for (let step = 0; step < limits.earlierReleasesMax; step += 1) {
    const ageOf = async (level: Level): Promise<{ isCandidate: boolean; zxid: number }> => {
      const release = releases[level]?.release ?? 0;
      const isCandidate = release === current[level].rollout?.candidate.release;
      return { isCandidate, zxid: await reader.zxidOf(scopes[level], release, signal) };
    };
    const [defaults, own] = await Promise.all([ageOf('defaults'), ageOf('own')]);
    const isOwnYounger = own.isCandidate === defaults.isCandidate ? own.zxid >= defaults.zxid : own.isCandidate;
    const younger = isOwnYounger ? 'own' : 'defaults';
    const { parent: replaced, rollbackOf } = await reader.record(scopes[younger], releases[younger], {}, signal);
    // A rollback that is still a candidate has undone nothing yet.
    const parent = (isOwnYounger ? own : defaults).isCandidate ? replaced : (rollbackOf ?? replaced);
    const isFirst = parent === 0 && (isOwnYounger || releases.own === undefined);
    if (isFirst) return;
    const ref = await reader.refOf(scopes[younger], parent, signal);
    const isOverRetention = parent > 0 && ref === undefined;
    if (isOverRetention) return;
    releases = { ...releases, [younger]: ref };
    yield releases;
  }
}
