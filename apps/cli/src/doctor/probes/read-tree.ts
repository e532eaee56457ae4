import { Client, type ClientOptions, NoAuthError, NoNodeError } from '@corral/client';
import { type Acl, Perms } from '@corral/model';
import { silentLogger } from '@corral/primitives';

const ANSWER_MS_MAX = 10_000;
const WRITES = Perms.create | Perms.write | Perms.delete | Perms.admin;

/** An ensemble has a few trees, one for each kind of program. */
const TREES_MAX = 100;

/** What a client sees. */
export interface TreeReading {
  /** The znodes that every client may write to, among the root, its children, and Corral's tree below each of those. */
  readonly openPaths: readonly string[];
  /** The list of the member that was asked; `undefined`: it shows none. */
  readonly members: readonly string[] | undefined;
}

/** Opens a session and only reads. `undefined`: the server lets no such client read. */
export async function readTree(options: ClientOptions): Promise<TreeReading | undefined> {
  let client: Client | undefined;
  try {
    client = await Client.connect({ ...options, readOnly: true, logger: silentLogger }, { timeoutMs: ANSWER_MS_MAX });
    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    const openPaths: string[] = [];
    const trees = (await client.children('/', { signal })).sort().slice(0, TREES_MAX);
    // A tree may be the root of another environment. Its clients do not see the ACLs of the top, so what they create is open.
    for (const path of ['/', ...trees.flatMap((name) => [`/${name}`, `/${name}/corral`])]) {
      if (await isOpen(client, path, signal)) openPaths.push(path);
    }
    return { openPaths, members: await membersOf(client, signal) };
  } catch {
    return undefined;
  } finally {
    await client?.close();
  }
}

/** Whether such a client may not list the znode. `false` if no server answers. */
export async function isDenied(options: ClientOptions, path: string): Promise<boolean> {
  let client: Client | undefined;
  try {
    client = await Client.connect({ ...options, readOnly: true, logger: silentLogger }, { timeoutMs: ANSWER_MS_MAX });
    await client.children(path, { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    return false;
  } catch (error) {
    return error instanceof NoAuthError;
  } finally {
    await client?.close();
  }
}

async function isOpen(client: Client, path: string, signal: AbortSignal): Promise<boolean> {
  try {
    const { acl } = await client.getAcl(path, { signal });
    return acl.some(isOpenEntry);
  } catch (error) {
    if (error instanceof NoAuthError || error instanceof NoNodeError) return false;
    throw error;
  }
}

const isOpenEntry = ({ id, perms, scheme }: Acl): boolean =>
  scheme === 'world' && id === 'anyone' && (perms & WRITES) !== 0;

/** Each member writes its own configuration to `/zookeeper/config`. */
async function membersOf(client: Client, signal: AbortSignal): Promise<string[] | undefined> {
  try {
    const lines = String((await client.getConfig({ signal })).data).split('\n');
    const members = lines.filter((line) => line.startsWith('server.'));
    return members.length === 0 ? undefined : members;
  } catch (error) {
    if (error instanceof NoAuthError || error instanceof NoNodeError) return undefined;
    throw error;
  }
}
