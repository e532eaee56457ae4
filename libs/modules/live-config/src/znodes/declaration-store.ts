/** Stores each distinct declaration of an application once, and reads those that its present subscribers name. */
import { ErrorCode, parentPath } from '@corral/model';
import type { Ack } from '../records/ack.js';
import type { ScopePaths } from '../records/paths.js';
import { boundDeclaration, encodeDeclaration, isDeclarationId } from '../values/keys/declaration.js';
import { DeclaredKeys } from '../values/keys/declared-keys.js';
import { jsonIn } from '../values/keys/key-names.js';
import { childrenOf, type ConfigClient, createIfAbsent, ensureZnode, hasCode, withSignal } from './client-port.js';
import { readAcks, readEach } from './read-acks.js';

/** An application keeps at most this many declarations that no subscriber names, each for at most this long after its last use. */
const UNUSED = { countMax: 10, ageMsMax: 30 * 86_400_000 };
/** A declaration that is in use is written again after this time, so that its znode shows its last use. */
const REWRITE_MS = 86_400_000;
/** Subscribers with further declarations count as having none, so that the cost of a plan is bounded. */
const READS_MAX = 200;

const idOf = ({ details }: Ack): unknown => details?.abilities?.declaration;

/** Returns the id by which the subscriber's record names the declaration. */
export async function storeDeclaration(
  client: ConfigClient,
  paths: ScopePaths,
  declaration: unknown,
  signal?: AbortSignal,
): Promise<string> {
  const { id, text } = encodeDeclaration(declaration);
  const path = `${paths.declarations}/${id}`;
  if ((await client.exists(path, withSignal(signal))) !== undefined) return id;
  await ensureZnode(client, paths.declarations, signal);
  await createIfAbsent(client, path, Buffer.from(text), signal);
  await pruneDeclarations(client, paths, 0, signal);
  return id;
}

/** Deletes the declarations that no subscriber names, except for the last ones, whose processes may still return at `nowMs`. */
export async function pruneDeclarations(
  client: ConfigClient,
  paths: ScopePaths,
  nowMs: number,
  signal?: AbortSignal,
): Promise<void> {
  const ids = await childrenOf(client, paths.declarations, signal);
  const stored = await Promise.all(
    ids.map(async (id) => {
      const stat = await client.exists(`${paths.declarations}/${id}`, withSignal(signal));
      return { id, usedAtMs: stat?.mtimeMs ?? 0 };
    }),
  );
  if (stored.length <= UNUSED.countMax && stored.every(({ usedAtMs }) => nowMs - usedAtMs <= REWRITE_MS)) return;
  const records = (await childrenOf(client, paths.acks, signal)).map((name) => `${paths.acks}/${name}`);
  const used = new Set([...(await readAcks(client, records, signal)).values()].map(idOf));
  for (const [index, { id, usedAtMs }] of stored.sort((a, b) => b.usedAtMs - a.usedAtMs).entries()) {
    const path = `${paths.declarations}/${id}`;
    const isSurplus = index >= UNUSED.countMax || nowMs - usedAtMs > UNUSED.ageMsMax;
    try {
      if (!used.has(id) && isSurplus) await client.delete(path, withSignal(signal));
      if (used.has(id) && nowMs - usedAtMs > REWRITE_MS) await rewrite(client, path, signal);
    } catch (error) {
      if (!hasCode(error, ErrorCode.noNode)) throw error;
    }
  }
}

/** `acks` are the records of the present subscribers, by their paths. */
export async function readDeclaredKeys(
  client: ConfigClient,
  acks: ReadonlyMap<string, Ack>,
  signal?: AbortSignal,
): Promise<DeclaredKeys> {
  const pathOf = ([path, ack]: [string, Ack]): string | undefined => {
    const id = idOf(ack);
    return isDeclarationId(id) ? `${parentPath(parentPath(path))}/declarations/${id}` : undefined;
  };
  const wanted = [...new Set([...acks].map(pathOf))];
  const znodes = await readEach(client, wanted.filter((path) => path !== undefined).slice(0, READS_MAX), signal);
  // The newest declaration comes last, so that its types and defaults win during a deployment.
  const found = [...znodes.values()].sort((a, b) => a.stat.ctimeMs - b.stat.ctimeMs);
  const declarations = found.map(({ data }) => boundDeclaration(jsonIn(data.toString())));
  return new DeclaredKeys(declarations, declarations.length < wanted.length);
}

async function rewrite(client: ConfigClient, path: string, signal: AbortSignal | undefined): Promise<void> {
  const znode = await client.getOrUndefined(path, withSignal(signal));
  if (znode !== undefined) await client.set(path, znode.data, withSignal(signal));
}
