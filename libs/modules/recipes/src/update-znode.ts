import { type Client, type FencedCallOptions, NoNodeError, type Znode, type ZnodeData } from '@corral/client';
import { NO_SESSION } from '@corral/primitives';
import { isOvertaken } from './compare-and-set.js';
import { foreignAncestor, ForeignZnodeError } from './contenders/contender.js';
import { isSessionTrouble, untilAnswered } from './session-trouble.js';

/** Reads what was last acknowledged to any client; `undefined` if there is no znode. Reads again when the session is lost meanwhile. */
export function readLatest(
  client: Client,
  path: string,
  { signal }: Pick<FencedCallOptions, 'signal'> = {},
): Promise<Znode | undefined> {
  return untilAnswered(async () => {
    const [, znode] = await Promise.all([client.sync(path, { signal }), client.getOrUndefined(path, { signal })]);
    return znode;
  });
}

/**
 * Deletes a znode, if there is one. When the reply is lost it deletes again: also what another client has created meanwhile.
 * @throws NotEmptyError, FencedError, the signal's reason
 */
export async function deleteIfAny(client: Client, path: string, call?: FencedCallOptions): Promise<void> {
  try {
    await untilAnswered(() => client.delete(path, call));
  } catch (error) {
    if (!(error instanceof NoNodeError)) throw error;
  }
}

/** Says whether a write whose reply was lost is among the `writeCount` writes that led to this data; `undefined` if that is unknown. */
export type FindWrite = (data: Buffer, writeCount: number) => boolean | undefined;

/** A change of a znode's data. */
export interface ZnodeChange {
  readonly data: ZnodeData;
  /** By default a lost reply is an error, unless the znode was certainly not written. */
  readonly find?: FindWrite;
}

/**
 * Changes a znode by compare-and-set, and creates it if it is missing. `change` is called again when another client was faster. When the connection
 * drops, finds out whether the change was applied, and tries again if not.
 * @throws ConnectionLossError, SessionExpiredError if the outcome is unknown; ForeignZnodeError, ServerError, FencedError, what `change` throws
 */
export async function updateZnode(
  client: Client,
  path: string,
  change: (znode: Znode | undefined) => ZnodeChange,
  options: FencedCallOptions = {},
): Promise<void> {
  for (;;) {
    const before = await readLatest(client, path, options);
    if ((before?.stat.ephemeralOwner ?? NO_SESSION) !== NO_SESSION) {
      throw new ForeignZnodeError(path, 'it is ephemeral, and what is written there goes with its session');
    }
    const { data, find } = change(before);
    try {
      if (before === undefined) await client.create(path, data, { ...options, createParents: true });
      else await client.set(path, data, { ...options, version: before.stat.version });
      return;
    } catch (error) {
      if (isSessionTrouble(error)) {
        const after = await readLatest(client, path, options);
        const writeCount = writesBetween(before, after);
        const isApplied = writeCount === 0 ? false : after && writeCount && find?.(after.data, writeCount);
        if (isApplied === true) return;
        if (isApplied !== false) throw error;
      } else if (!isOvertaken(error)) {
        throw foreignAncestor(error);
      }
    }
  }
}

/** How often the znode was written between two reads; `undefined` if it was deleted meanwhile. */
function writesBetween(before: Znode | undefined, after: Znode | undefined): number | undefined {
  if (before === undefined) return after === undefined ? 0 : after.stat.version + 1;
  return before.stat.czxid === after?.stat.czxid ? after.stat.version - before.stat.version : undefined;
}
