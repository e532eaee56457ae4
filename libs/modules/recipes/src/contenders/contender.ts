import {
  type Client,
  ClientClosedError,
  ConnectionLossError,
  InvalidOptionError,
  MultiError,
  NoChildrenForEphemeralsError,
  NoNodeError,
  SessionExpiredError,
  TooManyRequestsError,
  type ZnodeData,
} from '@corral/client';
import { childPath, parentPath } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { onAbort } from '@corral/timing';
import { hostname } from 'node:os';
import { pauseWhileOpen } from '../pause.js';

/** An ephemeral, sequential znode with which a client asks for something that others want too. */
export type Contender = Awaited<ReturnType<Client['createWithStat']>>;

/** Where a contender's znode goes. */
export interface ContenderPlace {
  /** The parent, a container that is created when it is missing. */
  readonly path: string;
  /** The prefix of the znode's name, which follows the mark of a protected create. */
  readonly prefix: string;
  readonly data?: ZnodeData;
}

/**
 * Creates the znode exactly once, even if connections are lost. If the signal aborts the wait, the znode is deleted as soon as it is known.
 */
export function enter(client: Client, place: ContenderPlace, signal: AbortSignal | undefined): Promise<Contender> {
  const entering = create(client, place);
  if (signal === undefined) return entering;
  return new Promise((resolve, reject) => {
    const stop = onAbort(signal, () => {
      reject(signal.reason as Error);
      entering.then((contender) => leave(client, contender)).catch(() => undefined);
    });
    entering.then(resolve, reject).finally(stop);
  });
}

async function create(client: Client, { data, path, prefix }: ContenderPlace): Promise<Contender> {
  try {
    return await client.createWithStat(childPath(path, prefix), data, {
      mode: 'ephemeral-sequential',
      protect: true,
      createParents: true,
    });
  } catch (error) {
    throw foreignAncestor(error);
  }
}

/** The delay before a request is retried that the client refused because it had too many outstanding. */
const RETRY_DELAY_MS = 100;

/**
 * Deletes the znode, and retries after lost connections. Resolves when the znode is gone, or is sure to go with its session.
 * @throws ServerError if the server rejects the request, for example NoAuthError
 */
export async function leave(client: Client, { path }: Pick<Contender, 'path'>): Promise<void> {
  for (;;) {
    try {
      await client.delete(path);
      return;
    } catch (error) {
      if (isGone(error)) return;
      if (error instanceof TooManyRequestsError) {
        await pauseWhileOpen(client, RETRY_DELAY_MS);
      } else if (!(error instanceof ConnectionLossError)) {
        throw error;
      }
    }
  }
}

const isGone = (error: unknown): boolean =>
  error instanceof NoNodeError || error instanceof SessionExpiredError || error instanceof ClientClosedError;

/** How other processes see a contender. */
export interface ContenderOptions {
  /** What the znode of the contender holds; `<host name>:<process id>` by default. */
  readonly id?: string;
}

/** For `checkOptionNames`. */
export const CONTENDER_OPTIONS: OptionNames<ContenderOptions> = { id: true };

/** The id that was chosen, or the default. @throws InvalidOptionError */
export function contenderId({ id = `${hostname()}:${process.pid}` }: ContenderOptions): string {
  if (typeof id === 'string') return id;
  throw new InvalidOptionError('id', `must be a string, not ${typeof id}`);
}

/** A znode that this recipe has not created is in a place where the recipe keeps its own. Use another path, or delete that znode. */
export class ForeignZnodeError extends Error {
  override readonly name = 'ForeignZnodeError';

  constructor(
    readonly path: string,
    expected: string,
    options?: ErrorOptions,
  ) {
    super(`${path} is in the way: ${expected}`, options);
  }
}

/** The error to report when a znode cannot be created: if an ancestor is ephemeral, another program has made that. */
export function foreignAncestor(error: unknown): Error {
  const cause = error instanceof MultiError ? error.cause : error;
  if (!(cause instanceof NoChildrenForEphemeralsError) || cause.path === undefined) return error as Error;
  return new ForeignZnodeError(parentPath(cause.path), 'it is ephemeral and cannot have children', { cause });
}
