import { LinkMessageDto } from '@corral/api/internal';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import type { Logger } from 'pino';
import { type WebSocket, WebSocketServer } from 'ws';
import { AdmissionControl } from '../../core/admission/admission-control.js';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';
import { OpenConnections } from '../../core/limits/open-connections.js';
import { OpenStreams, stopping } from '../../core/limits/open-streams.js';
import { UnreadBytes } from '../../core/limits/unread-bytes.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { Authenticator } from '../../core/security/authenticator.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { parseJson } from '../../transport/http/json-body.js';
import { checkCurrent } from '../../transport/http/preferences.js';
import { RequestEdge } from '../../transport/http/request-edge.js';
import { SOCKET_PATH } from '../../transport/http/upgradable-request.js';
import { LinkService } from './link.service.js';
import { SocketCall, type SocketHost } from './socket-call.js';

const ignore = (): void => undefined;

/** Upgrades `GET /v1/link` to a WebSocket, after the checks that a message of the long poll passes. */
@Injectable()
export class LinkSockets implements SocketHost, OnModuleDestroy {
  @Inject(LinkService) readonly links!: LinkService;
  @Inject(Ensemble) readonly ensemble!: Ensemble;
  @Inject(UnreadBytes) readonly unread!: UnreadBytes;
  @Inject(PLATFORM_CONFIG) private readonly config!: PlatformConfig;
  @Inject(AdmissionControl) private readonly control!: AdmissionControl;
  @Inject(Authenticator) private readonly authenticator!: Authenticator;
  @Inject(RequestEdge) private readonly edge!: RequestEdge;
  @Inject(OpenConnections) private readonly connections!: OpenConnections;
  @Inject(OpenStreams) private readonly streams!: OpenStreams;
  @Inject(LOG) private readonly log!: Logger;
  readonly #open = new Set<SocketCall>();
  #messageCount = 0;
  #repeatCount = 0;

  constructor(private readonly metrics: PlatformMetrics) {
    metrics.gauge('link_sockets', 'Processes whose link is a WebSocket.', () => this.#open.size);
    metrics.counter('link_socket_messages_total', 'Whole messages on WebSockets.', () => this.#messageCount);
    metrics.counter('link_socket_repeats_total', 'Frames that only repeated a message.', () => this.#repeatCount);
  }

  listen(server: Server): void {
    const sockets = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      maxPayload: this.config.bodyBytesMax,
    });
    server.on('upgrade', (request: IncomingMessage, raw: Socket, head: Buffer) => {
      raw.on('error', ignore);
      void this.#upgrade(sockets, request, raw, head);
    });
  }

  /** Every frame is authenticated and counted as a request is, so an expired token ends a socket as soon as it ends a poll. */
  admit(call: SocketCall, isRepeat: boolean): void {
    call.caller = this.authenticator.identify(call.authorization, call.address, call.socket);
    this.control.limit(call);
    if (isRepeat) this.#repeatCount += 1;
    else this.#messageCount += 1;
  }

  read(text: string): LinkMessageDto {
    return this.links.readBody(LinkMessageDto, parseJson(text));
  }

  onClosed(call: SocketCall, reason: unknown): void {
    this.#open.delete(call);
    if (reason === undefined) return;
    const { kind } = problemOf(reason);
    const fields = { caller: call.caller.name, address: call.address, problem: kind };
    if (kind === 'internal-error') this.log.error({ ...fields, err: reason }, 'failed to serve a link');
    else this.log.debug(fields, 'closed the socket of a link');
    call.problem = kind;
    if (kind !== 'stopping') this.control.finish(call);
  }

  onModuleDestroy(): void {
    for (const call of this.#open) call.reject(stopping());
  }

  #serve(call: SocketCall, socket: WebSocket): void {
    this.#open.add(call);
    this.connections.onDrain(call.socket, () => call.move());
    call.serve(socket);
  }

  async #upgrade(sockets: WebSocketServer, request: IncomingMessage, raw: Socket, head: Buffer): Promise<void> {
    const { headers } = request;
    const startedAtMs = this.ensemble.clock.nowMs();
    const call = new SocketCall(this, raw, headers.authorization);
    let status = 400;
    try {
      // A browser lets any page open a socket, so the upgrade is checked as a write is.
      this.edge.checkBrowser({ method: 'POST', headers });
      checkCurrent({ request }, this.ensemble);
      const verification = this.control.admit(call, headers.authorization);
      if (verification !== undefined) await verification;
      if (this.streams.isStopping) throw stopping();
      sockets.handleUpgrade(request, raw, head, (socket) => {
        status = 101;
        this.#serve(call, socket);
      });
    } catch (error) {
      const problem = problemOf(error);
      ({ kind: call.problem, status } = problem);
      refuse(raw, status, JSON.stringify(problem.toDocument(undefined)));
    }
    this.control.finish(call);
    this.metrics.httpRequest('GET', SOCKET_PATH, status, this.ensemble.clock.nowMs() - startedAtMs);
  }
}

function refuse(raw: Socket, status: number, body: string): void {
  const headers = `Content-Type: application/problem+json; charset=utf-8\r\nContent-Length: ${Buffer.byteLength(body)}`;
  raw.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\nConnection: close\r\n\r\n${body}`, () =>
    raw.destroy(),
  );
}
