import type { Requester } from '@corral/serving';
import type { EncodedResource } from '../resources/resource-encoder.js';
import type { Proxy } from './proxy.js';

/** The secrets of one stream. */
export interface ProxySecrets {
  get(name: string): EncodedResource | undefined;
  /** When the proxy's current certificate expires; `undefined` if the stream carries none. */
  readonly expiresAtMs: number | undefined;
  /** Why the proxy gets no certificate. */
  readonly refusal?: string | undefined;
  close(): void;
}

/** Provides the certificates of proxies. */
export abstract class SecretSources {
  /** `undefined` while identity is disabled. */
  abstract readonly trustDomain: string | undefined;

  /** Called before the first answer to a proxy that asks for an identity. Call `changed` whenever a secret changes. @throws ProblemError */
  abstract open(requester: Requester, proxy: Proxy, changed: () => void): Promise<ProxySecrets>;
}

/** The secrets of a proxy without an identity. */
export const NO_SECRETS: ProxySecrets = { get: () => undefined, expiresAtMs: undefined, close: () => undefined };
