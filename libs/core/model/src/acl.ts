/** The permission bits of an ACL entry, with ZooKeeper's values (ZooDefs.Perms). */
export const Perms = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/** An entry of an ACL: the permissions of the identity `id` in `scheme`. */
export interface Acl {
  readonly perms: number;
  readonly scheme: string;
  readonly id: string;
}

/** An authenticated identity of a client. */
export interface Identity {
  readonly scheme: string;
  readonly id: string;
}

/** world:anyone:all, the ACL of most znodes. One shared object, compared by reference on the hot path. */
export const OPEN_ACL: readonly Acl[] = Object.freeze([
  Object.freeze({ perms: Perms.all, scheme: 'world', id: 'anyone' }),
]);

/** world:anyone:read, the ACL of the system's own znodes. */
export const READ_ACL: readonly Acl[] = Object.freeze([
  Object.freeze({ perms: Perms.read, scheme: 'world', id: 'anyone' }),
]);

/** ZooKeeper's letters, in the order in which `getAcl` of its command line prints them. */
const LETTERS = [
  ['c', Perms.create],
  ['d', Perms.delete],
  ['r', Perms.read],
  ['w', Perms.write],
  ['a', Perms.admin],
] as const;

/** An entry of an ACL as ZooKeeper's command line writes it: `world:anyone:r`, `digest:ann:<hash>:cdrwa`. */
export function formatAcl({ scheme, id, perms }: Acl): string {
  const letters = LETTERS.filter(([, bit]) => (perms & bit) !== 0).map(([letter]) => letter);
  return `${scheme}:${id}:${letters.join('')}`;
}

/** The entry that such a text stands for; `undefined` if it is none. */
export function parseAcl(text: string): Acl | undefined {
  const [, scheme, id, letters] = /^([^:]+):(.*):([cdrwa]+)$/su.exec(text) ?? [];
  if (scheme === undefined || id === undefined || letters === undefined) return undefined;
  const bits = LETTERS.filter(([letter]) => letters.includes(letter)).map(([, bit]) => bit);
  return { scheme, id, perms: bits.reduce((perms, bit) => perms | bit, 0) };
}

/** The ACL for clients without admin permission: digests without their hashes. */
export function maskDigests(acl: readonly Acl[]): readonly Acl[] {
  return acl.map((entry) => (entry.scheme === 'digest' ? { ...entry, id: entry.id.replace(/:.*/u, ':x') } : entry));
}
