/** Processes, descriptors and files vanish while they are read, and those of another user cannot be read at all. */
export function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
