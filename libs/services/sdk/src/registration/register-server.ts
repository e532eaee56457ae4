import { ProblemError } from '@corral/api';
import { endsWithin, HostClock } from '@corral/timing';
import type { Server } from 'node:net';
import type { ConnectionStatus } from '../ports/ports.js';
import { type Registrar, UNREACHABLE_AFTER_MS } from './registrar.js';

/** A server whose `listen` has been called listens within this time. Otherwise the program calls it later, and must not be held up. */
const LISTEN_MS = 100;

/** Registers a server once it listens. A refusal at the start is thrown, while an outage only delays the registration. */
export async function registerServer(
  registrar: Registrar,
  server: Server,
  connection: ConnectionStatus,
): Promise<void> {
  registrar.warnUnlessAnnounced('call listen() on the server that was given to register()');
  const listening = new Promise<void>((resolve) => (server.listening ? resolve() : server.once('listening', resolve)));
  const announced = listening.then(() => {
    registrar.addHttp(server);
    registrar.announce(server);
  });
  if (!(await endsWithin(HostClock.system, LISTEN_MS, announced))) return;
  await endsWithin(HostClock.system, UNREACHABLE_AFTER_MS, registrar.register(server)).catch((error: unknown) => {
    if (connection.refusal === undefined) throw error;
  });
  if (connection.refusal !== undefined) throw new ProblemError('unauthenticated', connection.refusal);
}
