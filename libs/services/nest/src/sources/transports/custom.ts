import type { TransportAdapter } from './transport.js';

/** A custom transport offers only `listen` and `close`. Its handlers wait for the start hooks, and it is closed after all other work. */
export const custom: TransportAdapter = (server) => {
  const closeNow = server.close.bind(server) as () => unknown;
  let isClosed = false;
  // NestJS closes the transport again later.
  const close = (): unknown => {
    const wasClosed = isClosed;
    isClosed = true;
    return wasClosed ? undefined : closeNow();
  };
  return {
    name: 'a custom transport',
    kind: 'closing',
    hold: () => {
      const listen = server.listen.bind(server);
      server.listen = (...args): unknown => {
        isClosed = false;
        return listen(...args);
      };
      server.close = close;
    },
    begin: () => undefined,
    stop: close,
  };
};
