import type { MemorySocket } from '@corral/platform/testing';
import type { Answer, Connection } from '../../world/program.js';

/** Speaks as much HTTP/1.1 as the route `/price` needs, whose body is the answer of the program. */
export function priceConnection(socket: MemorySocket): Connection {
  let isOpen = true;
  let received = '';
  let settle: ((answer: Answer) => void) | undefined;
  const onEnd = (): void => {
    isOpen = false;
    settle?.('cut');
  };
  socket.on('error', onEnd).on('end', onEnd);
  socket.on('data', (chunk: Buffer) => {
    const [head = '', body = ''] = (received += chunk.toString()).split('\r\n\r\n');
    if (body === '') return;
    received = '';
    isOpen &&= !/^connection: close/im.test(head);
    // Fastify turns a call away that arrives just as it closes.
    settle?.(head.startsWith('HTTP/1.1 200') ? (body as Answer) : 'refused');
  });
  return {
    get isOpen() {
      return isOpen;
    },
    call: () =>
      new Promise((resolve) => {
        settle = resolve;
        socket.write('GET /price HTTP/1.1\r\nhost: service\r\n\r\n');
      }),
    close: () => void socket.destroy(),
  };
}
