import type { Driver, Watchdog } from '@corral/agent';
import type { Condition, Position } from '@corral/failover';
import type { HostClock } from '@corral/timing';

/** A database with a role and a position, and the watchdog beside it. Both keep running while their agent is frozen or dead. */
export class FakeDatabase {
  /** The periods in which it was the primary, by the test's clock. */
  readonly terms: { readonly fromMs: number; untilMs?: number; endedBy?: 'agent' | 'watchdog' }[] = [];
  /** Set while the watchdog is armed. */
  deadlineMs: number | undefined;
  /** What `deadlineMs` was as each promotion began. */
  readonly deadlinesAtPromotion: (number | undefined)[] = [];
  canDemote = true;
  /** What its agent finds in it. */
  condition: Condition = {};
  readonly #clock: HostClock;
  #position: Position;
  #timer: unknown;

  constructor(clock: HostClock, offset: bigint) {
    this.#clock = clock;
    this.#position = { timeline: 0, offset };
  }

  get isPrimary(): boolean {
    return this.terms.some(({ untilMs }) => untilMs === undefined);
  }

  readonly driver: Driver = {
    emergencyStop: { program: 'stop-database', args: [] },
    check: async () => undefined,
    promote: async ({ timeline }) => {
      this.deadlinesAtPromotion.push(this.deadlineMs);
      this.#position = { ...this.#position, timeline };
      if (!this.isPrimary) this.terms.push({ fromMs: this.#clock.nowMs() });
    },
    demote: async () => {
      if (!this.canDemote) throw new Error('the database does not answer');
      this.#endTerm('agent');
    },
    detach: async () => this.#position,
    follow: async ({ timeline = 0 }) => void (this.#position = { ...this.#position, timeline }),
    inspect: async () => ({ position: this.#position }),
    setStandbys: async () => undefined,
    maintain: async ({ role }) => ({ ...(role === 'primary' && { acknowledgingCount: 1 }), ...this.condition }),
  };

  readonly watchdog: Watchdog = {
    arm: (remainingMs) => {
      this.watchdog.disarm();
      this.deadlineMs = this.#clock.nowMs() + remainingMs;
      this.#timer = this.#clock.setTimeout(() => this.watchdog.close(), remainingMs);
    },
    disarm: () => {
      this.#clock.clearTimeout(this.#timer);
      this.deadlineMs = undefined;
    },
    close: () => {
      if (this.deadlineMs !== undefined) this.#endTerm('watchdog');
      this.watchdog.disarm();
    },
  };

  #endTerm(endedBy: 'agent' | 'watchdog'): void {
    if (this.isPrimary) Object.assign(this.terms.at(-1)!, { untilMs: this.#clock.nowMs(), endedBy });
  }
}
