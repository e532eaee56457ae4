/** For Corral's own packages: it may change in any release. It loads the X.509 library. */
export { privateKeyPem } from './keys.js';
export { algorithmOf, crossCertificate, rootCertificate, signerOf, type Validity } from './x509.js';
