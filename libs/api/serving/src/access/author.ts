import type { Actor } from '@corral/api/internal';
import { ANONYMOUS, type Caller, ownerOf } from './access.js';

/** Who has done something, as history keeps it: with authentication the name of the token, and an author that the caller gives before it. */
export function authorOf(author: string | undefined, caller: Caller): string {
  if (caller === ANONYMOUS) return author ?? caller.name;
  const name = caller.displayName ?? caller.name;
  return author === undefined || author === name ? name : `${author} (${name})`;
}

export function actorOf(caller: Caller): Actor {
  return { name: caller.name, authorOf: (given) => authorOf(given, caller), identity: ownerOf(caller) ?? null };
}
