import { describe, expect, it } from '@jest/globals';
import type { Client } from '../client.js';
import { ScriptedServers } from '../scripted-servers.fake.js';

function startStaleRead(staleReads: boolean) {
  const servers = new ScriptedServers(['a:1']);
  const [server, done] = [servers.at('a:1'), new AbortController()];
  server.role = 'down';
  const client = servers.client({ staleReads }).start();
  const results: unknown[] = [];
  const read = (reader: Client): Promise<string> => Promise.resolve(reader.state);
  void client.readStale(read, { signal: done.signal }).then((result) => results.push(result));
  return { servers, server, client, results, done };
}

describe('a stale read', () => {
  it('is answered by a read-only server, while the client stays disconnected', async () => {
    const { client, results, server, servers } = startStaleRead(true);
    await servers.pass(2000);
    server.role = 'read-only';
    await servers.pass(3000);
    expect([results, client.state]).toEqual([['read-only'], 'connecting']);
  });

  it('is not answered by a server with a quorum', async () => {
    const { client, done, results, server, servers } = startStaleRead(true);
    await servers.pass(2000);
    server.role = 'read-write';
    await servers.pass(3000);
    done.abort();
    await servers.settle();
    expect([results, client.state]).toEqual([[undefined], 'connected']);
  });

  it('requires the option', async () => {
    const { results, server, servers } = startStaleRead(false);
    server.role = 'read-only';
    await servers.pass(3000);
    expect(results).toEqual([undefined]);
  });
});
