import { isTransient, type LeaseView } from '@corral/api';
import {
  type FollowDto,
  type HeartbeatDto,
  LINK_WAIT_MS,
  type LinkAnswer,
  type LinkError,
  type LinkIgnoredFields,
  type LinkLeaseError,
  type LinkMessageDto,
} from '@corral/api/internal';
import { isSameJson } from '@corral/primitives';
import type { Caller, Requester } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import type { OpenStream, OpenStreams } from '../../core/limits/open-streams.js';
import { SHARED_BYTES_MIN } from '../../core/limits/unread-bytes.js';
import { type Call, JsonPieces } from '../../core/operations/call.js';
import type { InstanceLeases } from '../registry/instance-leases.js';
import type { TrafficReports } from '../registry/traffic/traffic-reports.js';
import type { BytesInFlight } from './bytes-in-flight.js';
import type { FollowKinds } from './follow-kinds.js';
import type { LinkContext } from './link-context.js';
import { LinkFollow } from './link-follow.js';
import type { Resumable, ResumeQueue } from './resume-queue.js';

/** News waits at most this long for the other parts of its message, so that one answer usually has everything. In a crowd, it waits for them all. */
const GATHER_MS = 500;
/** Long waits end together on these ticks, because a process that wakes up for each single message spends much more CPU time on it. */
const TICK = { everyMs: 200, waitMsMin: 2000 };
/**
 * While a fleet returns, these watches of a new link wait for a later message. A leader that is elected during
 * the overload would soon lose its lease, and its requests would delay everyone's instances and configuration.
 */
const POSTPONED = { kinds: ['election', 'name', 'job'], forMsMax: 15_000 };
/** A link counts as one stream for each so many watches, so that the limits on streams still bound the memory. */
const FOLLOWS_PER_STREAM = 16;
/** An answer takes no further watch's events beyond this size. They are news for the next message. */
const ANSWER_BYTES_MAX = 1024 * 1024;

type Answer = Buffer | JsonPieces | LinkAnswer;

export interface LinkDependencies {
  readonly ensemble: Ensemble;
  readonly inFlight: BytesInFlight;
  readonly kinds: FollowKinds;
  readonly leases: InstanceLeases;
  readonly queue: ResumeQueue;
  readonly streams: OpenStreams;
  readonly traffic: TrafficReports;
}

type LinkState = { readonly renewed: readonly string[]; readonly stale: string };

interface HeldMessage {
  readonly call: Call;
  readonly leases: LinkLeases;
  readonly isUrgent: boolean;
  dueAtMs: number;
  timer: unknown;
  resolve(answer: Answer): void;
  reject(error: Error): void;
}

/** What this platform remembers of one process. It holds at most one message, and decides when to answer it. */
export class ProcessLink implements LinkContext, Resumable {
  readonly caller: Caller;
  readonly address: string;
  readonly ensemble: Ensemble;
  readonly kinds: FollowKinds;
  readonly absence: LinkAbsence;
  lastMessage: LinkMessageDto | undefined;
  /** The last message that was parsed, and its text after the sequence number. */
  validated: { readonly rest: string; readonly message: LinkMessageDto } | undefined;
  readonly #dependencies: LinkDependencies;
  readonly #follows = new Map<string, LinkFollow>();
  readonly #streams: OpenStream[] = [];
  readonly #stops: (() => void)[];
  readonly #postponesUntilMs: number;
  #held: HeldMessage | undefined;
  #isCheckScheduled = false;
  /** The staleness and the leases in the last answer. A difference from them is news. */
  #answered: LinkState | undefined;
  #lastLeases: LinkLeases | undefined;
  #wasCurrent = true;

  constructor(dependencies: LinkDependencies, { address, caller }: Requester, onClose: () => void) {
    this.caller = caller;
    this.address = address;
    this.ensemble = dependencies.ensemble;
    this.kinds = dependencies.kinds;
    this.absence = new LinkAbsence(this.ensemble.clock, this.#follows, this.close);
    this.#dependencies = dependencies;
    this.#postponesUntilMs = this.ensemble.clock.nowMs() + POSTPONED.forMsMax;
    this.#stops = [onClose, this.ensemble.onConnection(this.changed)];
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  get #sequence(): number {
    return this.lastMessage?.sequence ?? -Infinity;
  }

  belongsTo(caller: Caller): boolean {
    return caller === this.caller || isDeepStrictEqual(caller, this.caller);
  }

  exchange(message: LinkMessageDto, call: Call): Promise<Answer> {
    const { instances = [], isUrgent = false, sequence, waitMs = LINK_WAIT_MS } = message;
    if (sequence < this.#sequence) return Promise.resolve(this.#noNews());
    this.#letGo()?.resolve(this.#noNews());
    this.absence.end();
    const leases = new LinkLeases(this, this.#dependencies, call, instances, this.#lastLeases);
    this.#lastLeases = leases;
    return new Promise((resolve, reject) => {
      const held = (this.#held = { call, leases, isUrgent, dueAtMs: Infinity, timer: undefined, resolve, reject });
      call.onHangUp?.(() => {
        if (this.#held !== held) return;
        for (const { reports } of this.#follows.values()) reports.noteAbsence(sequence, 'ended');
        this.close();
      });
      const pastTickMs = (this.ensemble.clock.nowMs() + waitMs) % TICK.everyMs;
      this.#answerWithin(waitMs < TICK.waitMsMin ? waitMs : Math.ceil(waitMs - pastTickMs));
      try {
        this.#take(message, call);
        this.lastMessage = message;
        if (!this.ensemble.isConnected) this.#dependencies.queue.add(this);
        this.#check();
      } catch (error) {
        this.close(error as Error);
      }
    });
  }

  async resume(isSynced: Promise<boolean>): Promise<void> {
    await Promise.all([...this.#follows.values()].filter((each) => each.isWaiting).map((each) => each.open(isSynced)));
  }

  /** The check is deferred, so that changes which belong together share an answer. */
  readonly changed = (): void => {
    if (this.#isCheckScheduled || !this.isHeld) return;
    this.#isCheckScheduled = true;
    this.ensemble.clock.defer(this.#check);
  };

  readonly close = (reason?: Error): void => {
    if (reason === undefined) this.#letGo()?.resolve(this.#noNews());
    else this.#letGo()?.reject(reason);
    this.absence.cancel();
    this.#dependencies.queue.remove(this);
    this.#dependencies.inFlight.leave(this.#check);
    for (const follow of this.#follows.values()) follow.close();
    for (const stream of this.#streams) stream.leave();
    for (const stop of this.#stops.splice(0)) stop();
  };

  /** @throws ProblemError if the platform has no room for the link, or is stopping */
  #take({ follows = [], sequence }: LinkMessageDto, call: Call): void {
    if (follows !== this.lastMessage?.follows) this.#keepOnly(follows, sequence);
    const isCrowded = this.#dependencies.queue.isCrowded && this.ensemble.clock.nowMs() < this.#postponesUntilMs;
    for (const wanted of follows) {
      const follow = this.#follows.get(wanted.key) ?? new LinkFollow(this, wanted);
      this.#follows.set(wanted.key, follow);
      follow.take(wanted, isCrowded && POSTPONED.kinds.includes(wanted.kind));
      follow.reports.take(wanted, call, sequence, sequence > this.#sequence + 1);
    }
  }

  #keepOnly(follows: readonly FollowDto[], sequence: number): void {
    const streamCount = Math.max(1, Math.ceil(follows.length / FOLLOWS_PER_STREAM));
    while (this.#streams.length < streamCount) this.#streams.push(this.#dependencies.streams.enter(this, this.close));
    for (const stream of this.#streams.splice(streamCount)) stream.leave();
    const byKey = new Map(follows.map((wanted) => [wanted.key, wanted]));
    for (const [key, follow] of this.#follows) {
      if (follow.standsFor(byKey.get(key))) continue;
      follow.reports.noteAbsence(sequence, 'ended');
      follow.close();
      this.#follows.delete(key);
    }
  }

  readonly #mayBeLarge = (): boolean => this.#dependencies.inFlight.admits(this.#check);

  /** An error ends only this link, because the check runs from timers and from the changes of feeds that others share. */
  readonly #check = (): void => {
    this.#isCheckScheduled = false;
    try {
      this.#answerIfDue();
    } catch (error) {
      this.close(error as Error);
    }
  };

  #answerIfDue(): void {
    if (this.#held === undefined) return;
    const { isUrgent, leases } = this.#held;
    const { isConnected } = this.ensemble;
    const follows = [...this.#follows.values()];
    if (isConnected && follows.some((each) => each.isWaiting)) this.#dependencies.queue.add(this);
    const hasNews =
      isConnected !== this.#wasCurrent ||
      leases.gone.length > 0 ||
      follows.some((each) => each.hasNews(this.#mayBeLarge));
    if (leases.isWorking || follows.some((each) => each.isWorking)) {
      if (hasNews && !this.#dependencies.queue.isCrowded) this.#answerWithin(GATHER_MS);
    } else if (hasNews || isUrgent || !isSameJson(this.#answered, this.#stateWith(leases))) this.#answer();
  }

  #answerWithin(delayMs: number): void {
    const { clock } = this.ensemble;
    const held = this.#held!;
    if (clock.nowMs() + delayMs >= held.dueAtMs) return;
    held.dueAtMs = clock.nowMs() + delayMs;
    clock.clearTimeout(held.timer);
    held.timer = clock.setTimeout(this.#answer, delayMs);
  }

  /** Returns the held message, if there is one, which the caller must then answer. */
  #letGo(): HeldMessage | undefined {
    const held = this.#held;
    this.#held = undefined;
    this.ensemble.clock.clearTimeout(held?.timer);
    return held;
  }

  readonly #answer = (): void => {
    try {
      const answer = this.#compose(this.#held!);
      const held = this.#letGo()!;
      this.absence.begin(held.call, this.#sequence);
      held.resolve(answer);
    } catch (error) {
      this.close(error as Error);
    }
  };

  /** The JSON is put together by hand, because the data of an event is shared by all processes that get it. */
  #compose({ leases }: HeldMessage): Answer {
    const { isConnected } = this.ensemble;
    const pieces: Buffer[] = [];
    let text = '{"events":[';
    let sizeBytes = 0;
    const outcomes = {
      isCurrent: isConnected,
      gone: leases.gone,
      reported: [] as string[],
      errors: [] as LinkError[],
      ignored: undefined as LinkIgnoredFields[] | undefined,
    };
    for (const [key, follow] of this.#follows) {
      for (const { data, kind, revision } of sizeBytes < ANSWER_BYTES_MAX ? follow.takeEvents(this.#mayBeLarge) : []) {
        text += `${sizeBytes === 0 ? '' : ','}${JSON.stringify({ key, kind, revision }).slice(0, -1)},"data":`;
        sizeBytes += data.length;
        if (typeof data !== 'string') pieces.push(Buffer.from(text), data);
        text = typeof data === 'string' ? `${text}${data}}` : '}';
      }
      if (follow.reports.isStored) outcomes.reported.push(key);
      const fields = follow.reports.ignoredFields;
      if (fields !== undefined) (outcomes.ignored ??= []).push({ key, fields });
      if (follow.error !== undefined) outcomes.errors.push(follow.error);
      follow.error = undefined;
    }
    const { renewed, stale } = (this.#answered = this.#stateWith(leases));
    const state = `"stale":${stale},"renewed":[${renewed.join()}]`;
    this.#wasCurrent = isConnected;
    const last = Buffer.from(`${text}],${state},${JSON.stringify(outcomes).slice(1)}`);
    if (sizeBytes < SHARED_BYTES_MIN) return last;
    this.#dependencies.inFlight.leave(this.#check);
    return new JsonPieces([...pieces, last], this.#dependencies.inFlight.add(sizeBytes));
  }

  /** The result is a copy, because a renewal that ends after the answer is news for the next message. */
  #stateWith({ renewed }: LinkLeases): LinkState {
    return { renewed: renewed.toSorted(), stale: JSON.stringify(this.#staleKeys()) };
  }

  #staleKeys(): string[] {
    return [...this.#follows.keys()].filter((key) => this.#follows.get(key)!.isStale);
  }

  #noNews(): LinkAnswer {
    const isCurrent = this.ensemble.isConnected;
    return { isCurrent, renewed: [], gone: [], events: [], stale: this.#staleKeys(), reported: [], errors: [] };
  }
}

/** The watches stay open for this long after an answer, because a proxy may give the next messages to other platforms. */
const LINGER_MS = 20_000;
/** A process that ends between two messages closes only its connection. After this time, drains then give it their fixed wait. */
const SILENCE_MS = 5000;

/** Decides what becomes of a link between an answer and the next message. */
class LinkAbsence {
  /** If watches have ended because no further message came, this returns how long they have waited for one. */
  readonly absentMs = (): number => this.#absentMs;
  #absentMs = 0;
  #timer: unknown;

  constructor(
    private readonly clock: HostClock,
    private readonly follows: Map<string, LinkFollow>,
    private readonly closeLink: () => void,
  ) {}

  /** `call` has carried the message with this sequence number, and has just been answered. */
  begin(call: Call, sequence: number): void {
    this.#timer = this.clock.background.setTimeout(() => this.#doubt(call, sequence), SILENCE_MS);
  }

  end(): void {
    this.#absentMs = 0;
    this.cancel();
  }

  cancel(): void {
    this.clock.clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #doubt(call: Call, sequence: number): void {
    const reports = [...this.follows.values()].map((follow) => follow.reports);
    if (call.isGone === true) for (const each of reports) each.noteAbsence(sequence, 'silent');
    const isFrozen = reports.some(({ isCaller }) => isCaller) ? call.keepConnection?.() : undefined;
    this.#timer = this.clock.background.setTimeout(() => this.#expire(isFrozen), LINGER_MS - SILENCE_MS);
  }

  /** A frozen process stays a caller, because its program may go on calling, as nginx does under a frozen `corral run`. */
  #expire(isFrozen: (() => boolean) | undefined): void {
    this.#absentMs = LINGER_MS;
    if (isFrozen?.() !== true) return this.closeLink();
    for (const [key, follow] of this.follows) {
      if (follow.reports.isCaller) continue;
      follow.close();
      this.follows.delete(key);
    }
    this.#timer = this.clock.background.setTimeout(() => this.#expire(isFrozen), SILENCE_MS);
  }
}

/** The renewals of one message. They begin when it arrives, before any queue, and nearly all end at once. */
class LinkLeases {
  /** The views of the renewed leases, as JSON. */
  readonly renewed: string[] = [];
  readonly gone: LinkLeaseError[] = [];
  readonly #views: LeaseView[] = [];
  #openCount = 0;

  /** The texts of `previous` are reused for the leases that have not changed. */
  constructor(
    link: LinkContext,
    { leases, traffic }: { readonly leases: InstanceLeases; readonly traffic: TrafficReports },
    call: Call,
    instances: readonly HeartbeatDto[],
    previous: LinkLeases | undefined,
  ) {
    const succeed = (result: unknown): void => {
      const [plain, index] = [result as LeaseView, this.#views.length];
      const isWanted = traffic.isWanted(plain.instance.service, plain.instance.id);
      const view = isWanted ? { ...plain, lease: { ...plain.lease, wantsTraffic: true } } : plain;
      const isSame = previous !== undefined && isSameJson(previous.#views[index], view);
      this.#views.push(isSame ? previous.#views[index]! : view);
      this.renewed.push(isSame ? previous.renewed[index]! : JSON.stringify(view));
    };
    const finish = (): void => {
      if ((this.#openCount -= 1) === 0) link.changed();
    };
    for (const instance of instances) {
      const fail = (error: unknown): void => {
        const { id, service } = instance;
        if (!isTransient(problemOf(error))) this.gone.push({ service, id, problem: link.kinds.refuse(call, error) });
      };
      try {
        const view = leases.start(call, 'heartbeat', instance);
        if (view instanceof Promise) {
          this.#openCount += 1;
          void view.then(succeed, fail).then(finish);
        } else succeed(view);
      } catch (error) {
        fail(error);
      }
    }
  }

  get isWorking(): boolean {
    return this.#openCount > 0;
  }
}
