import { ProblemError } from '@corral/api';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { isForeignWrite, isOwnHost } from '@corral/primitives';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { EarlyReturns } from '../../core/limits/early-returns.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import { RateLimits } from '../../core/limits/rate-limiter.js';
import { RequestQueue } from '../../core/limits/request-queue.js';
import type { RateClass } from '../../core/operations/call.js';
import { Authenticator } from '../../core/security/authenticator.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { type Admission, undeclared } from '../serves.decorator.js';
import { isConsoleRoute } from './console/serve-console.js';
import type { HttpReply, HttpRequest } from './exchange.js';
import { HttpCall } from './http-call.js';
import { checkBodyType } from './json-body.js';
import { RequestRecords } from './request-records.js';
import { sendProblem } from './send-problem.js';

/** The documentation and the console have no controllers, and need no token. */
const DOCS_ROUTES = /^\/(docs(\/|$)|openapi\.json$)/;

/** A proxy reuses a connection for other callers, who have ignored nothing. */
const PROXY_HEADERS = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-proto'];
const PROXIED_PATIENCE_MS = 10_000;

/** What every request passes before its handler: an id, authentication, the rate limit, the queue. */
@Injectable()
export class RequestEdge {
  @Inject(PLATFORM_CONFIG) private readonly config!: PlatformConfig;
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(EarlyReturns) private readonly earlyReturns!: EarlyReturns;
  /** Nearly all callers use the same name. */
  #lastOwnHost: string | undefined;

  constructor(
    private readonly authenticator: Authenticator,
    private readonly limits: RateLimits,
    private readonly streams: OpenStreams,
    private readonly queue: RequestQueue,
    private readonly records: RequestRecords,
  ) {}

  /** A hook of Fastify's, for when a request has found its route. */
  readonly handle = (request: HttpRequest, reply: HttpReply, next: () => void): void => {
    const startedAtMs = this.ensemble.clock.nowMs();
    request.call = reply.call = new HttpCall(reply, this.streams, this.ensemble);
    // Fastify builds these options anew for each read.
    const { routeOptions } = request;
    const admission = (request.call.admission = admissionFor(request.method, routeOptions));
    request.call.route = routeOptions.url;
    reply.header('X-Request-Id', request.id);
    reply.raw.on('close', () => {
      if (admission === 'writes') this.queue.finished(request.call);
      this.records.ended(request, reply, admission !== 'writes', this.ensemble.clock.nowMs() - startedAtMs);
    });
    const verification = this.authenticator.verify(request.headers.authorization);
    if (verification === undefined) this.#enter(request, reply, admission, next);
    else {
      const enter = (): void => this.#enter(request, reply, admission, next);
      verification.then(enter, (error: unknown) =>
        admission === 'open' ? enter() : sendProblem(reply, problemOf(error)),
      );
    }
  };

  /** A hook of Fastify's, for when the body has been read: a caller that sends slowly must not occupy the write window. */
  readonly awaitTurn = (request: HttpRequest, reply: HttpReply, next: () => void): void => {
    const { call, raw } = request;
    const { admission } = call;
    if (admission === 'renewals') this.earlyReturns.exempt(raw.socket);
    if (admission === undefined || admission === 'open' || this.queue.tryStart(admission, call)) return next();
    const arrivedAtMs = this.ensemble.clock.nowMs();
    this.queue.enqueue(admission, {
      requester: call,
      bytes: call.bodyBytes,
      start: () => {
        if (raw.socket.destroyed) return false;
        next();
        return true;
      },
      reject: (problem) => {
        const patienceMs = PROXY_HEADERS.some((name) => name in raw.headers) ? PROXIED_PATIENCE_MS : Infinity;
        const rejected = { connection: raw.socket, arrivedAtMs, bytes: call.bodyBytes, patienceMs };
        this.earlyReturns.reject(rejected, problem, () => sendProblem(reply, problem));
      },
    });
  };

  #enter(request: HttpRequest, reply: HttpReply, admission: Admission | undefined, next: () => void): void {
    try {
      this.checkBrowser(request);
      if (admission !== 'open') this.#admit(request, admission);
    } catch (error) {
      sendProblem(reply, problemOf(error));
      return;
    }
    next();
  }

  /** Without this, a web page could use a platform through the browser of a person who can reach it. */
  checkBrowser({ method, headers }: Pick<HttpRequest, 'headers' | 'method'>): void {
    if (headers.host !== this.#lastOwnHost && !isOwnHost(headers.host, this.config.httpHostNames)) {
      const detail = `the platform is not called ${headers.host}; platform.http.hostNames lists the names of its own`;
      throw new ProblemError('unknown-host', detail);
    }
    this.#lastOwnHost = headers.host;
    if (isForeignWrite(method, headers)) {
      throw new ProblemError(
        'forbidden',
        'a browser sent this for a page of another origin, which may not change anything',
      );
    }
  }

  #admit({ call, headers, ip, socket }: HttpRequest, rate: RateClass | undefined): void {
    call.caller = this.authenticator.identify(headers.authorization, ip, socket);
    if (rate === undefined) throw undeclared();
    this.limits.take(rate, call);
    checkBodyType(headers);
  }
}

function admissionFor(method: string, { config, url }: HttpRequest['routeOptions']): Admission | undefined {
  // Without a route the answer is 404 or 405.
  if (url === undefined) return ['GET', 'HEAD', 'OPTIONS'].includes(method) ? 'reads' : 'writes';
  const { admission } = config as { readonly admission?: Admission };
  return admission ?? (DOCS_ROUTES.test(url) || isConsoleRoute(url) ? 'open' : undefined);
}
