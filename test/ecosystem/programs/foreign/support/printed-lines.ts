/** The output of command lines that print from several threads, in a form that does not depend on their timing. */

/** Takes out what one thread prints in single writes, which can land in the middle of another thread's line. */
export function separate(text: string, writes: RegExp): { readonly taken: string[]; readonly rest: string[] } {
  const taken = Array.from(text.matchAll(writes), ([write]) => write.trim());
  return { taken, rest: text.replace(writes, '').split('\n') };
}

/** zkCli's answers in order, then its events, sorted. It exits without waiting for the event of its own close. */
export function zkCliLines(text: string): string[] {
  const { rest, taken } = separate(text, /\n(?:WATCHER::|WatchedEvent .*)\n/g);
  return [...rest, ...taken.filter((line) => line !== 'WATCHER::' && !line.includes('state:Closed')).sort()];
}
