import { isLanesService, Listeners } from '@corral/primitives';
import type { CheckReport, ServiceInstance } from '@corral/registry';
import { unlessAborted } from '@corral/timing';
import { validateInput } from '../contract/input/validate-input.js';
import type { CallOptions } from '../contract/operation.js';
import { isProblem, ProblemError, unlessMissing } from '../contract/problem.js';
import { CALLER_HEADER } from '../contract/registry/caller-progress.js';
import { CheckReportDto, type RegisterDto, UpdateInstanceDto } from '../contract/registry/inputs.js';
import { INSTANCES } from '../contract/registry/instances.js';
import { type LeaseOperations, type LeaseRef, LEASES } from '../contract/registry/leases.js';
import { type RegisterOptions, type Registration, REGISTRY } from '../contract/registry/registry.js';
import type { LeaseView } from '../contract/registry/responses.js';
import type { Connection } from './connection.js';
import { checkPlatformHasLanes } from './lane-support.js';
import type { LeaseHolder } from './link/link-parts.js';
import { Link } from './link/link.js';
import { reportTraffic } from './report-traffic.js';
import { type Routes, routesOf } from './routes.js';

/**
 * The timeout of a request, in intervals between heartbeats. It is more than 1, because a platform waits one default interval for the
 * ensemble before it reports the ensemble as unreachable. With 2, the lease would end before the client could move on from a platform that
 * hangs.
 */
const TIMEOUT_INTERVALS = 1.3;
/**
 * The timeout of a registration at one platform. A platform answers within five seconds, if only with a refusal, and a longer wait for one
 * that hangs would keep calls from the new process.
 */
const REGISTER_MS_MAX = 6500;

/**
 * The registration of every process that talks to platforms, whether through the SDK, `corral run` or the `Api`. It renews a lease, and
 * registers again under the same id if the lease has ended during an outage.
 */
export class LeasedRegistration implements Registration {
  readonly #connection: Connection;
  readonly #leases: Routes<LeaseOperations>;
  readonly #service: string;
  /** An error from a listener is rethrown as an uncaught exception, so that the other listeners are still called. */
  readonly #listeners = new Listeners((error) =>
    queueMicrotask(() => {
      throw error;
    }),
  );
  readonly #left = new AbortController();
  /** The fields with which the instance would register again. They include every change that no platform has rejected. */
  #fields: RegisterDto;
  #view!: LeaseView;
  #renewedAtMs = -Infinity;
  /** The registration in progress is shared, because a heartbeat and an update may both find that the lease has ended. */
  #registering: Promise<void> | undefined;
  /** Whether the last registration has not succeeded. Its answer may have been lost, so that the instance may have a lease that this process does not know. */
  #isUnanswered = false;

  constructor(connection: Connection, service: string, fields: RegisterDto) {
    this.#connection = connection;
    this.#leases = routesOf(connection, LEASES);
    this.#service = service;
    this.#fields = fields;
  }

  get instance(): ServiceInstance {
    return this.#view.instance;
  }

  /** Whether a platform has confirmed the lease within its time to live. */
  get isRegistered(): boolean {
    return !this.left.aborted && this.#connection.clock.nowMs() - this.#renewedAtMs < this.#view.lease.ttlMs;
  }

  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  #setView(view: LeaseView, renewedAtMs = this.#connection.clock.nowMs()): void {
    this.#view = view;
    this.#renewedAtMs = renewedAtMs;
    queueMicrotask(() => this.#listeners.emit());
  }

  /** This signal aborts when `leave` is called. */
  get left(): AbortSignal {
    return this.#left.signal;
  }

  async start({ onError, traffic, ...options }: RegisterOptions): Promise<void> {
    await this.#register(options);
    // The listener runs in a microtask, so that an error from it becomes an uncaught exception and does not end the renewals.
    const tell = (error: unknown): void => queueMicrotask(() => void (this.left.aborted || onError?.(error)));
    let recovering: Promise<void> | undefined;
    let reporting: Promise<void> | undefined;
    const holder: LeaseHolder = {
      view: () => this.#view,
      onRenewed: (view, sentAtMs) => {
        this.#setView(view, sentAtMs);
        if (view.lease.wantsTraffic !== true || traffic === undefined) return;
        reporting ??= reportTraffic(this.#connection, this.#lease, traffic, this.left).finally(
          () => (reporting = undefined),
        );
      },
      // The listeners are told only if the lease had seemed to be over.
      onConfirmed: (sentAtMs) =>
        void (this.isRegistered ? (this.#renewedAtMs = sentAtMs) : this.#setView(this.#view, sentAtMs)),
      onError: (error) => {
        if (this.#connection.reachability.isOutage(error)) return tell(error);
        recovering ??= this.#recover()
          .catch(tell)
          .finally(() => (recovering = undefined));
      },
    };
    Link.of(this.#connection).renew(holder, this.left);
  }

  async update(patch: UpdateInstanceDto, options?: CallOptions): Promise<void> {
    const body = { ...validateInput(UpdateInstanceDto, patch) };
    const before = this.#fields;
    // The fields change before the request is sent, because an instance that went down during an outage must not register again as up.
    const wanted = (this.#fields = { ...before, ...body });
    try {
      await this.#withLease(options, async (lease, limit) => {
        // A repeated request sends the newest values of its fields, so that it cannot undo a later update.
        const newest = Object.fromEntries(Object.entries(this.#fields).filter(([field]) => field in body));
        const view = await this.#leases.update({ ...newest, ...lease }, limit);
        if (view.lease.leaseId === this.#view.lease.leaseId) this.#setView(view);
      });
    } catch (error) {
      if (isProblem(error, 'forbidden', 'invalid-input', 'too-large') && this.#fields === wanted) this.#fields = before;
      throw error;
    }
  }

  async report(check: string, report: CheckReport, options?: CallOptions): Promise<void> {
    const fields = { ...validateInput(CheckReportDto, report) };
    const { reportCheck } = routesOf(this.#connection, REGISTRY);
    await this.#withLease(options, (lease, limit) => reportCheck({ ...fields, ...lease, check }, limit));
  }

  async leave(options?: CallOptions): Promise<void> {
    this.#left.abort();
    await unlessAborted(Promise.allSettled([this.#registering]), options?.signal);
    // A conflict means that another process has registered with this id, unless that registration is this process's own.
    const leaveUnanswered = async (error: unknown): Promise<void> => {
      if (!isProblem(error, 'conflict')) throw error;
      // If the read fails, such a registration ends with its time to live.
      const leaseId = await this.#findUnansweredLease(options).catch(() => undefined);
      if (leaseId !== undefined) await this.#leases.leave({ ...this.#lease, leaseId }, this.#limit(options));
    };
    await this.#leases
      .leave(this.#lease, this.#limit(options))
      .catch(leaveUnanswered)
      .catch((error: unknown) => {
        if (!isProblem(error, 'conflict')) unlessMissing(error);
      });
  }

  async #register(options: CallOptions): Promise<void> {
    // With an id, a repeated request replaces its own first attempt.
    const idempotent = this.#fields.id !== undefined;
    const limit = {
      ...options,
      idempotent,
      timeoutMs: options.timeoutMs ?? (idempotent ? REGISTER_MS_MAX : undefined),
    };
    if (isLanesService(this.#service)) await checkPlatformHasLanes(this.#connection, limit);
    this.#isUnanswered = true;
    this.#setView(await this.#leases.register({ ...this.#fields, service: this.#service }, limit));
    this.#isUnanswered = false;
    if (this.#fields.id === undefined) this.#fields = { ...this.#fields, id: this.#view.instance.id };
  }

  /** Sends a heartbeat of its own after the link has refused the lease, and so registers again if the lease has ended. */
  #recover(): Promise<void> {
    return this.#withLease({ signal: this.left }, async (lease, limit) => {
      const before = this.#view;
      const view = await this.#leases.heartbeat(lease, limit);
      // An update that ended meanwhile is newer.
      if (this.#view === before) this.#setView(view);
    });
  }

  /** Sends a request with the current lease. If that lease has ended, it registers again and repeats the request once. */
  async #withLease(
    options: CallOptions | undefined,
    send: (lease: LeaseRef, limit: CallOptions) => Promise<unknown>,
  ): Promise<void> {
    const { leaseId } = this.#view.lease;
    try {
      if (!this.left.aborted) return void (await send(this.#lease, this.#limit(options)));
    } catch (error) {
      // A conflict is no other process's doing if this one has registered again meanwhile.
      const isOwnConflict = async (): Promise<boolean> =>
        this.#view.lease.leaseId !== leaseId || (await this.#findUnansweredLease(options)) !== undefined;
      const hasEnded = isProblem(error, 'not-found') || (isProblem(error, 'conflict') && (await isOwnConflict()));
      if (!hasEnded) throw error;
    }
    if (this.left.aborted) throw new ProblemError('stopping', 'the registration is closed');
    // The registration gets no signal, because `leave` must learn the new lease in order to end it.
    if (this.#view.lease.leaseId === leaseId)
      this.#registering ??= this.#register({}).finally(() => (this.#registering = undefined));
    await unlessAborted(Promise.resolve(this.#registering), options?.signal);
    await send(this.#lease, this.#limit(options));
  }

  /**
   * Finds the lease of this process's own registration, if its answer was lost. No heartbeat would renew that lease. Only an incarnation
   * tells it from the registration of another process, which must stay, because the two would otherwise replace each other.
   */
  async #findUnansweredLease(options: CallOptions | undefined): Promise<string | undefined> {
    const { incarnation } = this.#fields;
    if (!this.#isUnanswered || incarnation === undefined) return undefined;
    const { id, leaseId, service } = this.#lease;
    let isCurrent = true;
    const onStale = (isStale: boolean): void => void (isCurrent = !isStale);
    const reading = { ...this.#limit(options), onStale, headers: { [CALLER_HEADER]: 'kind=observer' } };
    const listed = await routesOf(this.#connection, INSTANCES).get({ service, id }, reading);
    // A platform that is cut off or lags may still list a lease that has ended.
    const isOwn = isCurrent && listed.incarnation === incarnation && listed.lease?.leaseId !== leaseId;
    return isOwn ? listed.lease?.leaseId : undefined;
  }

  get #lease(): LeaseRef {
    return { service: this.#service, id: this.instance.id, leaseId: this.#view.lease.leaseId };
  }

  #limit({ signal, timeoutMs }: CallOptions = {}): CallOptions {
    return { signal, timeoutMs: timeoutMs ?? Math.round(this.#view.lease.heartbeatEveryMs * TIMEOUT_INTERVALS) };
  }
}
