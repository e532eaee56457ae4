/**
 * A platform serves a whole fleet on one event loop, so a flood of requests could delay heartbeats until healthy instances expire. Every
 * request, in whichever protocol, therefore passes the same steps before it runs: its caller is authenticated, it is counted against that
 * caller's rate, and it waits for its turn. Renewals never wait, and a request that is rejected here has had no effect, so its caller can
 * safely repeat it.
 *
 * `security/authenticator.ts` identifies the caller, `limits/rate-limits.ts` counts, `limits/request-queue.ts` gives out the turns,
 * `limits/early-returns.ts` slows down callers that ignore `Retry-After`, and `security/audit-trail.ts` records the outcome.
 * Authorization comes later, in `operations/api.service.ts`, because its subject may be named in the body. The platform's README shows
 * where each protocol takes these steps.
 */
import { ProblemError } from '@corral/api';
import type { RateClass } from '@corral/api/internal';
import type { Caller, Requester } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import type { Socket } from 'node:net';
import { EarlyReturns } from '../limits/early-returns.js';
import { RateLimits } from '../limits/rate-limits.js';
import { RequestQueue } from '../limits/request-queue.js';
import { type AuditedRequest, AuditTrail } from '../security/audit-trail.js';
import { Authenticator } from '../security/authenticator.js';

/** What a transport knows of a handler before it reads the request: its rate class, or that it requires no token. */
export type Admission = RateClass | 'open';

/** A request that has arrived over HTTP, gRPC or Consul's API. */
export interface ArrivingCall extends Requester {
  /** The caller is anonymous until `admit` has authenticated it. */
  caller: Caller;
  /** The admission class that the handler declares. A request is denied if its handler declares none. */
  readonly admission: Admission | undefined;
  /** The client certificate of this socket identifies a caller that sends no token. */
  readonly socket: Socket | undefined;
  /** The socket or HTTP/2 session that carries the request, or `undefined` once it has closed. */
  readonly connection: object | undefined;
  readonly isGone: boolean;
  readonly bodyBytes: number;
  /** A rejection may be held back for at most this long, to slow down a caller that ignores `Retry-After`. */
  readonly patienceMs: number;
  /** Admission control asks for this description only while the audit log is on. */
  describe(): Pick<AuditedRequest, 'operation' | 'path' | 'port' | 'problem'>;
}

/**
 * Authenticates, limits, queues and audits the requests of all protocols. A transport calls `admit` before it reads the body, `awaitTurn`
 * when it has the body, and `finish` when the request has ended. Nearly all requests pass at once, so the methods return a promise only
 * when there is something to wait for.
 */
@Injectable()
export class AdmissionControl {
  @Inject(HostClock) private readonly clock!: HostClock;

  constructor(
    private readonly authenticator: Authenticator,
    private readonly limits: RateLimits,
    private readonly queue: RequestQueue,
    private readonly earlyReturns: EarlyReturns,
    private readonly audit: AuditTrail,
  ) {}

  /** Sets the caller, and counts the request against its rate. @throws ProblemError */
  admit(call: ArrivingCall, authorization: string | undefined): Promise<void> | undefined {
    if (call.admission === 'open') return undefined;
    const verification = this.authenticator.verify(authorization);
    if (verification !== undefined) return verification.then(() => this.#identify(call, authorization));
    this.#identify(call, authorization);
    return undefined;
  }

  /** Counts a request, or a further message of its stream, against the caller's rate. @throws ProblemError */
  limit(call: ArrivingCall): void {
    if (call.admission === undefined)
      throw new ProblemError('forbidden', 'the operation declares no role, so it is denied');
    if (call.admission !== 'open') this.limits.take(call.admission, call);
  }

  /** Resolves when a queued request may run, or with `false` if its caller is gone by then. It rejects if the platform is overloaded. */
  awaitTurn(call: ArrivingCall): Promise<boolean> | undefined {
    const { admission } = call;
    if (admission === undefined || admission === 'open' || this.queue.tryStart(admission, call)) return undefined;
    const [arrivedAtMs, bytes] = [this.clock.nowMs(), call.bodyBytes];
    return new Promise((resolve, reject) => {
      const start = (): boolean => {
        resolve(!call.isGone);
        return !call.isGone;
      };
      const rejectInTime = (problem: ProblemError): void => {
        if (call.isGone || call.patienceMs === 0) return reject(problem);
        const { connection, patienceMs } = call;
        this.earlyReturns.reject({ connection, arrivedAtMs, bytes, patienceMs }, problem, () => reject(problem));
      };
      this.queue.enqueue(admission, { requester: call, bytes, start, reject: rejectInTime });
    });
  }

  /** Frees the request's place among the running writes, and writes its audit event. */
  finish(call: ArrivingCall): void {
    const isRead = call.admission !== 'writes';
    if (!isRead) this.queue.finished(call);
    if (this.audit.isEnabled) this.audit.record({ ...call.describe(), requester: call, isRead });
  }

  #identify(call: ArrivingCall, authorization: string | undefined): void {
    const socket = authorization === undefined && !this.authenticator.isOpen ? call.socket : undefined;
    call.caller = this.authenticator.identify(authorization, call.address, socket);
    this.limit(call);
  }
}

/** The level of a request's log line. `status` is that of HTTP, also for a gRPC call. */
export function logLevelOf({ admission }: ArrivingCall, status: number): 'debug' | 'info' | 'warn' {
  if (status >= 500) return 'warn';
  return admission !== 'writes' || status === 429 ? 'debug' : 'info';
}
