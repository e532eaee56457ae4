/**
 * The one place that decides when a process without a session is lost. Pure: time is an argument.
 *
 * A lease has no owner. Each platform times the leases that it has heard of, and a renewal at any platform costs nothing but an entry here.
 * A clock that runs out therefore proves nothing by itself, because the process may have moved. The platform first asks the others in a
 * roll call, and the lease ends only if none of them has heard the process later.
 *
 * | Stage     | Meaning                                                                       |
 * | --------- | ----------------------------------------------------------------------------- |
 * | `running` | No platform has been asked since the last sign of life                        |
 * | `asked`   | A roll call is under way. The time of the lease stands still until it is over |
 * | `silent`  | No platform had a later sign of life, and none confirms one without a write   |
 * | `lost`    | The time is over, and the lease is being ended                                |
 */

/** A process is not asked about until it has been silent for this multiple of its longest gap between two renewals. */
const GAPS_BEFORE_ASKING = 1.5;
/**
 * After this many platforms have left without a sign of life from the process, its silence counts from the first of them. Otherwise a
 * platform in a crash loop would keep the lease alive forever.
 */
const RESTARTS_BEFORE_ASKING = 2;

/** One point in time, by two clocks of a platform. */
export interface Moment {
  /** Leases run on this clock, which stands still while the platform cannot receive renewals. */
  readonly workingMs: number;
  /** Platforms compare their signs of life on this clock, because their outages differ. */
  readonly monotonicMs: number;
}

interface TimedLease {
  ttlMs: number;
  stage: 'running' | 'asked' | 'silent' | 'lost';
  /** The working time from which the time to live runs. It is that of the last sign of life, plus the time that was given back since. */
  fromMs: number;
  /**
   * The monotonic time of the last sign of life, or `-Infinity` if there was none. It does not move when the time starts again, so a lease
   * always ends at the platform that has heard its process last and knows most about it.
   */
  signAtMs: number;
  /** The monotonic time at which the time to live has last started, with or without a sign of life. */
  startedAtMs: number;
  /** Whether the next roll call names the lease, however much time it has left. */
  isSuspected: boolean;
  /** When the process last renewed the lease at this platform. Only such a renewal is a reason for others to stop timing the lease. */
  heardAtMs: number | undefined;
  /**
   * The longest time between two renewals at this platform, which tells a slow process from a silent one. It is `undefined` until the
   * process has been heard here.
   */
  longestGapMs: number | undefined;
  /** How often the time has started again since the last sign of life, because a platform has left. */
  restarts: number;
  /** The working time of the first of those restarts. It has no meaning while there has been none. */
  firstRestartMs: number;
  /**
   * The number of the last roll call that found no later sign of life, or 0 if there has been no such roll call since the last sign of
   * life.
   */
  silentInRollCall: number;
  /** How much time outages have given back since the last sign of life. */
  refundedMs: number;
  /** How long the roll calls about the lease have taken since the last sign of life. */
  askedForMs: number;
}

/**
 * A lease in a roll call. `silenceMs` is the monotonic time since the asker has had a sign of life, and `timedMs` that since its time to live
 * has last started. `usedMs` says how much of that is used up.
 */
export type Absence = readonly [leaseId: string, silenceMs: number, usedMs: number, timedMs: number];

/** How many leases one roll call may name. */
export interface RollCallLimits {
  readonly absencesMax: number;
  /** The limit for leases whose time is not over yet. */
  readonly earlyAbsencesMax: number;
}

/** Which roll calls a platform had answered before it left. */
export interface RollCallAttendance {
  /**
   * How many roll calls had been settled when the platform joined. It has answered all later ones. The value is infinite if it answers
   * none.
   */
  readonly joinedAtRollCall: number;
  readonly hasAnsweredOpenRollCall: boolean;
}

export class LeaseClock {
  readonly #leases = new Map<string, TimedLease>();
  #settledCount = 0;
  #sessionLostAtMs = -Infinity;
  /**
   * Before this working time no lease can be due for a roll call, so `ask` need not go through a large fleet at every tick. It may be too
   * early, but never too late: whatever shortens the time of a lease or returns it to `running` must lower it.
   */
  #quietUntilMs = -Infinity;
  /** False only if no lease is in the stage `silent`. */
  #mayHaveSilent = false;

  /** How many roll calls have been settled. */
  get settledCount(): number {
    return this.#settledCount;
  }

  get size(): number {
    return this.#leases.size;
  }

  /** The ids of the leases that are timed here. */
  ids(): Iterable<string> {
    return this.#leases.keys();
  }

  has(leaseId: string): boolean {
    return this.#leases.has(leaseId);
  }

  /** Records that the process has renewed its lease at this platform. */
  hear(leaseId: string, ttlMs: number, now: Moment): void {
    const lease = this.#leases.get(leaseId) ?? this.#add(leaseId, ttlMs, now);
    // A gap that is longer than the time to live was spent at another platform.
    const gapMs = now.workingMs - (lease.heardAtMs ?? -Infinity);
    lease.longestGapMs = Math.max(lease.longestGapMs ?? 0, gapMs <= ttlMs ? gapMs : 0);
    lease.heardAtMs = now.workingMs;
    lease.ttlMs = ttlMs;
    renew(lease, now);
    this.#scheduleScan(lease);
  }

  /** Records that a renewal was stored, here or at another platform. */
  sawRenewal(leaseId: string, now: Moment): void {
    const lease = this.#leases.get(leaseId);
    if (lease === undefined) return;
    renew(lease, now);
    this.#scheduleScan(lease);
  }

  /**
   * Starts to time a lease that perhaps no other platform times. A lease that is timed already keeps its time. @returns whether the lease
   * is new here
   */
  adopt(leaseId: string, ttlMs: number, from: Moment): boolean {
    if (this.#leases.has(leaseId)) return false;
    this.#add(leaseId, ttlMs, from);
    return true;
  }

  forget(leaseId: string): void {
    this.#leases.delete(leaseId);
  }

  /**
   * Takes the remaining time from a lease. It still ends only after a roll call. `causeAtMs` is the monotonic time of the reason, such as a
   * revocation. A platform that returns from an outage cannot save the lease with a sign of life from before that.
   */
  cutShort(leaseId: string, now: Moment, causeAtMs = -Infinity): void {
    const lease = this.#leases.get(leaseId);
    if (lease === undefined) return;
    lease.fromMs = Math.min(lease.fromMs, now.workingMs - lease.ttlMs);
    lease.signAtMs = Math.min(lease.signAtMs, now.monotonicMs - lease.ttlMs);
    lease.startedAtMs = Math.min(lease.startedAtMs, Math.max(causeAtMs, now.monotonicMs - lease.ttlMs));
    this.#scheduleScan(lease);
  }

  /** The time that a lease has left, which is negative once it is over. */
  leftMs(leaseId: string, now: Moment): number {
    const lease = this.#leases.get(leaseId);
    return lease === undefined ? 0 : lease.fromMs + lease.ttlMs - now.workingMs;
  }

  heardAtMs(leaseId: string): number | undefined {
    return this.#leases.get(leaseId)?.heardAtMs;
  }

  /** Whether this platform has heard the process later than the platform that asks. The asker then leaves the lease to this platform. */
  vouchesFor([leaseId, silenceMs, , timedMs]: Absence, now: Moment): boolean {
    const lease = this.#leases.get(leaseId);
    if (lease?.heardAtMs === undefined || now.workingMs - lease.fromMs >= lease.ttlMs) return false;
    // Leases stood still while this platform had no session. If the asker has allowed for this sign of life already, taking the lease over
    // would only prolong it.
    return now.monotonicMs - lease.signAtMs < (lease.signAtMs < this.#sessionLostAtMs ? timedMs : silenceMs);
  }

  /** Asks in the next roll call whether any platform has heard the process in the last `silenceMs`. `isSilent` then has the answer. */
  suspect(leaseId: string, ttlMs: number, silenceMs: number, now: Moment): void {
    const lease = this.#leases.get(leaseId) ?? this.#add(leaseId, ttlMs, now);
    if (lease.stage !== 'running' || now.monotonicMs - lease.signAtMs < silenceMs) return;
    lease.signAtMs = lease.startedAtMs = now.monotonicMs - silenceMs;
    lease.isSuspected = true;
    this.#scheduleScan(lease);
  }

  /** Whether a roll call has found no later sign of life than this platform's. */
  isSilent(leaseId: string): boolean {
    const stage = this.#leases.get(leaseId)?.stage;
    return stage === 'silent' || stage === 'lost';
  }

  /** Whether a platform has left that may have heard the process later than this one. */
  hasRestarted(leaseId: string): boolean {
    return (this.#leases.get(leaseId)?.restarts ?? 0) > 0;
  }

  /**
   * Begins a roll call. A lease is named from half of its time on, so that it need not start again if a platform dies in the second half.
   * @returns the leases to ask about
   */
  ask(now: Moment, patienceMs: number, limits: RollCallLimits): Absence[] {
    if (now.workingMs - patienceMs < this.#quietUntilMs) return [];
    this.#quietUntilMs = Infinity;
    const named: [string, TimedLease][] = [];
    // Another platform probably hears these leases. They join a roll call that happens anyway, so that each does not need one of its own.
    const adopted: [string, TimedLease][] = [];
    let earlyLeft = limits.earlyAbsencesMax;
    for (const [leaseId, lease] of this.#leases) {
      const { fromMs, longestGapMs = Infinity, stage, ttlMs } = lease;
      const silenceMs = now.workingMs - patienceMs - fromMs;
      if (stage !== 'running') continue;
      this.#scheduleScan(lease);
      const isSuspicious =
        now.workingMs >= crashLoopSuspectedAtMs(lease) ||
        silenceMs >= Math.max(ttlMs / 2, GAPS_BEFORE_ASKING * longestGapMs);
      if (silenceMs >= ttlMs || lease.isSuspected || (isSuspicious && (earlyLeft -= 1) >= 0))
        named.push([leaseId, lease]);
      else if (lease.heardAtMs === undefined && silenceMs >= ttlMs / 2 && adopted.length < limits.earlyAbsencesMax)
        adopted.push([leaseId, lease]);
      if (named.length < limits.absencesMax) continue;
      // The leases after this one have not been looked at.
      this.#quietUntilMs = -Infinity;
      break;
    }
    if (named.length > 0)
      named.push(...adopted.slice(0, Math.max(0, Math.min(earlyLeft, limits.absencesMax - named.length))));
    return named.map(([leaseId, lease]) => {
      lease.stage = 'asked';
      lease.isSuspected = false;
      const since = (atMs: number): number => Math.round(Math.min(now.monotonicMs - atMs, Number.MAX_SAFE_INTEGER));
      return [leaseId, since(lease.signAtMs), Math.round(now.workingMs - lease.fromMs), since(lease.startedAtMs)];
    });
  }

  /** Stops timing a lease, because another platform has heard the process later and times it. */
  handOver(leaseId: string): void {
    if (this.#leases.get(leaseId)?.stage === 'asked') this.#leases.delete(leaseId);
  }

  /**
   * Ends a roll call that every platform has answered. The leases get its duration back, because a renewal that was up to `durationMs`
   * later than the asker's may have looked earlier to its platform.
   */
  settle(absences: readonly Absence[], durationMs: number, now: Moment): void {
    this.#settledCount += 1;
    for (const [leaseId] of absences) {
      const lease = this.#leases.get(leaseId);
      if (lease?.stage !== 'asked') continue;
      lease.stage = 'silent';
      lease.askedForMs += Math.ceil(durationMs);
      this.#mayHaveSilent = true;
      if (lease.silentInRollCall === 0) lease.fromMs = Math.min(now.workingMs, lease.fromMs + durationMs);
      lease.silentInRollCall = this.#settledCount;
    }
  }

  /**
   * Settles a roll call without asking. That is safe where no other platform can have a later sign of life, because this one is alone, or
   * every renewal is stored.
   */
  settleAlone(now: Moment, patienceMs: number): Absence[] {
    const absences = this.ask(now, patienceMs, { absencesMax: Infinity, earlyAbsencesMax: 0 });
    this.settle(absences, 0, now);
    return absences;
  }

  /** The leases whose time has run out since the last call. */
  takeLost(now: Moment, patienceMs: number): string[] {
    const lost: string[] = [];
    if (!this.#mayHaveSilent) return lost;
    this.#mayHaveSilent = false;
    for (const [leaseId, lease] of this.#leases) {
      if (lease.stage !== 'silent') continue;
      this.#mayHaveSilent = true;
      if (now.workingMs - lease.fromMs < lease.ttlMs + patienceMs) continue;
      lease.stage = 'lost';
      lost.push(leaseId);
    }
    return lost;
  }

  isLost(leaseId: string): boolean {
    return this.#leases.get(leaseId)?.stage === 'lost';
  }

  /** Returns a lost lease to `running`, because its end could not be written. */
  askAgain(leaseId: string): void {
    const lease = this.#leases.get(leaseId);
    if (lease?.stage !== 'lost') return;
    lease.stage = 'running';
    this.#scheduleScan(lease);
  }

  /** Discards the answers to earlier roll calls. They no longer hold once stored renewals may have been missed. */
  forgetAnswers(): void {
    this.#quietUntilMs = -Infinity;
    for (const lease of this.#leases.values()) {
      lease.stage = 'running';
      lease.silentInRollCall = 0;
    }
  }

  sessionLost(now: Moment): void {
    this.#sessionLostAtMs = now.monotonicMs;
  }

  /**
   * Reopens the settled leases, because a new platform has not been asked about them, and may confirm any renewal from memory. An open roll
   * call waits for the new platform too.
   */
  platformJoined(): void {
    this.#quietUntilMs = -Infinity;
    for (const lease of this.#leases.values()) if (lease.stage !== 'asked') lease.stage = 'running';
  }

  /**
   * Reopens the settled leases, because their renewals may be waiting at a loading platform that no roll call has waited for. A lease that
   * has had `patienceMs` already stays settled, so that a platform which keeps crashing in its load does not prolong it again.
   */
  renewalsWaitElsewhere(patienceMs: number): void {
    this.#quietUntilMs = -Infinity;
    for (const lease of this.#leases.values()) {
      if (lease.stage === 'silent' && lease.askedForMs < patienceMs) lease.stage = 'running';
    }
  }

  /**
   * Restarts the time of leases after a platform has left. It may have confirmed a renewal of any lease until now, unless it has answered a
   * roll call about that lease.
   */
  platformLeft({ hasAnsweredOpenRollCall, joinedAtRollCall }: RollCallAttendance, now: Moment): void {
    this.#quietUntilMs = -Infinity;
    for (const lease of this.#leases.values()) {
      const isAsked = lease.stage === 'asked';
      if (lease.silentInRollCall > joinedAtRollCall || (isAsked && hasAnsweredOpenRollCall)) continue;
      // The answers of the other platforms to an open roll call still hold.
      if (!isAsked) lease.stage = 'running';
      lease.fromMs = now.workingMs;
      lease.startedAtMs = now.monotonicMs;
      if (lease.restarts === 0) lease.firstRestartMs = now.workingMs;
      lease.restarts += 1;
    }
  }

  /**
   * Gives time back to each lease when the ensemble is reachable again after `outageMs`. The outage may have cut off the processes too, the
   * working time ran on until it was noticed, and they need a while to reconnect. Between two renewals a lease gets at most `refundMsMax`
   * back, because frequent outages would otherwise keep a dead process forever.
   */
  reconnected(now: Moment, outageMs: number, refundMsMax: number): void {
    this.#quietUntilMs = -Infinity;
    for (const lease of this.#leases.values()) {
      const refundMs = Math.min(outageMs, refundMsMax - lease.refundedMs);
      lease.fromMs = Math.min(now.workingMs, lease.fromMs + refundMs);
      lease.refundedMs += refundMs;
    }
  }

  #add(leaseId: string, ttlMs: number, from: Moment): TimedLease {
    const lease: TimedLease = {
      ttlMs,
      stage: 'running',
      fromMs: from.workingMs,
      signAtMs: -Infinity,
      startedAtMs: from.monotonicMs,
      isSuspected: false,
      heardAtMs: undefined,
      longestGapMs: undefined,
      restarts: 0,
      firstRestartMs: 0,
      silentInRollCall: 0,
      refundedMs: 0,
      askedForMs: 0,
    };
    this.#leases.set(leaseId, lease);
    this.#scheduleScan(lease);
    return lease;
  }

  /** Makes sure that `ask` looks at the leases again before this one can be due, which is at half of its time at the earliest. */
  #scheduleScan({ fromMs, isSuspected, restarts, ttlMs }: TimedLease): void {
    const dueMs = isSuspected || restarts >= RESTARTS_BEFORE_ASKING ? -Infinity : fromMs + ttlMs / 2;
    if (dueMs < this.#quietUntilMs) this.#quietUntilMs = dueMs;
  }
}

/**
 * Returns the working time from which a lease is asked about although its time keeps starting again. The process first gets half of its
 * time to renew, because platforms that have died together also leave together, and a question would make each next renewal a write.
 */
function crashLoopSuspectedAtMs({ firstRestartMs, restarts, ttlMs }: TimedLease): number {
  return restarts >= RESTARTS_BEFORE_ASKING ? firstRestartMs + ttlMs / 2 : Infinity;
}

function renew(lease: TimedLease, now: Moment): void {
  lease.stage = 'running';
  lease.fromMs = now.workingMs;
  lease.signAtMs = lease.startedAtMs = now.monotonicMs;
  lease.isSuspected = false;
  lease.restarts = 0;
  lease.silentInRollCall = 0;
  lease.refundedMs = 0;
  lease.askedForMs = 0;
}
