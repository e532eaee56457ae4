import type { ModulesContainer } from '@nestjs/core';
import type { Server } from '@nestjs/microservices';

/** Calls the listener with the server of each microservice of the application, past and future. Early versions of NestJS 11 report none. */
export function onTransportServer(modules: ModulesContainer, listener: (server: Server) => void): void {
  if (typeof modules.getRpcTargetRegistry !== 'function') return;
  modules.getRpcTargetRegistry<Partial<Server>>().subscribe((server) => {
    // A custom strategy need not extend `Server`.
    if (typeof server.addHandler === 'function') listener(server as Server);
  });
}
