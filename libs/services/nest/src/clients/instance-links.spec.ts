import { describe, expect, it } from '@jest/globals';
import { EventEmitter, once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { loadClientProxy } from '../microservices/client-proxy-base.js';
import { InstanceLinks } from './instance-links.js';
import { FakeLink } from './service-client.fake.js';
import { createTcpLink } from './tcp-link.js';

describe('the connections to the instances of a service', () => {
  it('are replaced when an instance has moved', () => {
    const made: FakeLink[] = [];
    const links = new InstanceLinks((where) => {
      const link = new FakeLink(where);
      made.push(link);
      return link;
    });
    const before = links.borrow({ id: 'a', address: '10.0.0.1', port: 1 });
    const after = links.borrow({ id: 'a', address: '10.0.0.1', port: 2 });
    expect(after.link).not.toBe(before.link);
    before.release();
    before.release();
    expect(made.map(({ isClosed }) => isClosed)).toEqual([true, false]);
  });

  it('have given an event to the kernel when it resolves, also after thousands of requests in one turn', async () => {
    await loadClientProxy();
    const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { address, port } = server.address() as AddressInfo;
    const link = createTcpLink({ id: 'a', address, port }, {}, new EventEmitter());
    await link.open();
    for (let data = 0; data < 2500; data += 1) link.request({ pattern: 'price', data }, () => undefined);
    await link.event({ pattern: 'sold', data: 1 });
    const { writableLength } = (Reflect.get(link, 'socket') as { netSocket: Socket }).netSocket;
    link.close();
    await once(server.close(), 'close');
    expect(writableLength).toBe(0);
  });
});
