export { AUTHORITIES_PATH, type Cipher } from './authority-store.js';
export {
  type AuthorityStatus,
  CertificateAuthority,
  type IssuedCertificate,
  type TrustBundle,
} from './certificate-authority.js';
export { AuthorityUnavailableError, InvalidIdentityInputError, RotationConflictError } from './errors.js';
export { generatePrivateKey } from './keys.js';
export { renewalDelayMs } from './renewal.js';
export { createSigningRequest } from './signing-request.js';
