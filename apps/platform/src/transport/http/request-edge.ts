import { ProblemError } from '@corral/api';
import { isForeignWrite, isOwnHost } from '@corral/primitives';
import { Inject, Injectable } from '@nestjs/common';
import { type Admission, AdmissionControl } from '../../core/admission/admission-control.js';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { EarlyReturns } from '../../core/limits/early-returns.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import { UnreadBytes } from '../../core/limits/unread-bytes.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { isConsoleRoute } from './console/serve-console.js';
import type { HttpReply, HttpRequest } from './exchange.js';
import { HttpCall } from './http-call.js';
import { checkBodyType } from './json-body.js';
import { checkCurrent } from './preferences.js';
import { sendProblem } from './problem.filter.js';
import { RequestRecords } from './request-records.js';

/** The documentation and the console have no controllers, and need no token. */
const DOCS_ROUTES = /^\/(docs(\/|$)|openapi\.json$)/;

/** Gives every HTTP request its id, rejects those of foreign web pages, and passes the others through `AdmissionControl`. */
@Injectable()
export class RequestEdge {
  @Inject(PLATFORM_CONFIG) private readonly config!: PlatformConfig;
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(EarlyReturns) private readonly earlyReturns!: EarlyReturns;
  @Inject(UnreadBytes) private readonly unread!: UnreadBytes;
  /** The last `Host` header that passed the check. It is cached, because nearly all callers use the same name. */
  #lastOwnHost: string | undefined;

  constructor(
    private readonly control: AdmissionControl,
    private readonly streams: OpenStreams,
    private readonly records: RequestRecords,
  ) {}

  /** The Fastify hook that runs once a request has been routed. */
  readonly handle = (request: HttpRequest, reply: HttpReply, next: () => void): void => {
    const startedAtMs = this.ensemble.clock.nowMs();
    request.call = reply.call = new HttpCall(reply, this.streams, this.ensemble, this.unread);
    // Fastify builds these options anew for each read.
    const { routeOptions } = request;
    request.call.admission = admissionFor(request.method, routeOptions);
    request.call.route = routeOptions.url;
    reply.header('X-Request-Id', request.id);
    reply.raw.on('close', () => {
      this.control.finish(request.call);
      this.records.ended(request, reply, this.ensemble.clock.nowMs() - startedAtMs);
    });
    let admitting: Promise<void> | undefined;
    try {
      if (request.call.admission !== 'open') checkCurrent(reply, this.ensemble);
      admitting = this.#admit(request);
    } catch (error) {
      return sendProblem(reply, problemOf(error));
    }
    if (admitting === undefined) next();
    else
      admitting.then(
        () => next(),
        (error: unknown) => sendProblem(reply, problemOf(error)),
      );
  };

  /**
   * The Fastify hook that queues a request. It runs after the body has been read, because a caller that sends slowly must not occupy the
   * write window.
   */
  readonly awaitTurn = ({ call }: HttpRequest, reply: HttpReply, next: () => void): void => {
    // HTTP/1.1 answers in order, so a rejection that is held back would delay the connection's next heartbeat.
    if (call.admission === 'renewals') this.earlyReturns.exempt(call.socket);
    const turn = this.control.awaitTurn(call);
    if (turn === undefined) return next();
    turn.then(
      (isPresent) => (isPresent ? next() : undefined),
      (error: unknown) => sendProblem(reply, problemOf(error)),
    );
  };

  /**
   * Rejects unknown host names and cross-origin writes. Otherwise a web page could use a platform through the browser of a person who can
   * reach it.
   */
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

  #admit(request: HttpRequest): Promise<void> | undefined {
    const { call, headers } = request;
    this.checkBrowser(request);
    if (call.admission === 'open') return undefined;
    const verification = this.control.admit(call, headers.authorization);
    if (verification !== undefined) return verification.then(() => checkBodyType(headers));
    checkBodyType(headers);
    return undefined;
  }
}

function admissionFor(method: string, { config, url }: HttpRequest['routeOptions']): Admission | undefined {
  // Without a route the answer is 404 or 405.
  if (url === undefined) return ['GET', 'HEAD', 'OPTIONS'].includes(method) ? 'reads' : 'writes';
  const { admission } = config as { readonly admission?: Admission };
  return admission ?? (DOCS_ROUTES.test(url) || isConsoleRoute(url) ? 'open' : undefined);
}
