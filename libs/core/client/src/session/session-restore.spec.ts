import { ErrorCode, OpCode } from '@corral/model';
import type { Zxid } from '@corral/primitives';
import { RecordWriter } from '@corral/wire';
import { expect, it } from '@jest/globals';
import { ScriptedServers } from '../scripted-servers.fake.js';
import { setWatchesRequests } from '../watches/client-watches.js';
import type { ServerConnection } from './server-connection.js';
import { SessionRestore } from './session-restore.js';

it('sends credentials that are added while the connection is restored', async () => {
  const servers = new ScriptedServers(['a']);
  const server = servers.at('a');
  server.isSilent = true;
  const client = servers.client({ auth: 'digest:ann:secret' });
  await servers.settle();
  const added = client.addAuth('digest', 'bob:secret');
  await servers.settle();
  expect(server.requests).toEqual([OpCode.auth, OpCode.auth]);

  server.unanswered.shift()!();
  await servers.settle();
  expect(client.state).toBe('connecting');

  server.unanswered.shift()!();
  await servers.settle();
  await added;
  expect(client.state).toBe('connected');
});

it('sets watches relative to the zxid of the oldest request that no server has accepted', () => {
  const ignore = (): void => undefined;
  const restore = new SessionRestore([], {
    restored: ignore,
    rejected: ignore,
    failed: ignore,
    lacksSetWatches2: ignore,
  });
  const connection = { frames: new RecordWriter(), scheduleFlush: ignore } as unknown as ServerConnection;
  const requestsSince = (zxid: number) =>
    setWatchesRequests({ data: ['/a'], exists: [], children: [], persistent: [], recursive: [] }, zxid as Zxid);
  restore.begin(connection, requestsSince(3));
  restore.watchesAnswered(ErrorCode.ok);
  restore.setWatchesAgain(connection, requestsSince(5));
  restore.setWatchesAgain(connection, requestsSince(7));
  restore.watchesAnswered(ErrorCode.ok);
  restore.watchesAnswered(ErrorCode.throttledOp);
  restore.connectionLost();
  expect(restore.watchesSince(9 as Zxid)).toBe(7);
  restore.begin(connection, requestsSince(7));
  restore.watchesAnswered(ErrorCode.ok);
  expect(restore.watchesSince(9 as Zxid)).toBe(9);
});
