/** What callers can hold. Everything is where the libraries and the command look for it too. */
import type { ContenderInfo, HoldersState } from '@corral/api';
import type { CallOptions, Client } from '@corral/client';
import { Election, type Grant, Mutex, Semaphore } from '@corral/recipes';

/** Locks, semaphores or elections. */
export interface HoldingKind {
  readonly noun: string;
  readonly root: string;
  /** The lists of contenders, below the znode of the thing. */
  readonly lists: readonly string[];
  /** Who of the contenders holds. */
  readonly divide: (...lists: readonly ContenderInfo[][]) => Pick<HoldersState, 'holders' | 'waiting'>;
}

const firstHolds: HoldingKind['divide'] = ([holder, ...waiting] = []) => ({
  holders: holder === undefined ? [] : [holder],
  waiting,
});

export const LOCKS: HoldingKind = { noun: 'lock', root: '/locks', lists: [''], divide: firstHolds };
export const ELECTIONS: HoldingKind = { noun: 'election', root: '/elections', lists: [''], divide: firstHolds };
export const SEMAPHORES: HoldingKind = {
  noun: 'semaphore',
  root: '/semaphores',
  lists: ['/leases', '/locks'],
  divide: (permits = [], waiting = []) => {
    // The first that waits asks for a permit already.
    const [first] = waiting;
    const last = permits.at(-1);
    const isWaiting = first !== undefined && last?.id === first.id && last.token > first.token;
    return { holders: isWaiting ? permits.slice(0, -1) : permits, waiting };
  },
};

/** Something that is held by one process or a few, while others wait in line. */
export class Holdable {
  constructor(
    readonly kind: HoldingKind,
    readonly name: string,
  ) {}

  /** For people: `lock nightly-report`. */
  get title(): string {
    return `${this.kind.noun} ${this.name}`;
  }

  /** The znode below which its contenders are. */
  get path(): string {
    return `${this.kind.root}/${this.name}`;
  }
}

const KINDS = [LOCKS, SEMAPHORES, ELECTIONS];

/** What they are called: `lock`, … */
export const KIND_NOUNS = KINDS.map(({ noun }) => noun);

/** By a noun of `KIND_NOUNS`. */
export const holdableCalled = (noun: string, name: string): Holdable =>
  new Holdable(
    KINDS.find((kind) => kind.noun === noun)!,
    name,
  );

/** What has its contenders at a path. */
export function holdableAt(path: string): Holdable {
  const kind = KINDS.find(({ root }) => path.startsWith(`${root}/`))!;
  return new Holdable(kind, path.slice(kind.root.length + 1));
}

/** One caller that would hold something, and the recipe for it. */
export interface Contest {
  /** Waits in line. @throws CallTimeoutError, the signal's reason, ForeignZnodeError */
  acquire(call: CallOptions): Promise<Grant>;
  /** `undefined` if another process is in the way. */
  tryAcquire(call: CallOptions): Promise<Grant | undefined>;
}

/** Others see the contender by its `id`. `permits` is for a semaphore. */
export function contestFor(
  client: Client,
  { kind, path }: Holdable,
  { id, permits = 1 }: { readonly id: string; readonly permits?: number | undefined },
): Contest {
  if (kind === LOCKS) return new Mutex(client, path, { id });
  if (kind === SEMAPHORES) return new Semaphore(client, path, { id, permits });
  const election = new Election(client, path, { id });
  return { acquire: (call) => election.campaign(call), tryAcquire: (call) => election.tryCampaign(call) };
}
