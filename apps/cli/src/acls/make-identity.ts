import { createHash, randomBytes } from 'node:crypto';

/** Clients that may read ACLs see the hash, so a password must be too long to guess. */
const PASSWORD_BYTES = 24;

/** Credentials with a strong password, and the identity that they prove. */
export interface DigestIdentity {
  /** For the program: `digest:name:password`. */
  readonly credentials: string;
  /** For the file with the roles: `digest:name:hash`. */
  readonly entry: string;
}

/** Makes an identity of ZooKeeper's scheme `digest`. */
export function makeIdentity(
  name: string,
  password: string = randomBytes(PASSWORD_BYTES).toString('base64url'),
): DigestIdentity {
  const user = `${name}:${password}`;
  const hash = createHash('sha1').update(user).digest('base64');
  return { credentials: `digest:${user}`, entry: `digest:${name}:${hash}` };
}
