import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { NAME_PATTERN } from '@corral/live-config/internal';
import { HostClock } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ConsulPlatform } from '../platform.js';
import { jsonAnswer, NotServedError, textAnswer } from './answer.js';
import { ConsulCall, WatcherGoneError } from './consul-call.js';
import { findRoute, type Route } from './router.js';

/** The injection token of the routes. */
export const CONSUL_ROUTES = Symbol('ConsulRoutes');

/** The default limit of a body is twice the size of the largest instance. */
const BODY_BYTES_MAX = 131_072;

/**
 * Passes each request on the Consul port through `AdmissionControl` to its route. It uses Node's server directly, because Consul's paths,
 * bodies and errors follow none of the conventions of the controllers.
 */
@Injectable()
export class ConsulEdge {
  @Inject(CONSUL_ROUTES) private readonly routes!: readonly Route[];
  @Inject(HostClock) private readonly clock!: HostClock;
  @Inject(ConsulPlatform) private readonly platform!: ConsulPlatform;

  /** Handles a request. The promise never rejects, because errors are sent to the caller. */
  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { config, control, http } = this.platform;
    if (!http.answers.admits(request.socket, response)) return;
    const call = new ConsulCall(request, response, http);
    const startedAtMs = this.clock.nowMs();
    response.on('close', () => this.#ended(call, this.clock.nowMs() - startedAtMs));
    try {
      http.edge.checkBrowser({ method: request.method!, headers: request.headers });
      const { admission, bodyBytesMax = BODY_BYTES_MAX, handle, method } = (call.route = findRoute(this.routes, call));
      if (admission !== 'open') {
        const { authorization, nodeName } = credentialsOf(call);
        const verification = control.admit(call, authorization);
        if (verification !== undefined) await verification;
        call.nodeName = nodeName;
        this.#checkDatacenter(call);
        if (method === 'PUT') call.bytes = await readBody(request, Math.min(bodyBytesMax, config.bodyBytesMax));
        // A closed request must not enter the write window, because nothing would take it out again.
        call.checkConnected();
        const turn = control.awaitTurn(call);
        if (turn !== undefined && !(await turn)) throw new WatcherGoneError();
      }
      const result = handle(call);
      const answer = result instanceof Promise ? await result : result;
      if (answer !== undefined) call.send(answer);
    } catch (error) {
      this.#fail(call, error);
    }
  }

  #checkDatacenter({ query }: ConsulCall): void {
    const [wanted, own] = [query.get('dc') ?? '', this.platform.config.consulDatacenter];
    if (wanted !== '' && wanted !== own) throw invalidField('dc', `must be ${own}; see platform.consul.datacenter`);
    if (query.get('peer')) throw new NotServedError('Corral has no cluster peering; one ensemble can span regions');
  }

  #fail(call: ConsulCall, error: unknown): void {
    if (error instanceof WatcherGoneError || call.response.headersSent) return void call.response.destroy();
    if (error instanceof NotServedError) {
      call.problem = 'not-served';
      return call.send(textAnswer(error.message, 501));
    }
    const { detail, extras, kind, status } = this.platform.problemOf(error);
    if (kind === 'internal-error')
      this.platform.log.error({ path: call.path, err: error }, 'failed to answer a Consul request');
    if (kind === 'unauthenticated' && isListWithoutToken(call)) return call.send(NO_SERVICES, [...NO_SERVICES_HEADERS]);
    call.problem = kind;
    // Consul's clients recognize a refusal by this status and these words.
    if (status === 401 || status === 403) return call.send(textAnswer(`Permission denied: ${detail}`, 403));
    call.send(textAnswer(detail, status), Object.entries(extras.headers ?? {}).flat());
  }

  #ended(call: ConsulCall, durationMs: number): void {
    const { control, log, logLevelOf, metrics } = this.platform;
    const { caller, label, path } = call;
    const [method, status] = [call.request.method!, call.response.statusCode];
    control.finish(call);
    metrics.httpRequest(method, label, status, durationMs);
    const level = logLevelOf(call, status);
    if (!log.isLevelEnabled(level)) return;
    log[level]({ caller: caller.name, method, path, status, durationMs: Math.round(durationMs) }, 'Consul request');
  }
}

const NO_SERVICES = jsonAnswer({});
const NO_SERVICES_HEADERS = ['X-Consul-Index', '1', 'X-Consul-KnownLeader', 'true', 'X-Consul-LastContact', '0'];

/**
 * Spring's health indicator and Ansible's module `consul` list the services without their token, and give up if that fails. They get
 * Consul's answer, an empty list. A client that goes on to watch is told that it needs a token.
 */
function isListWithoutToken(call: ConsulCall): boolean {
  const isPlainList = /^\/v1\/(?:catalog|agent)\/services$/.test(call.path) && !call.query.has('index');
  return isPlainList && credentialsOf(call).authorization === undefined;
}

function readBody(request: IncomingMessage, bytesMax: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= bytesMax) chunks.push(chunk);
      else reject(new ProblemError('too-large', `the body must have at most ${bytesMax} bytes`));
    });
    request.on('end', () => resolve(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks)));
    request.on('error', () => reject(new WatcherGoneError()));
  });
}

interface Credentials {
  /** As the value of an `Authorization` header. */
  readonly authorization: string | undefined;
  readonly nodeName: string | undefined;
}

/** Every client can send a token, and few can send a header, so `TOKEN@NAME` names the caller's host. @throws ProblemError */
function credentialsOf({ query, request: { headers } }: ConsulCall): Credentials {
  const bearer = headers.authorization?.match(/^Bearer +(.*)$/i)?.[1];
  const given = [query.get('token'), headers['x-consul-token'] as string | undefined, bearer].find(Boolean) ?? '';
  const at = given.indexOf('@');
  const token = at < 0 ? given : given.slice(0, at);
  const nodeName = at < 0 ? (headers['x-corral-node'] as string | undefined) : given.slice(at + 1);
  if (nodeName !== undefined && !NAME_PATTERN.test(nodeName))
    throw invalidField('the node name', 'must be 1 to 128 letters, digits, dots, dashes and underscores');
  return { authorization: token === '' ? undefined : `Bearer ${token}`, nodeName };
}
