import { isProblem, isTransient } from '@corral/api';
import { type FollowDto, IgnoredFields, invalidField, type LinkError } from '@corral/api/internal';
import { limits } from '@corral/live-config/internal';
import { isSameJson } from '@corral/primitives';
import { onceForEach } from '@corral/serving';
import { onAbort } from '@corral/timing';
import { createHash } from 'node:crypto';
import { problemOf } from '../../core/errors/problem-of.js';
import type { Feed, FeedEvent } from '../../core/feeds/feed.js';
import { followStaleness } from '../../core/feeds/follow-staleness.js';
import { SHARED_BYTES_MIN } from '../../core/limits/unread-bytes.js';
import type { Call, FollowOptions } from '../../core/operations/call.js';
import type { StoredReport } from '../registry/callers/caller-reports.js';
import { callFor, type LinkContext } from './link-context.js';

/** The part whose reports are passed on. */
interface ReportingPart {
  readonly isOpen: boolean;
  /** Ends the watch, so that the next message opens it again. */
  reopen(): void;
  refuseReport(call: Call, error: unknown): void;
}

interface Report {
  readonly given: object;
  readonly request: object;
  /** The fields of `given` that this platform does not know. */
  readonly ignored: readonly string[];
  /** What this platform has stored of a caller's report. */
  stored?: StoredReport;
}

/** Passes on what a process says of one part: the confirmations of a caller, or the heartbeats and acknowledgements of a subscriber. */
class FollowReports {
  readonly #link: LinkContext;
  readonly #part: ReportingPart;
  /** The fields that name the subscriber, if the part is one. */
  readonly #subscriber: object | undefined;
  /** The last message's report, and the request that it was validated into. */
  #report: Report | undefined;
  #state: 'due' | 'refused' | 'stored' = 'due';
  #isWriting = false;
  /** The record lacks the process's release, so the process's word that its report is stored does not count. */
  #isRecordBehind = false;
  #heardAtMs: number;

  constructor(link: LinkContext, part: ReportingPart, { kind, request }: FollowDto) {
    const { acknowledge, application, incarnation, instance, namespace, profiles } = request;
    this.#link = link;
    this.#part = part;
    this.#heardAtMs = link.ensemble.clock.nowMs();
    if (kind === 'subscription' || (kind === 'config' && (acknowledge === true || acknowledge === 'true'))) {
      const list = typeof profiles === 'string' ? profiles.split(',') : profiles;
      this.#subscriber = { namespace, application, instance, incarnation, profiles: list };
    }
  }

  get isStored(): boolean {
    return this.#report !== undefined && this.#state === 'stored';
  }

  get ignoredFields(): readonly string[] | undefined {
    return this.#report?.ignored.length === 0 ? undefined : this.#report?.ignored;
  }

  /** Whether drains wait for the confirmations of this part. */
  get isCaller(): boolean {
    return this.#subscriber === undefined && this.#report !== undefined;
  }

  get isWorking(): boolean {
    return this.#subscriber !== undefined && this.#report !== undefined && this.#state === 'due';
  }

  /** `wasElsewhere` says that the previous message went to another platform, which may have stored another report. */
  take(wanted: FollowDto, call: Call, sequence: number, wasElsewhere: boolean): void {
    if (this.#subscriber !== undefined) this.#renew(call);
    try {
      const isNew = !isSameJson(this.#report?.given, wanted.report);
      if (isNew) this.#report = wanted.report && this.#read(wanted, wanted.report);
      if (this.#report === undefined) return;
      if (this.#subscriber === undefined) return this.#confirm(this.#report, call, sequence);
      if (wanted.isReported === true && !this.#isRecordBehind) this.#state = 'stored';
      else if (isNew || wasElsewhere || this.#state === 'refused') this.#state = 'due';
      void this.store();
    } catch (error) {
      this.#report = undefined;
      this.#part.refuseReport(call, error);
    }
  }

  /** Records that a caller has ended or is silent, so that drains do not wait for it. Its next message at any platform outranks that. */
  noteAbsence(sequence: number, absence: 'ended' | 'silent'): void {
    if (!this.isCaller) return;
    const request = { ...this.#report!.request, sequence, confirms: false, hasEnded: absence === 'ended' };
    const call = callFor(this.#link, () => true);
    // Without this record, a drain only waits longer.
    this.#link.kinds.instances.run(call, 'reportCaller', request).catch(() => undefined);
  }

  /** Makes the report due again, because the subscriber's record does not show the release that the process has. */
  repeat(): void {
    this.#isRecordBehind = true;
    this.#state = 'due';
  }

  /** Stores an acknowledgement that is due. After a transient failure it stays due, and the next message tries again. */
  async store(): Promise<void> {
    const [link, report] = [this.#link, this.#report];
    const isWanted = (): boolean => link.isHeld && this.#part.isOpen && this.#report === report;
    if (this.#isWriting || !this.isWorking || !isWanted() || !link.ensemble.isConnected) return;
    const call = callFor(link, isWanted);
    this.#isWriting = true;
    try {
      await link.kinds.subscriptions.run(call, 'acknowledge', report!.request);
      this.#isRecordBehind = false;
      if (this.#report === report) this.#state = 'stored';
    } catch (error) {
      if (!this.#reopenIfUnknown(error) && this.#report === report && !isTransient(problemOf(error))) {
        this.#state = 'refused';
        this.#isRecordBehind = false;
        this.#part.refuseReport(call, error);
      }
    }
    this.#isWriting = false;
    if (this.#report !== report) await this.store();
    link.changed();
  }

  /** The caller of a link never changes, so a report that it repeats has been authorized already. */
  #confirm(report: Report, call: Call, sequence: number): void {
    const { instances } = this.#link.kinds;
    if (report.stored === undefined || !instances.callers.renew(report.stored, sequence))
      report.stored = instances.report(call, { ...report.request, sequence });
  }

  #read(wanted: FollowDto, given: object): Report {
    const ignored = new IgnoredFields('body');
    return { given, request: this.#check(wanted, ignored), ignored: ignored.names };
  }

  #check({ caller, kind, report, request }: FollowDto, ignored: IgnoredFields): object {
    const { instances, subscriptions } = this.#link.kinds;
    if (this.#subscriber !== undefined)
      return subscriptions.check('acknowledge', { ...report, ...this.#subscriber }, ignored);
    const id = new URLSearchParams(caller).get('id');
    if (kind !== 'service' || id === null)
      throw invalidField('report', 'requires a subscriber, or a caller with an id');
    return instances.check('reportCaller', { ...report, service: request['service'], id, sequence: 0 }, ignored);
  }

  /** Renews the subscriber, also while its watch waits in the queue. */
  #renew(call: Call): void {
    const { ensemble, kinds } = this.#link;
    if (ensemble.clock.nowMs() - this.#heardAtMs < limits.heartbeatMs / 2) return;
    this.#heardAtMs = ensemble.clock.nowMs();
    const renew = async (): Promise<void> => {
      // An open watch has validated these fields.
      if (!this.#part.isOpen) kinds.subscriptions.check('leave', this.#subscriber!);
      await kinds.subscriptions.start(call, 'heartbeat', this.#subscriber!);
    };
    renew().catch((error: unknown) => this.#reopenIfUnknown(error));
  }

  /** A record that has ended, or that belongs to a rotated token, is claimed again by a new watch. */
  #reopenIfUnknown(error: unknown): boolean {
    const isUnknown = isProblem(problemOf(error), 'not-found', 'forbidden');
    if (isUnknown && this.#part.isOpen) this.#part.reopen();
    return isUnknown;
  }
}

/** One watch of a process, which stays open between its messages. */
export class LinkFollow implements ReportingPart {
  readonly reports: FollowReports;
  /** This is the error that the next answer has. */
  error: LinkError | undefined;
  readonly #link: LinkContext;
  #wanted: FollowDto;
  /** A watch that has `ended` is opened again only by the next message, because its subscriber may have left on purpose. */
  #state: 'closed' | 'ended' | 'open' | 'opening' | 'postponed' | 'waiting' = 'waiting';
  #cursor: FeedCursor | undefined;
  #endWatch: (() => void) | undefined;
  /** The next message has this revision, unless an answer was lost or another platform has answered. */
  #expected: string | undefined;
  /** Until its feed has been current once, a resumed watch may know less than the process does. */
  #mayBeBehind = false;

  constructor(link: LinkContext, wanted: FollowDto) {
    this.#link = link;
    this.#wanted = wanted;
    this.reports = new FollowReports(link, this, wanted);
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting';
  }

  get isWorking(): boolean {
    return this.isOpen ? this.reports.isWorking : this.#state === 'opening' || this.isWaiting;
  }

  get isStale(): boolean {
    if (this.#state === 'postponed') return true;
    return !this.#link.ensemble.isConnected || this.#cursor === undefined || this.#cursor.feed.isStale === true;
  }

  /** Whether the watch is open and current, and has nothing to tell or to store. */
  get isAtRest(): boolean {
    return this.isOpen && !this.isWorking && !this.isStale && this.#events().length === 0 && this.error === undefined;
  }

  /** Whether drains wait for the confirmations of this part. */
  get isCaller(): boolean {
    return this.reports.isCaller;
  }

  noteAbsence(sequence: number, absence: 'ended' | 'silent'): void {
    this.reports.noteAbsence(sequence, absence);
  }

  /** Large events are news only if `mayBeLarge` says that they can be sent now. */
  hasNews(mayBeLarge: () => boolean): boolean {
    return this.#state === 'ended' || this.error !== undefined || this.#sendable(mayBeLarge).length > 0;
  }

  standsFor(wanted: FollowDto | undefined): boolean {
    const { caller, kind, request } = this.#wanted;
    return wanted?.kind === kind && wanted.caller === caller && isSameJson(request, wanted.request);
  }

  /** A revision that this platform has not sent may be ahead of its view, so the watch is opened again, which catches up. */
  take(wanted: FollowDto, isPostponed: boolean): void {
    this.#wanted = wanted;
    const isForeign = this.isOpen && wanted.revision !== this.#expected;
    if (isForeign || (this.#state === 'ended' && this.error?.isOfReport !== false)) this.#state = 'waiting';
    if (this.isWaiting || this.#state === 'postponed') this.#state = isPostponed ? 'postponed' : 'waiting';
  }

  /** Returns the events for an answer. */
  takeEvents(mayBeLarge: () => boolean): readonly LinkNews[] {
    const events = this.#sendable(mayBeLarge);
    if (events.length === 0) return events;
    this.#expected = events.at(-1)!.revision;
    this.#cursor!.isResendDue = false;
    return events;
  }

  /** Opens the watch, and never rejects. Without the ensemble, only a process that has nothing yet is served. */
  async open(isSynced: Promise<boolean>): Promise<void> {
    const [link, wanted] = [this.#link, this.#wanted];
    const isWanted = (): boolean => this.#state !== 'closed';
    this.#state = 'opening';
    const mayOpen = wanted.revision === undefined || (await isSynced);
    if (!isWanted()) return;
    if (!mayOpen) return void (this.#state = 'waiting');
    const call = callFor(link, isWanted, wanted.caller);
    await new Promise<void>((opened) => {
      const follow = (feed: Feed, options?: FollowOptions): Promise<void> => {
        opened();
        link.kinds.record(call);
        return isWanted() ? this.#follow(wanted, feed, options) : Promise.resolve();
      };
      const fail = (error: unknown): void => {
        opened();
        if (isWanted()) this.#fail(call, error);
      };
      const watcher = { revision: feedRevisionIn(wanted.revision), follow, absentMs: link.absence.absentMs };
      try {
        Promise.resolve(link.kinds.watch(wanted, call, watcher)).catch(fail);
      } catch (error) {
        fail(error);
      }
    });
    link.changed();
    await this.reports.store();
  }

  reopen(): void {
    this.#endWatch?.();
    this.#state = 'ended';
    this.#link.changed();
  }

  refuseReport(call: Call, error: unknown): void {
    this.error ??= { key: this.#wanted.key, isOfReport: true, problem: this.#link.kinds.refuse(call, error) };
  }

  close(): void {
    this.#state = 'closed';
    this.#endWatch?.();
  }

  /** This is not an async function, because thousands of those would keep their frames for as long as their watches last. */
  #follow({ kind, revision }: FollowDto, feed: Feed, options: FollowOptions | undefined): Promise<void> {
    const { changed, ensemble } = this.#link;
    // The previous watch ends only now, so that the process is listed throughout.
    this.#endWatch?.();
    // A rebuilt cluster repeats the numbers of releases, and only a subscriber's record shows that the history is the same.
    const cursor = new FeedCursor(feed, options === undefined ? kind === 'config' : options.from === undefined);
    if (cursor.isResendDue) this.reports.repeat();
    this.#cursor = cursor;
    this.#expected = revision;
    this.#mayBeBehind = revision !== undefined;
    this.#state = this.#wanted.revision === revision ? 'open' : 'waiting';
    const ended = (): void => void (this.isOpen && this.#cursor === cursor && this.reopen());
    const stops = [
      feed.onChange({ changed, ended }),
      followStaleness(ensemble, feed, changed),
      onAbort(options?.until, ended),
    ];
    return new Promise((resolve) => {
      this.#endWatch = (): void => {
        for (const stop of stops.splice(0)) stop();
        resolve();
      };
      if (this.#state === 'ended') this.#endWatch();
    });
  }

  #sendable(mayBeLarge: () => boolean): readonly LinkNews[] {
    const events = this.#events();
    return events.every(({ data }) => typeof data === 'string') || mayBeLarge() ? events : [];
  }

  #events(): readonly LinkNews[] {
    if (!this.isOpen) return [];
    this.#mayBeBehind &&= this.isStale;
    try {
      return this.#mayBeBehind ? [] : this.#cursor!.since(this.#wanted.revision);
    } catch (error) {
      this.#fail(
        callFor(this.#link, () => false),
        error,
      );
      return [];
    }
  }

  #fail(call: Call, error: unknown): void {
    this.error = { key: this.#wanted.key, isOfReport: false, problem: this.#link.kinds.refuse(call, error) };
    this.#cursor = undefined;
    this.reopen();
  }
}

/** These events change no revision, and their feed hands each out once. */
const QUESTIONS: readonly string[] = ['soak', 'preflight'];
const SEPARATOR = '~';
const NO_NEWS: readonly LinkNews[] = [];

/** A delta makes its text anew for each reader. */
const contentOf = onceForEach(({ kind, text }: FeedEvent): Omit<LinkNews, 'revision'> => ({
  kind,
  data: text.length < SHARED_BYTES_MIN ? text : Buffer.from(text),
}));
const hashOf = onceForEach(({ text }: FeedEvent) => createHash('sha256').update(text).digest('hex').slice(0, 12));

/** An event with a revision of the link. Its JSON is a buffer if it is large, which all links then share. */
interface LinkNews {
  readonly kind: string;
  readonly revision: string;
  readonly data: Buffer | string;
}

/** Returns the revision of the feed in a revision of the link. */
const feedRevisionIn = (revision: string | undefined): string | undefined =>
  revision?.includes(SEPARATOR) === true ? revision.split(SEPARATOR, 1)[0] : revision;

/**
 * Reads a feed in a way that can be repeated, because an answer may be lost. A revision of the link is that of the feed, followed by a hash
 * of the last question of each kind. So every platform can tell which questions a process has.
 */
class FeedCursor {
  /** The last question of each kind, until a message shows that it has arrived. */
  readonly #questions: ({ readonly event: FeedEvent; readonly hash: string } | undefined)[] = [];

  constructor(
    readonly feed: Feed,
    /** While this is true, the whole state is sent even to a process that has its revision. */
    public isResendDue: boolean,
  ) {}

  since(seen: string | undefined): readonly LinkNews[] {
    let next = this.feed.since(this.isResendDue ? undefined : feedRevisionIn(seen));
    if (next.length === 0 && this.#questions.length === 0) return NO_NEWS;
    const steps = seen?.split(SEPARATOR) ?? [];
    const events: LinkNews[] = [];
    const add = (event: FeedEvent): void => void events.push({ ...contentOf(event), revision: steps.join(SEPARATOR) });
    for (; next.length > 0; next = this.feed.since(steps[0])) {
      for (const event of next) {
        const index = QUESTIONS.indexOf(event.kind);
        steps[0] = event.revision;
        if (index < 0) add(event);
        else this.#questions[index] = { event, hash: hashOf(event) };
      }
    }
    this.#questions.forEach((question, index) => {
      if (question === undefined || question.hash === steps[index + 1])
        return void (this.#questions[index] = undefined);
      steps[index + 1] = question.hash;
      add(question.event);
    });
    return events;
  }
}
