const running = new Set<Promise<unknown>>();

/** Notes work that runs in another thread until it settles. */
export function offLoop<T>(work: Promise<T>): Promise<T> {
  const settled = (): void => void running.delete(work);
  running.add(work);
  work.then(settled, settled);
  return work;
}

/** A simulator waits for these before it moves time: they take real time, which must not use up a virtual deadline. */
export const offLoopWork: ReadonlySet<Promise<unknown>> = running;
