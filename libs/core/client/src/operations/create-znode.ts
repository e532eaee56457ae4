import { type Acl, childPath, nodeName, ownershipOf, parentPath } from '@corral/model';
import type { KnownNames, OptionNames, SessionId } from '@corral/primitives';
import { type CallOptions, FENCED_CALL_OPTIONS, type FencedCallOptions } from '../call-options.js';
import type { Context } from '../context.js';
import { ConnectionLossError } from '../errors/connection-errors.js';
import { NoNodeError } from '../errors/server-errors.js';
import {
  bytesOf,
  createFields,
  type CreateMode,
  type CreateOutcome,
  type CreatePlan,
  isSequential,
  sendCreate,
  type ZnodeData,
} from './create-request.js';
import { ensurePath } from './ensure-path.js';
import { exists, getChildren, getDataIfAny, sync, type Znode } from './operations.js';

export interface CreateOptions extends FencedCallOptions {
  /** The mode of the znode. Default: `persistent`. */
  readonly mode?: CreateMode;
  /** In the TTL modes, the znode is deleted this long after its last change, if it has no children. */
  readonly ttlMs?: number;
  /** The ACL of the znode. Default: the one from the ensemble's policy, or the client's `defaultAcl`. */
  readonly acl?: readonly Acl[];
  /** Creates missing parents as containers, which the servers delete after their last child. */
  readonly createParents?: boolean;
  /**
   * If true, the client finds out after a lost connection whether the znode was created, and tries again only if it was not. The name of a
   * sequential znode then begins with `_c_<uuid>-`, as with Curator. Any other znode is recognized by its owner if it is ephemeral, and
   * otherwise by having the same data and having been created after this call.
   */
  readonly protect?: boolean;
}

/** For `checkOptionNames`. */
export const CREATE_OPTIONS: OptionNames<CreateOptions> & KnownNames = {
  ...FENCED_CALL_OPTIONS,
  mode: true,
  ttlMs: true,
  acl: true,
  createParents: true,
  protect: true,
  ephemeral: "mode: 'ephemeral'",
  sequential: "mode: 'persistent-sequential' or 'ephemeral-sequential'",
  sequence: "mode: 'persistent-sequential' or 'ephemeral-sequential'",
  makepath: 'createParents: true',
};

/** After so many lost connections the create fails with `ConnectionLossError`. */
const ATTEMPTS_MAX = 8;

/** Creates a znode, and resolves with its path relative to the chroot. */
export async function createZnode(
  context: Context,
  path: string,
  data: ZnodeData,
  options: CreateOptions,
  withStat: boolean,
): Promise<CreateOutcome> {
  const mode = options.mode ?? 'persistent';
  const { flags, ttlMs } = createFields(mode, options.ttlMs);
  const sequential = isSequential(mode);
  const isMarked = options.protect === true && sequential;
  const named = isMarked ? protectedPath(path, context.driver.settings.random) : path;
  const fullPath = sequential ? context.fullPrefix(named) : context.full(named);
  if (context.acls.isOutdated) await context.acls.update(context, options);
  const acl = context.acls.aclOf(context.outside(fullPath), options.acl);
  const request = { path: fullPath, data: bytesOf(data), acl, flags };
  const plan: CreatePlan = { path: named, mode, request, ttlMs, withStat, call: options };
  const created = await createOnce(context, plan, options);
  if (!withStat || created.stat !== undefined) return created;
  const stat = await context.read(exists, created.path, { signal: options.signal });
  if (stat === undefined) throw new NoNodeError('exists', created.path);
  return { path: created.path, stat };
}

async function createOnce(context: Context, plan: CreatePlan, options: CreateOptions): Promise<CreateOutcome> {
  for (let attempt = 1; ; attempt += 1) {
    const lastZxid = context.driver.session.lastZxid;
    try {
      const made = await sendCreate(context, plan);
      return { path: context.outside(made.path), stat: made.stat };
    } catch (error) {
      if (error instanceof NoNodeError && options.createParents === true && attempt < ATTEMPTS_MAX) {
        await ensurePath(context, parentPath(plan.path), { signal: options.signal, fence: options.fence });
      } else if (error instanceof ConnectionLossError && options.protect === true && attempt < ATTEMPTS_MAX) {
        const found = await findAfterLoss(context, plan, lastZxid);
        if (found !== undefined) return found;
      } else {
        throw error;
      }
    }
  }
}

async function findAfterLoss(context: Context, plan: CreatePlan, lastZxid: number): Promise<CreateOutcome | undefined> {
  const { call, path, request, mode } = plan;
  // The current server may lag behind.
  await context.ask(sync, path, { path: request.path }, call);
  const found = isSequential(mode) ? await findProtected(context, parentPath(path) || '/', nodeName(path), call) : path;
  if (found === undefined) return undefined;
  const node = await context.read(getDataIfAny, found, call);
  if (node === undefined) return undefined;
  if (isSequential(mode)) return { path: found, stat: node.stat };
  const own = isOwnCreation(node, { data: request.data, sessionId: context.driver.session.id, lastZxid });
  return own ? { path, stat: node.stat } : undefined;
}

/** Curator's mark of a protected znode: `_c_<uuid>-`. */
const MARK = '_c_';
const MARK_LENGTH = MARK.length + 36 + 1;

/** Puts a mark before the name, by which a sequential znode is found again when the reply to its create was lost. */
function protectedPath(path: string, random: () => number): string {
  return childPath(parentPath(path) || '/', `${MARK}${uuid(random)}-${nodeName(path)}`);
}

const uuidBytes = Buffer.alloc(16);

/** A version 4 UUID from the given random numbers. */
function uuid(random: () => number): string {
  for (let at = 0; at < 16; at += 4) uuidBytes.writeUInt32BE(Math.floor(random() * 0x1_0000_0000), at);
  uuidBytes[6] = (uuidBytes[6]! & 0x0f) | 0x40;
  uuidBytes[8] = (uuidBytes[8]! & 0x3f) | 0x80;
  const hex = uuidBytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}

/** The path of the child with the mark of `name`; `undefined` if it was not created. */
async function findProtected(
  context: Context,
  parent: string,
  name: string,
  call: CallOptions,
): Promise<string | undefined> {
  const mark = name.slice(0, MARK_LENGTH);
  try {
    const names = await context.read(getChildren, parent, call);
    const found = names.find((candidate) => candidate.startsWith(mark));
    return found === undefined ? undefined : childPath(parent, found);
  } catch (error) {
    if (error instanceof NoNodeError) return undefined;
    throw error;
  }
}

/** A create whose reply was lost. */
interface LostCreation {
  readonly data: Uint8Array | null;
  readonly sessionId: SessionId;
  /** The newest transaction that the client had seen before. */
  readonly lastZxid: number;
}

/** Whether the create has made this znode, as far as can be told. */
export function isOwnCreation({ data, stat }: Znode, lost: LostCreation): boolean {
  if (stat.czxid <= lost.lastZxid) return false;
  if (ownershipOf(stat.ephemeralOwner).kind === 'ephemeral') return stat.ephemeralOwner === lost.sessionId;
  return data.equals(lost.data ?? Buffer.alloc(0));
}
