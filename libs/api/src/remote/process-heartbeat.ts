import { onAbort, unlessAborted } from '@corral/client/internal';
import { isProblem } from '../contract/problem.js';
import {
  type ProcessHeartbeatReport,
  PROCESSES,
  type RoleRenewal,
  ROLES_MAX,
  type SubscriberHeartbeatDto,
} from '../contract/processes/processes.js';
import type { HeartbeatDto } from '../contract/registry/leases.js';
import type { Connection } from './connection.js';
import { routesOf } from './routes.js';

/** A route that was refused is tried again after this time, because the proxy that refused it may have been corrected. */
const UNSUPPORTED_MS = 600_000;
const NOT_RENEWED: RoleRenewal = { isRenewed: false };

/** An instance or a subscriber that a heartbeat renews. Its `describe` is called when the heartbeat is sent. */
export type Role =
  | { readonly kind: 'instances'; describe(): HeartbeatDto }
  | { readonly kind: 'subscribers'; describe(): SubscriberHeartbeatDto };

export interface HeartbeatTiming {
  /** The heartbeat is sent after this time at the latest, and after half of it at the earliest. */
  readonly intervalMs: number;
  /** The timeout of the request at each platform. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

interface WaitingRole extends HeartbeatTiming {
  readonly role: Role;
  readonly sinceMs: number;
  settle(renewal: RoleRenewal | Promise<RoleRenewal>): void;
}

const heartbeats = new WeakMap<Connection, ProcessHeartbeat>();

/**
 * Sends one heartbeat for all instances and subscribers of a process. When one of these roles is due, the heartbeat also includes the
 * others that have waited for half of their interval, and from then on they keep the same rhythm.
 *
 * Locks and shard workers renew by themselves, because a holder must know when exactly its own renewal began and that it was stored.
 */
export class ProcessHeartbeat {
  readonly #connection: Connection;
  readonly #waiting = new Set<WaitingRole>();
  #unsupportedUntilMs = -Infinity;

  static of(connection: Connection): ProcessHeartbeat {
    if (!heartbeats.has(connection)) heartbeats.set(connection, new ProcessHeartbeat(connection));
    return heartbeats.get(connection)!;
  }

  private constructor(connection: Connection) {
    this.#connection = connection;
  }

  /**
   * Waits for the next heartbeat. If that does not renew the role, because no other role was ready or the platform refused it, the caller
   * must send the role's own heartbeat.
   * @throws ProblemError if no platform has answered, or the reason of the signal
   */
  async next(role: Role, beat: HeartbeatTiming): Promise<RoleRenewal> {
    const { clock } = this.#connection;
    let waiting!: WaitingRole;
    const renewal = new Promise<RoleRenewal>((settle) => (waiting = { ...beat, role, sinceMs: clock.nowMs(), settle }));
    this.#waiting.add(waiting);
    const cancel = clock.after(beat.intervalMs, () => this.#send(waiting));
    try {
      return await unlessAborted(renewal, beat.signal);
    } finally {
      cancel();
      this.#waiting.delete(waiting);
    }
  }

  #send(due: WaitingRole): void {
    if (!this.#waiting.delete(due)) return;
    const nowMs = this.#connection.clock.nowMs();
    const isReady = ({ intervalMs, sinceMs }: WaitingRole): boolean => nowMs - sinceMs >= intervalMs / 2;
    const others = nowMs < this.#unsupportedUntilMs ? [] : [...this.#waiting].filter(isReady).slice(0, ROLES_MAX - 1);
    if (others.length === 0) return due.settle(NOT_RENEWED);
    const all = [due, ...others];
    const answer = this.#post(all);
    for (const kind of ['instances', 'subscribers'] as const) {
      all
        .filter(({ role }) => role.kind === kind)
        .forEach((each, index) => {
          this.#waiting.delete(each);
          each.settle(answer.then((report) => report?.[kind][index] ?? NOT_RENEWED));
        });
    }
  }

  /** Resolves with `undefined` if the roles have to send their own heartbeats. */
  async #post(all: readonly WaitingRole[]): Promise<ProcessHeartbeatReport | undefined> {
    const roles = all.map(({ role }) => role);
    const instances = roles.flatMap((role) => (role.kind === 'instances' ? [role.describe()] : []));
    const subscribers = roles.flatMap((role) => (role.kind === 'subscribers' ? [role.describe()] : []));
    const timeoutMs = Math.min(...all.map((each) => each.timeoutMs));
    // A request that no role waits for must not keep the process alive.
    const unwanted = new AbortController();
    const stops = all.map(({ signal }) =>
      onAbort(signal, () => void (all.every((each) => each.signal.aborted) && unwanted.abort())),
    );
    try {
      const { heartbeat } = routesOf(this.#connection, PROCESSES);
      return await heartbeat({ instances, subscribers }, { signal: unwanted.signal, timeoutMs });
    } catch (error) {
      // A proxy in front of the platforms may refuse a route that it does not know.
      if (!isProblem(error, 'not-found', 'forbidden', 'invalid-input')) throw error;
      this.#unsupportedUntilMs = this.#connection.clock.nowMs() + UNSUPPORTED_MS;
      return undefined;
    } finally {
      for (const stop of stops) stop();
    }
  }
}
