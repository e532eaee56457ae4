/** The Nest application of a platform, before it listens. */
import 'reflect-metadata';
import type { DynamicModule } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyServerOptions } from 'fastify';
import type { Logger } from 'pino';
import { problemOf } from './core/errors/problem-of.js';
import { libraryLogger } from './core/logging/log.js';
import { NestLogger } from '@corral/server-kit';
import type { PortTls } from './core/security/port-tls.js';
import type { PlatformConfig } from './core/settings/load-platform-configuration.js';
import { answerClientError } from './transport/http/client-error.js';
import { answerPlainHttp } from './transport/http/plain-http.js';
import { serveConsole } from './transport/http/console/serve-console.js';
import { readJsonBodies } from './transport/http/json-body.js';
import { serveDocs } from './transport/http/openapi/serve-docs.js';
import { RequestEdge } from './transport/http/request-edge.js';
import { RouteTable } from './transport/http/route-table.js';
import { sendProblem } from './transport/http/send-problem.js';
import { UnreadAnswers } from './transport/http/unread-answers.js';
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
  const options: FastifyServerOptions = {
    ...(tls && { https: tls.httpsOptions }),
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
