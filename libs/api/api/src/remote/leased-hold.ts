import type { Fence } from '@corral/client';
import { linkSignals } from '@corral/timing';
import { once } from 'node:events';
import type { Hold, Holdable } from '../contract/coordination/coordination.js';
import { type HoldingOperations, HOLDINGS, type HoldRef } from '../contract/coordination/holdings.js';
import type { HeldLease } from '../contract/coordination/responses.js';
import { ProblemError } from '../contract/problem.js';
import type { Connection } from './connection.js';
import { GrantExpiry, keepRenewing, type Renewal, RETRY_MS } from './grant-renewal.js';
import { type Routes, routesOf } from './routes.js';

/** The longest time between renewals. It is also the timeout at each platform, so that one that hangs leaves time for the others. */
const HEARTBEAT_MS_MAX = 3000;
/** About so many renewals are sent before a lease runs out, if none of them is answered. */
const ATTEMPTS_PER_LEASE = 10;

type LeaseRoutes = Pick<Routes<HoldingOperations>, 'release' | 'renew'>;

/** A lock, a permit or a leadership that is kept by renewing its lease. */
export class LeasedHold implements Hold {
  readonly fence: Fence;
  readonly signal: AbortSignal;
  readonly #connection: Connection;
  readonly #routes: LeaseRoutes;
  readonly #lease: HoldRef;
  readonly #timeoutMs: number;
  readonly #lifetimeMs: number;
  readonly #grantedMs: number;
  readonly #expiry: GrantExpiry;
  readonly #renewals = new EventTarget();
  #heldUntilMs = 0;
  #confirmedMs: number | undefined;

  constructor(
    connection: Connection,
    { kind, name, routes }: Holdable & { readonly routes?: LeaseRoutes },
    ttlMs: number,
    { fence, heartbeatEveryMs, leaseId, ttlMs: grantedMs }: HeldLease,
  ) {
    this.fence = fence;
    this.#connection = connection;
    this.#routes = routes ?? routesOf(connection, HOLDINGS[kind]);
    this.#lease = { kind, name, leaseId };
    this.#timeoutMs = Math.min(HEARTBEAT_MS_MAX, heartbeatEveryMs);
    this.#lifetimeMs = ttlMs;
    this.#grantedMs = grantedMs;
    this.#expiry = new GrantExpiry(connection.clock, ttlMs, () =>
      this.#expiry.end(new ProblemError('fenced', `lost ${fence.path}: no platform renewed its lease in time`)),
    );
    this.signal = this.#expiry.signal;
  }

  get leaseId(): string {
    return this.#lease.leaseId;
  }

  /**
   * The lease's time counts from before the request for it. After a wait in line little of that is left, so the lease is renewed first.
   * `attempt` may repeat that renewal.
   */
  async start(
    askedAtMs: number,
    signal: AbortSignal | undefined,
    attempt = (renew: () => Promise<void>) => renew(),
  ): Promise<void> {
    try {
      signal?.throwIfAborted();
      if (this.#connection.clock.nowMs() - askedAtMs < this.#timeoutMs) this.#holdUntil(askedAtMs + this.#grantedMs);
      else await attempt(() => this.#renew(signal));
    } catch (error) {
      await this.release().catch(() => undefined);
      throw error;
    }
    this.#connection.handles.add(this.signal, () => this.release());
    this.#keep().catch((error: unknown) => this.#expiry.end(error));
  }

  /** Resolves at once if there was a renewal since the last call, and otherwise with the next one. */
  async confirm(signal: AbortSignal): ReturnType<Hold['confirm']> {
    const linked = linkSignals(signal, this.signal);
    try {
      linked.signal.throwIfAborted();
      if (this.#confirmedMs === this.#heldUntilMs) await once(this.#renewals, 'renewed', { signal: linked.signal });
    } finally {
      linked.release();
    }
    this.#confirmedMs = this.#heldUntilMs;
    return { heldUntilMs: this.#heldUntilMs, lifetimeMs: this.#lifetimeMs, againInMs: 0 };
  }

  async release(): Promise<void> {
    this.#expiry.end(new ProblemError('fenced', `${this.fence.path} was released`));
    await this.#routes.release(this.#lease, { timeoutMs: this.#timeoutMs });
  }

  #keep(): Promise<void> {
    const { clock } = this.#connection;
    const gapMs = Math.max(RETRY_MS, (this.#lifetimeMs - this.#timeoutMs) / ATTEMPTS_PER_LEASE);
    const next = (): Renewal<void> => ({ gapMs, send: () => this.#renew(this.signal) });
    const pauseMs = (): number => Math.max(0, this.#heldUntilMs - this.#lifetimeMs + this.#timeoutMs - clock.nowMs());
    return keepRenewing(this.#connection, this.signal, next, pauseMs);
  }

  /** The lease's time counts from before the request, because the platform may have renewed it at any moment since. */
  async #renew(signal: AbortSignal | undefined): Promise<void> {
    const askedAtMs = this.#connection.clock.nowMs();
    const { ttlMs } = await this.#routes.renew(this.#lease, { timeoutMs: this.#timeoutMs, signal });
    this.signal.throwIfAborted();
    this.#holdUntil(askedAtMs + ttlMs);
  }

  #holdUntil(endMs: number): void {
    // A later attempt may have been answered first.
    if (endMs < this.#heldUntilMs) return;
    this.#heldUntilMs = endMs;
    this.#expiry.extend(this.#heldUntilMs);
    this.#renewals.dispatchEvent(new Event('renewed'));
  }
}
