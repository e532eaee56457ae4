import type { Client, Znode } from '@corral/client';
import { ErrorCode } from '@corral/model';

/** The calls of a client that this package makes. A wrapper that counts or fails calls is one, too. */
export type ConfigClient = Pick<
  Client,
  | 'state'
  | 'lifetime'
  | 'sessionId'
  | 'onState'
  | 'create'
  | 'getOrUndefined'
  | 'exists'
  | 'set'
  | 'delete'
  | 'children'
  | 'sync'
  | 'multi'
  | 'multiRead'
  | 'watchData'
> &
  Partial<Pick<Client, 'readStale'>>;

/** Whether an error is the server's (or the client's) refusal with this code. */
export function hasCode(error: unknown, code: ErrorCode): boolean {
  return error instanceof Error && (error as { code?: unknown }).code === code;
}

/** ACLs may confine a publisher to its application or its namespace. It then goes by what it can read. */
export function unlessDenied(error: unknown): undefined {
  if (hasCode(error, ErrorCode.noAuth)) return undefined;
  throw error;
}

/** Options with a signal only when there is one. */
export function withSignal(signal: AbortSignal | undefined): { signal?: AbortSignal } {
  return signal === undefined ? {} : { signal };
}

/** Whether a request ended with its connection or session: a write may have been done, and a read can be repeated. */
export function isConnectionLost(error: unknown): boolean {
  return hasCode(error, ErrorCode.connectionLoss) || hasCode(error, ErrorCode.sessionExpired);
}

/** Reads a znode. If it is absent at a follower that lags, it is asked for again once that has caught up. */
export async function getSynced(client: ConfigClient, path: string): Promise<Znode | undefined> {
  const znode = await client.getOrUndefined(path);
  if (znode !== undefined) return znode;
  await client.sync(path);
  return client.getOrUndefined(path);
}
