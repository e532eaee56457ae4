import { HostClock } from '@corral/timing';
import { ServerCredentials } from '@grpc/grpc-js';
import type { INestApplication } from '@nestjs/common';
import type { NestMicroservice } from '@nestjs/microservices';
import type { Http2SecureServer } from 'node:http2';
import { AdmissionControl } from '../../core/admission/admission-control.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ConnectionBacklog } from '../../core/limits/connection-backlog.js';
import { OpenConnections } from '../../core/limits/open-connections.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import { TurnSlices } from '../../core/limits/turn-slices.js';
import { UnreadBytes } from '../../core/limits/unread-bytes.js';
import type { PortTls } from '../../core/security/port-tls.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { CallRecords } from './call-records.js';
import { GrpcProblemFilter } from './grpc-problem.filter.js';
import { GRPC_ON_SOCKETS, type GrpcListener, GrpcTransport } from './grpc-transport.js';
import { GrpcGuard } from './grpc.guard.js';
import { PROTO_PACKAGES, serviceOutlines } from './proto-files.js';

/** Adds gRPC to the application and listens; resolves with the port. */
export async function connectGrpc(
  application: INestApplication,
  config: PlatformConfig,
  tls: PortTls | undefined,
  listener: GrpcListener = GRPC_ON_SOCKETS,
): Promise<number> {
  const host = config.grpcAddress.includes(':') ? `[${config.grpcAddress}]` : config.grpcAddress;
  const strategy = new GrpcTransport(
    {
      package: PROTO_PACKAGES,
      packageDefinition: serviceOutlines(),
      url: `${host}:${config.grpcPort}`,
    },
    {
      limits: {
        control: application.get(AdmissionControl),
        streams: application.get(OpenStreams),
        ensemble: application.get(Ensemble),
        slices: new TurnSlices(application.get(HostClock)),
        reportsOutages: config.region !== undefined,
      },
      listener,
      records: application.get(CallRecords),
      channelOptions: {
        'grpc.max_receive_message_length': config.bodyBytesMax,
        // Channelz is off, because nothing reads its statistics, and it would count every message.
        'grpc.enable_channelz': 0,
        ...listener.channelOptions,
        'grpc.max_concurrent_streams': config.streamsMax,
      },
      unread: application.get(UnreadBytes),
      tracing: config.tracing,
      credentials: tls?.grpcCredentials ?? ServerCredentials.createInsecure(),
      onServer: (server) => {
        tls?.guard(server, 'grpc');
        server.on('connection', application.get(ConnectionBacklog).accepted);
        trackSessions(server, application.get(OpenConnections));
      },
    },
  );
  const microservice = application.connectMicroservice({ strategy }, { deferInitialization: true }) as NestMicroservice;
  microservice.useGlobalGuards(application.get(GrpcGuard));
  microservice.useGlobalFilters(application.get(GrpcProblemFilter));
  // These calls do what Nest does without `deferInitialization`. Calling `init` would run the application's lifecycle hooks a second time.
  microservice.registerListeners();
  microservice.setIsInitialized(true);
  microservice.setIsInitHookCalled(true);
  await application.startAllMicroservices();
  return strategy.port ?? config.grpcPort;
}

function trackSessions(server: Http2SecureServer, connections: OpenConnections): void {
  server.on('session', (session) => {
    session.once('close', () => connections.closed(session));
    // Only GOAWAY is sent, and the caller closes the session when its calls have ended. A session that was closed here could not send
    // pings.
    connections.opened(session, () => {
      if (!session.destroyed) session.goaway();
    });
  });
}
