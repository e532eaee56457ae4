import {
  type Client,
  ClientClosedError,
  ConnectionLossError,
  NoNodeError,
  SessionExpiredError,
  TooManyRequestsError,
  type ZnodeData,
} from '@corral/client';
import { childPath } from '@corral/model';
import { onAbort } from '@corral/timing';
import { pauseWhileOpen } from '../pause.js';
import { foreignAncestor } from './foreign-znode-error.js';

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
