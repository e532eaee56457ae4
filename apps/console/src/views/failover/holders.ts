/** One kind of what can be held. */
export interface HoldingKind {
  /** The part of the path of the API. */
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
