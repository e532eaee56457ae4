import type { Stat } from '@corral/model';
import { firstSessionId, type ServerId } from '@corral/primitives';
import { expect, it } from '@jest/globals';
import { isOwnCreation } from './create-znode.js';

// Above 127 the highest bit of a session id is set, so that it is a negative number.
it.each([1, 200])('recognizes an ephemeral znode by its session on member %i', (id) => {
  const sessionId = firstSessionId(id as ServerId, 1_800_000_000_000);
  const another = firstSessionId(id as ServerId, 1_700_000_000_000);
  const data = Buffer.from('leader');
  const lost = { data, sessionId, lastZxid: 1 };
  const znode = { data, stat: { czxid: 2, ephemeralOwner: sessionId } as Stat };
  expect(isOwnCreation(znode, lost)).toBe(true);
  expect(isOwnCreation(znode, { ...lost, sessionId: another })).toBe(false);
});
