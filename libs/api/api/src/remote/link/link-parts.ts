import { backoffMs, jitteredMs } from '@corral/primitives';
import { isProblem, ProblemError, type ProblemKind } from '../../contract/problem.js';
import type { FollowDto, LinkAnswer, LinkEvent, LinkProblem } from '../../contract/processes/link.js';
import type { HeartbeatDto } from '../../contract/registry/leases.js';
import type { LeaseView } from '../../contract/registry/responses.js';
import type { Connection } from '../connection.js';

const NO_EVENTS: readonly LinkEvent[] = [];
const REFUSED_PAUSE = { minMs: 500, maxMs: 4000 };

/** An instance whose lease the link renews. */
export interface LeaseHolder {
  view(): LeaseView;
  /** Called unless the view has changed since the message was sent, because such a change is newer. */
  onRenewed(view: LeaseView, sentAtMs: number): void;
  /** Called instead of `onRenewed` if the platform has repeated its answer, so that the view is the same. */
  onConfirmed(sentAtMs: number): void;
  onError(error: Error): void;
}

/** The reader of a watch on the link. Its callbacks must not throw. */
export interface Follower extends Pick<FollowDto, 'caller' | 'kind' | 'request'> {
  /** Whether the process may exit although this watch lasts. */
  readonly isBackground?: boolean | undefined;
  /** Called for each answer, also for one without events. */
  onAnswer(events: readonly LinkEvent[], isStale: boolean): void;
  /** The link keeps trying after any error, because even a rejected token can be corrected. */
  onError(error: Error): void;
  onReportError?(error: Error): void;
}

/** What one part has put into a message, and how it reads the answer to that message. */
export interface SentPart {
  readonly instance?: HeartbeatDto;
  readonly follow?: FollowDto;
  readonly isUrgent?: boolean;
  receive(answer: LinkAnswer): void;
  /** Whether the part has taken the last answer in full, and would send the same again. */
  isUnchanged(): boolean;
  /** Takes the repetition of that answer. The message is then repeated at `nowMs`. */
  confirm(nowMs: number): void;
}

const errorOf = ({ detail, errors, type }: LinkProblem): ProblemError =>
  new ProblemError(type.slice(type.lastIndexOf(':') + 1) as ProblemKind, detail, { errors });

/** A lease or a watch. What a platform has refused is left out of the messages for a while, because it would be refused again at once. */
export abstract class LinkPart {
  #refusalCount = 0;
  #cancelPause: (() => void) | undefined;

  constructor(
    protected readonly connection: Connection,
    protected readonly changed: () => void,
  ) {}

  /** The longest time between two messages that this part allows. */
  get intervalMs(): number {
    return Infinity;
  }

  protected get isPaused(): boolean {
    return this.#cancelPause !== undefined;
  }

  abstract send(): SentPart | undefined;
  abstract fail(error: Error): void;

  endPause(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
  }

  protected noteSuccess(): void {
    this.#refusalCount = 0;
  }

  /** The pause does not grow for something that is missing, because another process may create it at any time. */
  protected pauseAfter(error: Error): void {
    const pauseMs = backoffMs(isProblem(error, 'not-found') ? 0 : this.#refusalCount++, REFUSED_PAUSE);
    const { clock, random } = this.connection;
    this.endPause();
    this.#cancelPause = clock.background.after(
      jitteredMs(Math.min(pauseMs, this.intervalMs), random(), 0.5, 1.5),
      () => {
        this.endPause();
        this.changed();
      },
    );
  }
}

export class LeasePart extends LinkPart {
  /** The view in the last answer, if the holder was given it. */
  #renewed: LeaseView | undefined;

  constructor(
    connection: Connection,
    changed: () => void,
    private readonly holder: LeaseHolder,
  ) {
    super(connection, changed);
  }

  override get intervalMs(): number {
    return this.holder.view().lease.heartbeatEveryMs;
  }

  send(): SentPart | undefined {
    if (this.isPaused) return undefined;
    const sent = this.holder.view();
    let sentAtMs = this.connection.clock.nowMs();
    const [{ id, service }, { leaseId }] = [sent.instance, sent.lease];
    const receive = ({ gone, isCurrent, renewed }: LinkAnswer): void => {
      this.#renewed = undefined;
      if (this.holder.view() !== sent) return;
      const view = (this.#renewed = renewed.find(({ lease }) => lease.leaseId === leaseId));
      const problem = gone.find((each) => each.service === service && each.id === id)?.problem;
      if (view !== undefined) {
        this.noteSuccess();
        this.holder.onRenewed(view, sentAtMs);
      } else if (problem !== undefined) {
        this.pauseAfter(errorOf(problem));
        this.fail(errorOf(problem));
      } else if (!isCurrent) this.fail(new ProblemError('ensemble-away', 'the platform cannot reach the ensemble'));
    };
    // A holder reports its traffic after each answer that asks for it.
    const isUnchanged = (): boolean =>
      this.#renewed === sent && this.holder.view() === sent && sent.lease.wantsTraffic !== true;
    const confirm = (nowMs: number): void => {
      this.holder.onConfirmed(sentAtMs);
      sentAtMs = nowMs;
    };
    return { instance: { service, id, leaseId }, receive, isUnchanged, confirm };
  }

  fail(error: Error): void {
    this.holder.onError(error);
  }
}

export class FollowPart extends LinkPart {
  #revision: string | undefined;
  #report: FollowDto['report'];
  #confirmed: FollowDto['report'];
  /** Whether a pause leaves out only the report. */
  #isReportRefused = false;

  constructor(
    connection: Connection,
    changed: () => void,
    private readonly key: string,
    private readonly follower: Follower,
  ) {
    super(connection, changed);
  }

  /** Whether an acknowledgement has yet to be stored. A caller's report is never stored, but repeated in every message. */
  get isReporting(): boolean {
    return this.follower.kind === 'subscription' && this.#report !== this.#confirmed;
  }

  report(report: object): void {
    if (JSON.stringify(report) === JSON.stringify(this.#report)) return;
    this.#report = { ...report };
    if (this.#isReportRefused) this.endPause();
    this.changed();
  }

  send(): SentPart | undefined {
    if (this.isPaused && !this.#isReportRefused) return undefined;
    const { caller, kind, request } = this.follower;
    const report = this.isPaused ? undefined : this.#report;
    const isReported = (report !== undefined && report === this.#confirmed) || undefined;
    return {
      follow: { key: this.key, kind, request, caller, revision: this.#revision, report, isReported },
      isUrgent: report !== undefined && this.isReporting,
      receive: (answer) => this.#receive(answer, report),
      isUnchanged: () => this.#revision !== undefined,
      confirm: () => this.follower.onAnswer(NO_EVENTS, false),
    };
  }

  fail(error: Error): void {
    this.follower.onError(error);
  }

  #receive(answer: LinkAnswer, report: FollowDto['report']): void {
    const refusal = answer.errors.find(({ key }) => key === this.key);
    if (report !== undefined) this.#confirmed = answer.reported.includes(this.key) ? report : undefined;
    if (refusal !== undefined) {
      const error = errorOf(refusal.problem);
      this.#isReportRefused = refusal.isOfReport;
      this.pauseAfter(error);
      if (!refusal.isOfReport) return this.fail(error);
      this.follower.onReportError?.(error);
    } else if (!this.isPaused) this.noteSuccess();
    const events = answer.events.filter(({ key }) => key === this.key);
    this.#revision = events.at(-1)?.revision ?? this.#revision;
    if (this.#revision !== undefined) this.follower.onAnswer(events, answer.stale.includes(this.key));
  }
}
