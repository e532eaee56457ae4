import type { CallOptions, Client, Fence } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { childPath, nodeName, parentPath } from '@corral/model';
import { untilAnswered } from '../session-trouble.js';
import { inOrder } from './contender-order.js';
import type { Contender } from './contender.js';

/** A process that holds a grant or waits for it, as others see it. */
export interface ContenderView {
  readonly id: string;
  /** Its znode. */
  readonly path: string;
  /** Its fencing token, once it holds. */
  readonly token: number;
}

/** All contenders below a path, in the order of their turns; none if there is no such znode. */
export async function readContenders(client: Client, path: string, call?: CallOptions): Promise<ContenderView[]> {
  const names = await contenderNames(client, path, call);
  const contenders = await Promise.all(names.map((name) => readContender(client, childPath(path, name), call)));
  return contenders.filter((contender) => contender !== undefined);
}

/** The names of the contenders' znodes, in order. */
export async function contenderNames(client: Client, path: string, call?: CallOptions): Promise<string[]> {
  return inOrder(await untilAnswered(() => client.children(path, call)).catch(noneIfMissing));
}

/** One contender; `undefined` if it has left. */
export async function readContender(
  client: Client,
  path: string,
  call?: CallOptions,
): Promise<ContenderView | undefined> {
  const znode = await untilAnswered(() => client.getOrUndefined(path, call));
  return znode && { id: znode.data.toString(), path, token: tokenOf({ path, stat: znode.stat }) };
}

/** The kind and the sequence number at the end of a contender's path. */
const PLACE = /[^-/]+--?\d{10}$/;
const TOKEN = /-fence-(\d+)-/;

/**
 * The path of a contender that outlives its session. Its znode is created anew, in the same place in line. So its `czxid` is no fencing token
 * any more: contenders behind it may have lower ones. The name has the token instead.
 */
export function leasedPath({ path, token }: Fence): string {
  return path.replace(PLACE, (place) => `fence-${token}-${place}`);
}

/** Whether a path is that of a contender that holds its grant by a lease. */
export function isLeasedPath(path: string): boolean {
  return /-fence-\d+-[^-/]+--?\d{10}$/.test(path);
}

/** The fencing token of a contender. */
export function tokenOf({ path, stat }: Contender): number {
  const token = TOKEN.exec(nodeName(path))?.[1];
  return token === undefined ? stat.czxid : Number(token);
}

/** The path that keeps a revoked holder's place in line, until the holder must have noticed its loss. */
export function revokedPath(path: string): string {
  return childPath(parentPath(path), `revoked-${nodeName(path)}`);
}

export function isRevokedPath(path: string): boolean {
  return nodeName(path).startsWith('revoked-') && isLeasedPath(path);
}
