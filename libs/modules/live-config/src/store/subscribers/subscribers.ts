import { ErrorCode, nodeName } from '@corral/model';
import { backoffMs } from '@corral/primitives';
import { type HostClock, inBatches, pauseUnlessAborted } from '@corral/timing';
import { KeyReader } from '../../plan/key-reader.js';
import { WHOLE_DOCUMENT } from '../../plan/merge-keys.js';
import { type Ack, withoutDetails } from '../../records/ack.js';
import { type CurrentRelease, releaseFor } from '../../records/current-release.js';
import { type Ending, endingNameOf, isAbrupt } from '../../records/ending.js';
import type { FlagUseRecord } from '../../records/flag-use.js';
import { applicationOfAck, isApplicationNode, partsOfAckName } from '../../records/paths.js';
import type { AcknowledgementReport, EndedSubscriber, PublishWait, SubscriberInfo } from '../../records/types.js';
import type { Fleet } from '../../rollout/groups.js';
import { listed } from '../../rollout/rollout-evidence.js';
import { checkOptionNames } from '../../values/check-value.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { InvalidInputError, NotFoundError } from '../../values/errors.js';
import { DeclaredKeys } from '../../values/keys/declared-keys.js';
import { describeScope, type Scope } from '../../values/names.js';
import { childrenOf, type ConfigClient, hasCode, unlessDenied, withSignal } from '../../znodes/client-port.js';
import { readDeclaredKeys } from '../../znodes/declaration-store.js';
import { ENDINGS_RETAINED, takeCensus, writeEnding } from '../../znodes/endings.js';
import { readFlagUse } from '../../znodes/flag-use-store.js';
import { readAcks } from '../../znodes/read-acks.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { type Withdrawals, withdrawalsSince } from '../../znodes/withdrawals.js';
import { planContextOf } from '../planning/stored-scope.js';
import {
  asAnswerToRepetition,
  NAMES_MAX,
  releaseOf,
  reportOf,
  withdrawnReport,
  withUnreadKeys,
} from './acknowledgement.js';
import { ReportMasker } from './report-masker.js';

/** The pause between two polls of a wait is short, because most subscribers answer within a few tenths of a second. */
const POLL_MS_MIN = 100;
const POLL_MS_MAX = 500;

interface Question {
  readonly scope: Scope;
  readonly release: number;
  readonly share: number;
  readonly confirmed?: boolean | undefined;
  /** Set if the request that waits has changed nothing. */
  readonly isRepetition?: boolean | undefined;
}

/**
 * Reads the present subscribers and the releases that they run. Each has one znode. A wait polls those znodes, and reads again only those
 * that have not answered, so a thousand subscribers cost a handful of requests and no watch.
 */
export class Subscribers {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: HostClock;
  readonly #keys: KeyRing | undefined;
  readonly masker: ReportMasker;

  /** With `keys`, secrets are masked in rejections. */
  constructor(client: ConfigClient, reader: ScopeReader, clock: HostClock, keys?: KeyRing) {
    this.masker = new ReportMasker(reader, keys);
    this.#keys = keys;
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
  }

  /** Lists the live subscribers of an application. For the defaults of a namespace, it lists those of all its applications. */
  async list(scope: Scope, signal?: AbortSignal): Promise<SubscriberInfo[]> {
    return [...(await this.acks(scope, signal)).values()].map(withoutDetails);
  }

  /** Works like `list`, but returns the complete records by the paths of their znodes. */
  async acks(scope: Scope, signal?: AbortSignal): Promise<Map<string, Ack>> {
    return this.#masked(scope, await readAcks(this.#client, await this.#names(scope, signal), signal), signal);
  }

  /** Returns the keys that the present subscribers have declared. */
  async declaredKeys(scope: Scope, signal?: AbortSignal): Promise<DeclaredKeys> {
    try {
      const acks = await readAcks(this.#client, await this.#names(scope, signal), signal);
      return await readDeclaredKeys(this.#client, acks, signal);
    } catch (error) {
      // ACLs may hide some applications from a writer of the defaults.
      if (hasCode(error, ErrorCode.noAuth)) return DeclaredKeys.NONE;
      throw error;
    }
  }

  /** Returns the reported use of flags by application. For the defaults of a namespace, it reads all its applications. */
  async flagUse(
    { application, namespace }: Scope,
    signal?: AbortSignal,
  ): Promise<{ readonly records: ReadonlyMap<string, FlagUseRecord>; readonly nowMs: number }> {
    const names =
      application === undefined
        ? ((await this.#reader.applications(namespace, signal).catch(unlessDenied)) ?? [])
        : [application];
    const records = new Map<string, FlagUseRecord>();
    await inBatches(names, async (name) => {
      const record = await readFlagUse(this.#client, this.#reader.paths({ namespace, application: name }), signal);
      if (record !== undefined) records.set(name, record);
    });
    return { records, nowMs: this.#clock.wallClockMs() };
  }

  /** Returns the profiles of each present subscriber, without reading its record. */
  async profilesInUse(scope: Scope, signal?: AbortSignal): Promise<(readonly string[])[]> {
    return (await this.#names(scope, signal)).map((path) => partsOfAckName(nodeName(path)).profiles);
  }

  /** The present subscribers by application. */
  async fleet(scope: Scope, signal?: AbortSignal): Promise<Fleet> {
    const fleet = new Map<string, Ack[]>();
    for (const [path, ack] of await this.acks(scope, signal)) {
      const application = applicationOfAck(path);
      if (fleet.get(application)?.push(ack) === undefined) fleet.set(application, [ack]);
    }
    return fleet;
  }

  /** Returns the present subscribers by application, and the endings of each application with the latest first. */
  async census(scope: Scope, signal?: AbortSignal): Promise<{ fleet: Fleet; endings: Ending[] }> {
    const fleet = new Map<string, Ack[]>();
    let endings: Ending[] = [];
    for (const application of await this.#applications(scope, signal)) {
      const { ended, present } = await takeCensus(this.#client, this.#reader.paths({ ...scope, application }), signal);
      if (present.size > 0) fleet.set(application, [...(await this.#masked(scope, present, signal)).values()]);
      endings = [...endings, ...ended.values()];
    }
    return { fleet, endings };
  }

  /** The latest endings of each application. */
  async ended(scope: Scope, signal?: AbortSignal): Promise<EndedSubscriber[]> {
    const counts = new Map<string, number>();
    return (await this.census(scope, signal)).endings.flatMap(({ program: _program, trials: _trials, ...ended }) => {
      const count = (counts.get(ended.application) ?? 0) + 1;
      counts.set(ended.application, count);
      return count > ENDINGS_RETAINED ? [] : [ended];
    });
  }

  /** Reports which of the subscribers that are meant to see a release have applied it. */
  async report(scope: Scope, release: number, share: number, signal?: AbortSignal): Promise<AcknowledgementReport> {
    return this.#fullReport({ scope, release, share }, new Set(), signal);
  }

  /** Ends the present subscribers of an application with this name. One that is alive subscribes again. @throws NotFoundError */
  async remove(scope: Scope, instanceId: string, signal?: AbortSignal): Promise<SubscriberInfo[]> {
    await this.#reader.sync(scope, signal);
    const named = [...(await this.acks(scope, signal))].filter(([, one]) => one.instanceId === instanceId);
    if (named.length === 0) throw new NotFoundError(`subscriber ${instanceId} of ${describeScope(scope)}`);
    for (const [path, one] of named) {
      const [name, paths] = [endingNameOf(one), this.#reader.paths({ ...scope, application: applicationOfAck(path) })];
      const ending = { ending: 'revoked', host: one.host, endedAtMs: this.#clock.wallClockMs(), trials: [] } as const;
      if (name !== undefined) await writeEnding(this.#client, paths, name, ending, signal);
      await this.#client.delete(path, withSignal(signal)).catch((error: unknown) => {
        if (!hasCode(error, ErrorCode.noNode)) throw error;
      });
    }
    return named.map(([, one]) => withoutDetails(one));
  }

  /** Waits until the required share of subscribers has applied the release, until all of them have answered, or until the timeout. */
  async waitFor(
    scope: Scope,
    release: number,
    { timeoutMs, ...wait }: CheckedWait & Pick<Question, 'isRepetition'>,
    signal?: AbortSignal,
  ): Promise<AcknowledgementReport> {
    const deadlineMs = this.#clock.nowMs() + timeoutMs;
    const question = { scope, release, ...wait };
    const seen = new Set<string | undefined>();
    const settled = new Map<string, SubscriberInfo>();
    for (let polls = 0; ; polls += 1) {
      const names = await this.#names(scope, signal);
      const open = names.filter((name) => settled.get(name) === undefined);
      const read = await this.#masked(scope, await readAcks(this.#client, open, signal), signal);
      for (const [name, info] of read) if (releaseOf(scope, info) === release) settled.set(name, info);
      const live = names.flatMap((name) => settled.get(name) ?? read.get(name) ?? []);
      for (const { incarnation } of read.values()) seen.add(incarnation);
      const survivors = await this.#reportOn(question, live, [], signal);
      const leftMs = deadlineMs - this.#clock.nowMs();
      const isOver = ({ laggingCount, reached }: AcknowledgementReport): boolean =>
        reached || laggingCount === 0 || leftMs <= 0;
      if (isOver(survivors)) {
        // All records are read once more, because a subscriber that had answered may have ended since, or may have retracted its answer.
        const report = await this.#fullReport(question, seen, signal);
        if (isOver(report)) return report;
        settled.clear();
      }
      await pauseUnlessAborted(
        this.#clock,
        backoffMs(polls, { minMs: POLL_MS_MIN, maxMs: Math.min(POLL_MS_MAX, leftMs) }),
        signal,
      );
      signal?.throwIfAborted();
    }
  }

  async #fullReport(
    question: Question,
    seenIncarnations: ReadonlySet<string | undefined>,
    signal: AbortSignal | undefined,
  ): Promise<AcknowledgementReport> {
    const { release, scope } = question;
    const { endings, fleet } = await this.census(scope, signal);
    const lost = [...lostOn(scope, release, endings), ...lostInDoubt(seenIncarnations, endings)];
    const present = [...fleet.values()].flat();
    const report = await this.#reportOn(question, present, lost, signal);
    const mayBeUnread =
      report.reached && present.length > 0 && present.every(({ details }) => details?.abilities?.declaration);
    return mayBeUnread ? withUnreadKeys(report, await this.#changesIfUnread(question, signal)) : report;
  }

  /** Returns the keys that a release has changed, if no running replica reads any of them. */
  async #changesIfUnread({ release, scope }: Question, signal: AbortSignal | undefined): Promise<string[]> {
    const declared = await this.declaredKeys(scope, signal);
    const record = declared.isComplete ? await this.#reader.intactRecord(scope, release, signal) : undefined;
    const reader = new KeyReader(planContextOf({ scope, keys: this.#keys, reader: this.#reader, signal }));
    const names = record === undefined ? [] : (await reader.changedBy(record)).map(({ name }) => name);
    return names.every((name) => name !== WHOLE_DOCUMENT && declared.isUnread(name)) ? names : [];
  }

  async #reportOn(
    question: Question,
    subscribers: readonly SubscriberInfo[],
    lost: readonly EndedSubscriber[],
    signal: AbortSignal | undefined,
  ): Promise<AcknowledgementReport> {
    const { release: first, scope } = question;
    const { current } = await this.#reader.current(scope, signal);
    const withdrawals = await withdrawalsSince(this.#reader, { scope, current, first }, signal);
    // A canary that waits for its restart is still on its way.
    const isRepetition = question.isRepetition === true && current.rollout?.state.release !== first;
    const answers = isRepetition ? subscribers.map((one) => asAnswerToRepetition(one, scope, first)) : subscribers;
    const report = reportAt(current, withdrawals, question, answers);
    return withdrawals.has(first) ? report : withLosses(report, lost, question);
  }

  async #masked(
    { namespace }: Scope,
    acks: ReadonlyMap<string, Ack>,
    signal: AbortSignal | undefined,
  ): Promise<Map<string, Ack>> {
    const masked = new Map(acks);
    for (const [path, ack] of acks) {
      if (ack.failed === undefined) continue;
      masked.set(path, await this.masker.maskAck({ namespace, application: applicationOfAck(path) }, ack, signal));
    }
    return masked;
  }

  /** Returns the paths of the subscribers' znodes. */
  async #names(scope: Scope, signal: AbortSignal | undefined): Promise<string[]> {
    const names: string[] = [];
    for (const application of await this.#applications(scope, signal)) {
      const { acks } = this.#reader.paths({ ...scope, application });
      names.push(...(await childrenOf(this.#client, acks, signal)).map((name) => `${acks}/${name}`));
    }
    return names;
  }

  async #applications({ application, namespace }: Scope, signal: AbortSignal | undefined): Promise<string[]> {
    if (application !== undefined) return [application];
    return (await childrenOf(this.#client, `${this.#reader.root}/${namespace}`, signal)).filter(isApplicationNode);
  }
}

/**
 * Builds the report of a release. During a rollout, only the subscribers that its stages have reached count. A withdrawn release waits for
 * no subscriber.
 */
function reportAt(
  current: CurrentRelease,
  withdrawals: Withdrawals,
  { scope, release, share }: Question,
  subscribers: readonly SubscriberInfo[],
): AcknowledgementReport {
  const { rollout, lastRollout } = current;
  const withdrawn = withdrawals.get(release)?.reason;
  if (withdrawn !== undefined) {
    const isItsRollout = lastRollout?.release === release && lastRollout.outcome !== 'completed';
    return withdrawnReport(scope, release, isItsRollout ? withdrawn : `withdrawn: ${withdrawn}`);
  }
  if (rollout?.state.release !== release) {
    const answers = subscribers.map((one) => withTestAsRelease(one, current, { scope, release }));
    return reportOf(scope, release, answers, share, withdrawals);
  }
  const selected = subscribers.filter((subscriber) => releaseFor(current, subscriber)?.release === release);
  const report = reportOf(scope, release, selected, share);
  if (selected.length > 0 || subscribers.length === 0) return report;
  const summary = `${report.summary}; its stage selects none of the ${subscribers.length} live subscribers`;
  return { ...report, summary, reached: false };
}

/** A replica in an experiment of the watch has the keys of every release but the tested ones, so it must not hold up the wait for those. */
function withTestAsRelease(
  one: SubscriberInfo,
  { watch }: CurrentRelease,
  { release, scope }: Pick<Question, 'release' | 'scope'>,
): SubscriberInfo {
  const { release: tried, standsFor = 0, without = [] } = watch?.goingBack ?? {};
  const hasItsKeys = releaseOf(scope, one) === tried && release <= standsFor && !without.includes(release);
  return hasItsKeys ? { ...one, [scope.application === undefined ? 'defaultsRelease' : 'release']: standsFor } : one;
}

/** How long to wait for subscribers, with the defaults filled in. */
export interface CheckedWait {
  readonly share: number;
  readonly timeoutMs: number;
  readonly confirmed?: true;
}

/** Checks how long to wait for subscribers. @throws InvalidInputError */
export function checkWait(wait: PublishWait): CheckedWait {
  const {
    confirmed,
    share = WAIT_SHARE,
    timeoutMs = 30_000,
  } = checkOptionNames(wait, { share: true, timeoutMs: true, confirmed: true }, 'wait');
  if (!(share >= 0 && share <= 1)) throw new InvalidInputError('wait.share', 'must be a number from 0 to 1');
  if (!(timeoutMs >= 0)) throw new InvalidInputError('wait.timeoutMs', 'must be a number of milliseconds, 0 or more');
  // The timeout is converted, because a string from an environment variable would be appended to the time instead of added to it.
  return { share, timeoutMs: Number(timeoutMs), ...(confirmed === true && { confirmed }) };
}

// The rules by which every wait judges a release. Lost subscribers count too, because the survivors alone would make a release look best
// when it has killed the rest.

export const WAIT_SHARE = 0.95;

/** The subscribers that are known to have ended abruptly after they had got the release. */
function lostOn(scope: Scope, release: number, ended: readonly EndedSubscriber[]): EndedSubscriber[] {
  return ended.filter((one) => isAbrupt(one) && one.given !== undefined && releaseOf(scope, one.given) === release);
}

/**
 * The subscribers that a wait has seen, and that have since ended abruptly without a record of what they had been given. A process
 * with a session cannot leave one when it crashes, and the release may be what has crashed it.
 */
export function lostInDoubt(
  seenIncarnations: ReadonlySet<string | undefined>,
  ended: readonly EndedSubscriber[],
): EndedSubscriber[] {
  return ended.filter((one) => isAbrupt(one) && one.given === undefined && seenIncarnations.has(one.incarnation));
}

/** Adds lost subscribers to a report, and judges it again. */
export function withLosses(
  report: AcknowledgementReport,
  ended: readonly EndedSubscriber[],
  wait: Omit<PublishWait, 'timeoutMs'>,
): AcknowledgementReport {
  const names = ended.map(({ instanceId }) => instanceId);
  const losses = names.length > 0 && {
    summary: `${report.summary}; ${listed(names)} ended abruptly`,
    lost: [...(report.lost ?? []), ...names].slice(0, NAMES_MAX),
    lostCount: (report.lostCount ?? 0) + names.length,
  };
  const next = { ...report, ...losses };
  return { ...next, reached: isReached(next, wait) };
}

/** Whether enough subscribers run the release, and none has rejected it. The report of a withdrawn release counts no subscriber, and is not reached. */
export function isReached(
  report: AcknowledgementReport,
  { confirmed, share = WAIT_SHARE }: Omit<PublishWait, 'timeoutMs'>,
): boolean {
  const { acknowledged, delivered = 0, lostCount = 0, reached, subscribers, superseded = 0 } = report;
  // A confirmed wait leaves out subscribers on later releases, because the report has no evidence of a reload for them.
  const count = confirmed === true ? acknowledged - delivered : acknowledged + superseded;
  return subscribers + lostCount === 0
    ? reached
    : report.failedCount === 0 && count >= share * (subscribers + lostCount);
}
