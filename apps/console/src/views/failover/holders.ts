/** A kind of resource that a process can hold: a lock, a semaphore, or the leadership of an election. */
export interface HoldingKind {
  /** The segment that names this kind in the paths of the API. */
  readonly name: 'elections' | 'locks' | 'semaphores';
  readonly title: string;
  readonly noun: string;
  readonly command: string;
}

export const HOLDING_KINDS: readonly HoldingKind[] = [
  { name: 'locks', title: 'Locks', noun: 'lock', command: 'corral lock run nightly-report -- sleep 60' },
  {
    name: 'semaphores',
    title: 'Semaphores',
    noun: 'semaphore',
    command: 'corral semaphore run uploads --permits 3 -- sleep 60',
  },
  { name: 'elections', title: 'Elections', noun: 'election', command: 'corral elect run billing -- sleep 60' },
];
