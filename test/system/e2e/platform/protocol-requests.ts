/** Every request of ZooKeeper's protocol that names a znode, and the permission that it needs there. */
import type { RawClient } from '../../chaos/client/raw-client.js';
import { errorName, Flag, Op } from '../../apache/differential/raw/op-codes.js';
import * as requests from '../../apache/differential/raw/requests.js';

/** These operations name no znode. They concern only the caller, or are not requests at all. */
type Nameless =
  'notification' | 'ping' | 'auth' | 'sasl' | 'whoAmI' | 'getEphemerals' | 'createSession' | 'closeSession' | 'error';

interface ProtocolRequest {
  /** The permission that the request needs. `nothing` means that everyone may send it, and an error means that no client may. */
  readonly needs: 'read' | 'write' | 'admin' | 'nothing' | `-${number} ${string}`;
  /** Builds the request. `path` has a child for each request that deletes one. */
  readonly body: (path: string) => Buffer;
}

const { create, createTtl, multi, op, pathOnly, setAcl, setData, setWatches, setWatches2, versioned } = requests;
const { watching, watchTyped } = requests;
const ANY_WATCH = 3;
const restored = (path: string): requests.WatchLists => ({ data: [path], exist: [path], child: [path] });

/** The type makes the compiler demand an entry for each operation. */
const REQUESTS: Readonly<Record<Exclude<keyof typeof Op, Nameless>, ProtocolRequest>> = {
  exists: { needs: 'read', body: (path) => watching(path) },
  getData: { needs: 'read', body: (path) => watching(path) },
  getAcl: { needs: 'read', body: pathOnly },
  getChildren: { needs: 'read', body: (path) => watching(path) },
  getChildren2: { needs: 'read', body: (path) => watching(path) },
  getAllChildrenNumber: { needs: 'read', body: pathOnly },
  multiRead: { needs: 'read', body: (path) => multi([op.getData(path)]) },
  check: { needs: 'read', body: (path) => multi([op.check(path)]) },
  setWatches: { needs: 'read', body: (path) => setWatches(0n, restored(path)) },
  setWatches2: { needs: 'read', body: (path) => setWatches2(0n, restored(path)) },
  addWatch: { needs: 'nothing', body: (path) => watchTyped(path, 0) },
  checkWatches: { needs: 'nothing', body: (path) => watchTyped(path, ANY_WATCH) },
  removeWatches: { needs: 'nothing', body: (path) => watchTyped(path, ANY_WATCH) },
  sync: { needs: 'nothing', body: pathOnly },
  create: { needs: 'write', body: (path) => create(`${path}/1`) },
  create2: { needs: 'write', body: (path) => create(`${path}/2`) },
  createContainer: { needs: 'write', body: (path) => create(`${path}/3`, { flags: Flag.container }) },
  createTtl: { needs: 'write', body: (path) => createTtl(`${path}/4`) },
  setData: { needs: 'write', body: (path) => setData(path, 'x') },
  multi: { needs: 'write', body: (path) => multi([op.setData(path, 'y')]) },
  delete: { needs: 'write', body: (path) => versioned(`${path}/child`) },
  setAcl: { needs: 'admin', body: (path) => setAcl(path, requests.OPEN) },
  deleteContainer: { needs: '-8 BadArguments', body: pathOnly },
  reconfig: { needs: '-123 ReconfigDisabled', body: () => requests.reconfig(null, null, 'server.9=127.0.0.9:1:2') },
};

/** Sends every request about a znode, and returns the actual outcomes and those that these permissions should give. */
export async function outcomesOf(
  client: RawClient,
  path: string,
  permissions: readonly string[],
): Promise<{ readonly actual: object; readonly expected: object }> {
  const actual: Record<string, string> = {};
  const expected: Record<string, string> = {};
  for (const [name, { body, needs }] of Object.entries(REQUESTS)) {
    const isAllowed = needs === 'nothing' || permissions.includes(needs);
    expected[name] = needs.startsWith('-') ? needs : isAllowed ? 'ok' : '-102 NoAuth';
    actual[name] = await outcomeOf(client, name as keyof typeof REQUESTS, body(path));
  }
  return { actual, expected };
}

async function outcomeOf(client: RawClient, name: keyof typeof REQUESTS, body: Buffer): Promise<string> {
  const eventsBefore = client.eventCount;
  const reply = await client.request({ opCode: name === 'check' ? Op.multi : Op[name], body });
  // These requests answer with events, and send none for a znode that the client may not read.
  if (name.startsWith('setWatches')) return client.eventCount > eventsBefore ? 'ok' : '-102 NoAuth';
  const isList = reply.error === 0 && ['multi', 'multiRead', 'check'].includes(name);
  // The first result of a list consists of its type, a flag and its error code.
  return errorName(isList ? reply.body.readInt32BE(5) : reply.error);
}
