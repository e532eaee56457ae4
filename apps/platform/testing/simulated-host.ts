import type { TestHost } from '@corral/client/testing';
import type { Host, Listeners } from '@corral/platform/internal';
import { networkProbes, portOf, type Probe } from '@corral/registry/internal';
import { unlessAborted } from '@corral/timing';
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { fetchOver } from './memory-fetch.js';
import { endpointOf, type MemoryNetwork } from './memory-network.js';
import type { Endpoint } from './memory-socket.js';

/** This is read once, because the simulated fleet replaces the entries of `networkProbes` with those of a simulated host. */
const httpProbe = networkProbes.http;

/** Answers a DNS query over UDP. */
export type DnsResponder = (query: Buffer) => Promise<Buffer | undefined>;

/** The machine of a simulated platform. It reaches nothing outside the simulation. */
export function simulatedHost(
  host: TestHost,
  network: MemoryNetwork,
  membersWallClockMs = host.clock.wallClockMs,
): Host {
  const connect = (url: URL): Duplex => network.connect(host, endpointOf(url));
  const fetch = fetchOver(connect);
  const tcp: Probe = async (target) => {
    const socket = network.connect(host, { address: target.instance.address, port: portOf(target) });
    await unlessAborted(once(socket, 'connect'), target.signal).finally(() => socket.destroy());
  };
  const http: Probe = (target) =>
    httpProbe({
      ...target,
      connect: (port) => network.connect(host, { address: target.instance.address, port }),
    });
  return {
    clock: host.clock,
    ensemble: { transport: host.transport, random: host.random },
    probes: { http, tcp },
    askMember: (_host, _port, word) =>
      Promise.resolve(
        word === 'time'
          ? { kind: 'answer', text: `${Math.floor(membersWallClockMs())}\n` }
          : { kind: 'silent', reason: 'simulated members have no four-letter words' },
      ),
    fetch,
    connect,
    collectMetrics: () => undefined,
    startThread: () => {
      throw new Error('a simulated platform has no threads for large shard groups; use a smaller group or a process');
    },
  };
}

/** The real servers of a platform, with connections from the simulated network. */
export function simulatedListeners(
  host: TestHost,
  network: MemoryNetwork,
  grpc: Endpoint,
  onDns: (responder: DnsResponder) => void,
): Listeners {
  return {
    http: async (application, address, port) => {
      const fastify = application.getHttpAdapter().getInstance();
      let closePort = (): void => undefined;
      // A real server accepts no connection once it closes. This one would, and would answer from modules that have shut down.
      fastify.addHook('onClose', async () => closePort());
      await application.init();
      await fastify.ready();
      closePort = network.listen(host, { address, port }, (socket) =>
        application.getHttpServer().emit('connection', socket),
      );
      return port;
    },
    grpc: {
      // Keepalive is off, because grpc-js runs it in real time.
      channelOptions: {},
      listen: async (server, _url, credentials) => {
        const injector = server.createConnectionInjector(credentials);
        network.listen(host, grpc, (socket) => injector.injectConnection(socket));
        return grpc.port;
      },
    },
    consul: async (server, address, port) => {
      network.listen(host, { address, port }, (socket) => server.emit('connection', socket));
      return port;
    },
    dns: async (server, _address, port) => {
      onDns((query) => server.answer(query, '127.0.0.1', 'udp'));
      return port;
    },
  };
}
