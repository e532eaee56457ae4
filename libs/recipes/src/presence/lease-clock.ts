/**
 * The one place that decides when a process without a session is lost. Pure: time is an argument, and it is working time, which stands
 * still while the platform could not have heard anyone.
 *
 * A lease has no owner. Each platform times the leases that it has heard of, and a renewal at any platform costs nothing but an entry here.
 * A clock that runs out therefore proves nothing by itself, because the process may have moved. The platform first asks the others in a
 * roll call, and the lease ends only if none of them has heard the process later.
 *
 * | Stage     | Meaning                                                                       |
 * | --------- | ----------------------------------------------------------------------------- |
 * | `running` | Nobody has been asked since the last sign of life                             |
 * | `asked`   | A roll call is under way. The time of the lease stands still until it is over |
 * | `silent`  | No platform had a later sign of life, and none confirms one without a write   |
 * | `lost`    | The time is over, and the lease is being ended                                |
 */

/** A process is not asked about before its longest gap between two renewals has passed so many times. */
const GAPS_BEFORE_ASKING = 1.5;
/** A lease gets its time anew for at most so many platforms that leave, or a crash loop would keep a dead process for ever. */
const RESTARTS_MAX = 2;

interface TimedLease {
  readonly ttlMs: number;
  stage: 'running' | 'asked' | 'silent' | 'lost';
  /** The time to live runs from here. This is the last sign of life, plus the time that was given back since. */
  fromMs: number;
  /** When the process last renewed the lease at this platform. Only such a renewal is a reason for others to stop timing the lease. */
  heardAtMs: number | undefined;
  /** The longest time between two renewals here, which tells a slow process from a silent one. */
  longestGapMs: number | undefined;
  /** How often the time has started again since the last sign of life, because a platform has left. */
  restarts: number;
  /** Whether the unnoticed beginning of an outage was given back since the last sign of life. */
  isRefunded: boolean;
}

/** A lease in a roll call, with the time since the asker has had a sign of life. */
export type Absence = readonly [leaseId: string, silenceMs: number];

/** How many leases one roll call may name. */
export interface RollCallLimits {
  readonly absencesMax: number;
  /** The limit for those whose time is not over yet. */
  readonly earlyAbsencesMax: number;
}

export class LeaseClock {
  readonly #leases = new Map<string, TimedLease>();

  /** The ids of the leases that are timed here. */
  ids(): Iterable<string> {
    return this.#leases.keys();
  }

  /** The process has renewed its lease at this platform. */
  hear(leaseId: string, ttlMs: number, nowMs: number): void {
    const lease = this.#leases.get(leaseId) ?? this.#add(leaseId, ttlMs, nowMs);
    // A gap that is longer than the time to live was spent at another platform.
    const gapMs = nowMs - (lease.heardAtMs ?? -Infinity);
    if (gapMs <= ttlMs) lease.longestGapMs = Math.max(lease.longestGapMs ?? 0, gapMs);
    lease.heardAtMs = nowMs;
    renew(lease, nowMs);
  }

  /** A renewal was stored, here or at another platform. */
  sawRenewal(leaseId: string, nowMs: number): void {
    const lease = this.#leases.get(leaseId);
    if (lease !== undefined) renew(lease, nowMs);
  }

  /** Times a lease that perhaps no other platform does. One that is timed already keeps its time. @returns whether it is new */
  adopt(leaseId: string, ttlMs: number, fromMs: number): boolean {
    if (this.#leases.has(leaseId)) return false;
    this.#add(leaseId, ttlMs, fromMs);
    return true;
  }

  forget(leaseId: string): void {
    this.#leases.delete(leaseId);
  }

  /** Takes the remaining time from a lease. It still ends only after a roll call. */
  cutShort(leaseId: string, nowMs: number): void {
    const lease = this.#leases.get(leaseId);
    if (lease !== undefined) lease.fromMs = Math.min(lease.fromMs, nowMs - lease.ttlMs);
  }

  /** The time that a lease has left, which is negative once it is over. */
  leftMs(leaseId: string, nowMs: number): number {
    const lease = this.#leases.get(leaseId);
    return lease === undefined ? 0 : lease.fromMs + lease.ttlMs - nowMs;
  }

  heardAtMs(leaseId: string): number | undefined {
    return this.#leases.get(leaseId)?.heardAtMs;
  }

  /** Whether this platform has heard the process later than the platform that asks. That one then leaves the lease to this one. */
  vouchesFor([leaseId, silenceMs]: Absence, nowMs: number): boolean {
    const lease = this.#leases.get(leaseId);
    return lease?.heardAtMs !== undefined && nowMs - lease.fromMs < Math.min(silenceMs, lease.ttlMs);
  }

  /**
   * Begins a roll call. A lease is named from half of its time on, so that it need not start again if a platform dies in the second half.
   * @returns the leases to ask about
   */
  ask(nowMs: number, patienceMs: number, limits: RollCallLimits): Absence[] {
    const absences: Absence[] = [];
    let earlyLeft = limits.earlyAbsencesMax;
    for (const [leaseId, lease] of this.#leases) {
      const { fromMs, longestGapMs = Infinity, stage, ttlMs } = lease;
      const silenceMs = nowMs - patienceMs - fromMs;
      if (stage !== 'running' || silenceMs < ttlMs / 2) continue;
      if (silenceMs < ttlMs && (silenceMs < GAPS_BEFORE_ASKING * longestGapMs || (earlyLeft -= 1) < 0)) continue;
      lease.stage = 'asked';
      if (absences.push([leaseId, Math.round(nowMs - fromMs)]) === limits.absencesMax) break;
    }
    return absences;
  }

  /** Another platform has heard the process later, and times its lease. */
  handOver(leaseId: string): void {
    if (this.#leases.get(leaseId)?.stage === 'asked') this.#leases.delete(leaseId);
  }

  /** Every platform has answered. A renewal that was up to `durationMs` later than the asker's may have looked earlier to its platform. */
  settle(absences: readonly Absence[], durationMs: number): void {
    for (const [leaseId] of absences) {
      const lease = this.#leases.get(leaseId);
      if (lease?.stage !== 'asked') continue;
      lease.stage = 'silent';
      lease.fromMs += durationMs;
    }
  }

  /** Replaces a roll call where no other platform can have a later sign of life: this one is alone, or every renewal is stored. */
  settleAlone(nowMs: number, patienceMs: number): Absence[] {
    const absences = this.ask(nowMs, patienceMs, { absencesMax: Infinity, earlyAbsencesMax: 0 });
    this.settle(absences, 0);
    return absences;
  }

  /** The leases whose time has run out since the last call. */
  takeLost(nowMs: number, patienceMs: number): string[] {
    const lost: string[] = [];
    for (const [leaseId, lease] of this.#leases) {
      if (lease.stage !== 'silent' || nowMs - lease.fromMs < lease.ttlMs + patienceMs) continue;
      lease.stage = 'lost';
      lost.push(leaseId);
    }
    return lost;
  }

  isLost(leaseId: string): boolean {
    return this.#leases.get(leaseId)?.stage === 'lost';
  }

  /** The end of a lost lease could not be written. */
  askAgain(leaseId: string): void {
    const lease = this.#leases.get(leaseId);
    if (lease?.stage === 'lost') lease.stage = 'running';
  }

  /** No lease ends before it has been named in another roll call. */
  askAllAgain(): void {
    for (const lease of this.#leases.values()) lease.stage = 'running';
  }

  /** A platform has left, and with it the knowledge of the renewals that it has confirmed until now. */
  platformLeft(nowMs: number): void {
    for (const lease of this.#leases.values()) {
      if (lease.stage === 'silent' || lease.stage === 'lost' || lease.restarts === RESTARTS_MAX) continue;
      lease.stage = 'running';
      lease.fromMs = nowMs;
      lease.restarts += 1;
    }
  }

  /**
   * The connection to the ensemble is back. A silent loss of the network was noticed up to `unnoticedMs` late, and no renewal may have arrived
   * in that time. It is given back only once between two renewals, or frequent elections would keep a dead process for ever.
   */
  reconnected(nowMs: number, unnoticedMs: number): void {
    for (const lease of this.#leases.values()) {
      lease.stage = 'running';
      if (!lease.isRefunded) lease.fromMs = Math.min(nowMs, lease.fromMs + unnoticedMs);
      lease.isRefunded = true;
    }
  }

  #add(leaseId: string, ttlMs: number, fromMs: number): TimedLease {
    const lease: TimedLease = {
      ttlMs,
      stage: 'running',
      fromMs,
      heardAtMs: undefined,
      longestGapMs: undefined,
      restarts: 0,
      isRefunded: false,
    };
    this.#leases.set(leaseId, lease);
    return lease;
  }
}

function renew(lease: TimedLease, nowMs: number): void {
  lease.stage = 'running';
  lease.fromMs = nowMs;
  lease.restarts = 0;
  lease.isRefunded = false;
}
