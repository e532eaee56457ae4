/** How the agents of a group prove to each other who has sent a failsafe request or promise. */
import { createHmac, createPublicKey, generateKeyPairSync, sign, timingSafeEqual, verify } from 'node:crypto';

export interface FailsafeSigner {
  /** The other agents need this to verify a signature, unless they share a secret. */
  readonly publicKey: string | undefined;
  sign(text: string): string;
  /** `publicKey` is the one that the group's record has for the sender. */
  verify(text: string, signature: string, publicKey: string | undefined): boolean;
}

/**
 * Signs with a key that never leaves this process. Its public half reaches the others through the group's record, so an agent proves who
 * it is with the access to Corral that it already has. Whoever could publish a false key there could also promote any server.
 */
export function signWithOwnKey(): FailsafeSigner {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  return {
    publicKey: publicKey.export({ format: 'jwk' }).x,
    sign: (text) => sign(null, Buffer.from(text), privateKey).toString('hex'),
    verify(text, signature, x) {
      if (x === undefined || !/^[\w-]{43}$/.test(x)) return false;
      const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x } });
      return verify(null, Buffer.from(text), key, Buffer.from(signature, 'hex'));
    },
  };
}

export function signWithSecret(secret: string): FailsafeSigner {
  const signatureOf = (text: string): string => createHmac('sha256', secret).update(text).digest('hex');
  return {
    publicKey: undefined,
    sign: signatureOf,
    verify(text, signature) {
      const [expected, given] = [Buffer.from(signatureOf(text)), Buffer.from(signature)];
      return given.length === expected.length && timingSafeEqual(given, expected);
    },
  };
}
