/** Callers share a read while it is under way and for `sharedMs` after it. A failure is not kept. */
export function sharedRead<T>(sharedMs: number, nowMs: () => number, read: () => Promise<T>): () => Promise<T> {
  let last: Promise<T> | undefined;
  let expiresAtMs = 0;
  return () => {
    if (last === undefined || nowMs() >= expiresAtMs) {
      expiresAtMs = Infinity;
      last = read();
      last.then(
        () => (expiresAtMs = nowMs() + sharedMs),
        () => (last = undefined),
      );
    }
    return last;
  };
}
