/** The Nest application of a platform, before it listens. */
import 'reflect-metadata';
import { ProblemError } from '@corral/api';
import { NestLogger } from '@corral/server-kit';
import type { DynamicModule } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyServerOptions } from 'fastify';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Logger } from 'pino';
import { problemOf } from './core/errors/problem-of.js';
import { libraryLogger } from './core/logging/log.js';
import type { PortTls } from './core/security/port-tls.js';
import type { PlatformConfig } from './core/settings/load-platform-configuration.js';
import { serveConsole } from './transport/http/console/serve-console.js';
import { readJsonBodies } from './transport/http/json-body.js';
import { serveDocs } from './transport/http/openapi/serve-docs.js';
import { sendProblem } from './transport/http/problem.filter.js';
import { RequestEdge } from './transport/http/request-edge.js';
import { RouteTable } from './transport/http/route-table.js';
import { UnreadAnswers } from './transport/http/unread-answers.js';
import { UpgradableRequest } from './transport/http/upgradable-request.js';
import { requestIdOf } from './transport/request-id.js';

/** As long as Node lets a path become: names that are too long are reported where names are checked. */
const PATH_PART_LENGTH_MAX = 16_384;

/** No route has a schema. Fastify's own compilers would load 150 files of Ajv for nothing. */
const NO_SCHEMAS = {
  compilersFactory: { buildValidator: () => () => () => true, buildSerializer: () => () => JSON.stringify },
} as unknown as NonNullable<FastifyServerOptions['schemaController']>;

/** Builds the modules of `root`, which imports `CoreModule`, and begins to connect to the ensemble. @throws TokenFileError, KeyRingError */
export async function createApplication(
  root: DynamicModule,
  config: PlatformConfig,
  log: Logger,
  tls?: PortTls,
): Promise<NestFastifyApplication> {
  const application = await NestFactory.create<NestFastifyApplication>(root, createAdapter(config, tls), {
    logger: new NestLogger(libraryLogger(log, 'nest')),
    bodyParser: false,
    abortOnError: false,
  });
  const server = application.getHttpAdapter().getInstance();
  const answers = application.get(UnreadAnswers);
  // `RepeatedMessages` calls these hooks itself, so a new one belongs there too.
  server.addHook('onRequest', answers.onRequest);
  config.tracing?.traceHttp(server);
  const edge = application.get(RequestEdge);
  server.addHook('onRequest', edge.handle);
  server.addHook('preHandler', edge.awaitTurn);
  server.addHook('onSend', answers.onSend);
  server.server.prependListener('tlsClientError', answerPlainHttp);
  serveDocs(application);
  serveConsole(application, config);
  const routes = application.get(RouteTable);
  // After the documentation and the console, which are no part of the API.
  server.addHook('onRoute', (route) => routes.add(route));
  return application;
}

function createAdapter({ bodyBytesMax }: PlatformConfig, tls: PortTls | undefined): FastifyAdapter {
  const requests = { IncomingMessage: UpgradableRequest };
  const options: FastifyServerOptions = {
    ...(tls ? { https: { ...tls.httpsOptions, ...requests } } : { http: requests }),
    bodyLimit: bodyBytesMax,
    genReqId: ({ headers }) => requestIdOf(headers['x-request-id']),
    routerOptions: { ignoreTrailingSlash: true, maxParamLength: PATH_PART_LENGTH_MAX },
    clientErrorHandler: answerClientError,
    schemaController: NO_SCHEMAS,
    // Requests under way are answered; streams are told that the platform stops.
    return503OnClosing: false,
    // A path that cannot be routed meets no hook.
    frameworkErrors: (error, request, reply) => sendProblem(reply.header('X-Request-Id', request.id), problemOf(error)),
  };
  // There are no middlewares, so nothing that runs them is needed.
  const adapter = new FastifyAdapter({ ...options, skipMiddie: true });
  const server = adapter.getInstance();
  server.decorateRequest('call');
  server.decorateReply('call');
  server.decorateRequest('problem');
  readJsonBodies(server);
  return adapter;
}

/** Answers bytes that are no HTTP request, or none that Node reads, and hangs up. */
export function answerClientError(error: Error & { readonly code?: string }, socket: Socket): void {
  // Browsers and proxies open connections in advance, and would take an answer that waits there for that of their first request.
  const isUnused = socket.bytesRead === 0;
  // In the other cases the client is gone, or this would end up inside an answer under way.
  if (isUnused || error.code === 'ECONNRESET' || !socket.writable || socket.bytesWritten > 0) {
    socket.destroy();
    return;
  }
  const problem = problemBehind(error.code);
  const text = JSON.stringify(problem.toDocument(undefined));
  socket.end(
    `HTTP/1.1 ${problem.status} Bad Request\r\nContent-Type: application/problem+json; charset=utf-8\r\n` +
      `Content-Length: ${Buffer.byteLength(text)}\r\nConnection: close\r\n\r\n${text}`,
  );
}

function problemBehind(code: string | undefined): ProblemError {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return new ProblemError('malformed-request', 'the path and the headers are longer than 16 KiB together');
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new ProblemError('malformed-request', 'the request did not come to its end in time');
    default:
      return new ProblemError('malformed-request', `this is not an HTTP request (${code ?? 'unknown'})`);
  }
}

const TEXT = 'This port of Corral requires TLS; use https:// instead of http://\n';
const ANSWER = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: ${TEXT.length}\r\nConnection: close\r\n\r\n${TEXT}`;

/** Answers a client that speaks plain HTTP to a TLS port, which would otherwise get only an empty reply. */
function answerPlainHttp({ code }: NodeJS.ErrnoException, socket: TLSSocket): void {
  // Node.js closes the connection right after this event, and offers the plain socket only in this field.
  const { _parent: plain } = socket as { readonly _parent?: Socket | null };
  if (code === 'ERR_SSL_HTTP_REQUEST') plain?.on('error', () => undefined).write(ANSWER);
}
