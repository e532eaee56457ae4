import { CallTimeoutError, type CallOptions, type Client } from '@corral/client';
import { Election, type Grant, Mutex, Semaphore } from '@corral/recipes';
import { CONFIRMATIONS_PER_INTERVAL, type ContenderView, readContenders } from '@corral/recipes/internal';
import { namesBelow } from '../../ensemble/names-below.js';
import type { Hold } from '../../grants/run-while-held.js';

/** What distinguishes locks, elections and semaphores. */
export interface HeldKind {
  /** The name of the command: `lock`. */
  readonly name: string;
  /** Also the znode below which names without a slash in front are. */
  readonly plural: 'elections' | 'locks' | 'semaphores';
  /** A name for the examples. */
  readonly example: string;
  /** Where the processes are that hold it, and those that wait, below its znode. The first one holds if both are the same. */
  readonly holders: string;
  readonly waiting: string;
}

/** A platform does not tell the znode. */
export type Contender = Omit<ContenderView, 'path'> & { readonly state: 'holds' | 'waits'; readonly path?: string };

export interface Acquisition {
  readonly signal: AbortSignal;
  readonly timeoutMs: number | undefined;
  /** Of a semaphore. */
  readonly permits: number;
}

/** What the commands for locks, elections and semaphores need. */
export interface HoldingPort {
  names(): Promise<readonly string[]>;
  contenders(name: string): Promise<Contender[]>;
  /** Waits in line. `undefined`: the time is over. */
  acquire(name: string, acquisition: Acquisition): Promise<Hold | undefined>;
}

/** The znode of a name. */
export const pathOf = ({ plural }: HeldKind, name: string): string =>
  name.startsWith('/') ? name : `/${plural}/${name}`;

export function ensembleHolding(client: Client, kind: HeldKind): HoldingPort {
  const grantOf = (path: string, permits: number, call: CallOptions): Promise<Grant> => {
    if (kind.plural === 'locks') return new Mutex(client, path).acquire(call);
    if (kind.plural === 'elections') return new Election(client, path).campaign(call);
    return new Semaphore(client, path, { permits }).acquire(call);
  };
  return {
    names: () => namesBelow(client, `/${kind.plural}`),
    contenders: (name) => contendersOf(client, kind, pathOf(kind, name)),
    acquire: async (name, { permits, ...call }) => {
      try {
        return holdOf(client, await grantOf(pathOf(kind, name), permits, call));
      } catch (error) {
        if (error instanceof CallTimeoutError) return undefined;
        throw error;
      }
    },
  };
}

function holdOf(client: Client, grant: Grant): Hold {
  const { lifetime } = client;
  return {
    fence: grant.fence,
    signal: grant.signal,
    confirm: async (signal) => ({
      heldUntilMs: await lifetime.confirm({ signal }),
      lifetimeMs: client.sessionTimeoutMs,
      // As often as the grant itself, or the command would be stopped in outages that the grant outlasts.
      againInMs: lifetime.confirmIntervalMs / CONFIRMATIONS_PER_INTERVAL,
    }),
    release: () => grant.release(),
  };
}

async function contendersOf(client: Client, { holders, waiting }: HeldKind, path: string): Promise<Contender[]> {
  const read = (list: string): Promise<ContenderView[]> => readContenders(client, `${path}${list}`);
  const [first, ...others] = await read(holders);
  if (first === undefined) return [];
  const holding = holders === waiting ? [first] : [first, ...others];
  const inLine = holders === waiting ? others : await read(waiting);
  return [
    ...holding.map((contender) => ({ state: 'holds' as const, ...contender })),
    ...inLine.map((contender) => ({ state: 'waits' as const, ...contender })),
  ];
}
