const own = new WeakSet<object>();

/** Notes that Corral itself uses this socket, so that its failures are not taken for those of the application's calls. */
export function markOwnSocket<T extends object | null | undefined>(socket: T): T {
  if (socket) own.add(socket);
  return socket;
}

export const isOwnSocket = (socket: object | null): boolean => socket !== null && own.has(socket);
