/**
 * Preloaded into a server, this makes it listen as if it ran on another machine than the one that `CLONE_OF` names. With `CLONE_OWNS_NAME`,
 * that name also leads to the server itself, as through a line in `/etc/hosts`.
 */
import { Server, Socket } from 'node:net';

const OWN_ADDRESS = '127.0.0.14';
const original = process.env['CLONE_OF'];

/** Node passes its normalized arguments on as an array with a private mark, so an array is changed in place. */
function moved(argument: unknown): unknown {
  if (Array.isArray(argument)) return Object.assign(argument, argument.map(moved));
  if (argument === original) return OWN_ADDRESS;
  const options = argument as { host?: string } | undefined;
  return options?.host === original ? { ...options, host: OWN_ADDRESS } : argument;
}

function move(prototype: object, method: string): void {
  const apply = (target: () => unknown, self: unknown, args: unknown[]): unknown =>
    Reflect.apply(target, self, args.map(moved));
  Reflect.set(prototype, method, new Proxy(Reflect.get(prototype, method) as () => unknown, { apply }));
}

move(Server.prototype, 'listen');
if (process.env['CLONE_OWNS_NAME'] !== undefined) move(Socket.prototype, 'connect');
