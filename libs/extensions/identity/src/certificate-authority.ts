import type { Client } from '@corral/client';
import { Listeners, type Logger, silentLogger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import { createPublicKey, type KeyObject } from 'node:crypto';
import { AuthorityStore, type Cipher } from './authority-store.js';
import { AuthorityUnavailableError, InvalidIdentityInputError, RotationConflictError } from './errors.js';
import { CLOCK_SKEW_MS, createRoot, importIssuer } from './issuer.js';
import { generatePrivateKey, privateKeyPem } from './keys.js';
import { type Authority, nextStepMs, rotated, signingAt, trustedAt } from './rotation.js';
import type { Signer } from './x509.js';

/** Timers do not follow a wall clock that is adjusted, so a long wait is checked again at this interval. */
const STEP_CHECK_MS = 60_000;
const QUEUE_LENGTH_MAX = 20_000;

export interface CertificateAuthorityOptions {
  readonly trustDomain: string;
  /** The lifetime of the certificates that the authority issues. */
  readonly lifetimeMs: number;
  readonly cipher: Cipher;
  readonly logger?: Logger;
  readonly nowMs?: () => number;
}

export interface TrustBundle {
  /** The trusted roots, in PEM. */
  readonly bundle: string;
  /** The authority that signs now. Workloads renew when it changes. */
  readonly issuerId: string;
}

export interface IssuedCertificate extends TrustBundle {
  readonly spiffeId: string;
  /** The X.509-SVID and its intermediates, in PEM. */
  readonly certificate: string;
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
}

export interface AuthorityStatus {
  /** The SHA-256 fingerprint of its certificate. */
  readonly id: string;
  readonly subject: string;
  /** False if an operator imported it. */
  readonly isBuiltIn: boolean;
  /**
   * A `pending` authority is trusted, and will sign later. A `retiring` one is trusted until the certificates that it signed have expired.
   */
  readonly state: 'pending' | 'signing' | 'retiring';
  readonly expiresAtMs: number;
  readonly signsFromMs: number;
  readonly trustedUntilMs?: number | undefined;
}

export interface RotateOptions {
  /** An operator's CA in PEM, with its chain up to the root, and its key. Without it, a new built-in root is created. */
  readonly intermediate?: { readonly certificate: string; readonly key: string } | undefined;
  /** Confirms that a built-in root is to replace an operator's CA. */
  readonly builtIn?: boolean | undefined;
  /** Replaces all authorities at once. Handshakes fail until both sides have renewed. */
  readonly force?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Issues X.509-SVIDs. All instances on one ensemble share the same authorities, and issue from memory.
 *
 * ```ts
 * const ca = new CertificateAuthority(client, { trustDomain: 'shop.example', lifetimeMs: 3_600_000, cipher });
 * ca.start();
 * const { certificate, bundle } = await ca.issue('pricing', csr);
 * ```
 */
export class CertificateAuthority {
  readonly #trustDomain: string;
  readonly #lifetimeMs: number;
  readonly #clock: HostClock;
  readonly #nowMs: () => number;
  readonly #store: AuthorityStore;
  readonly #listeners = new Listeners();
  readonly #stop = new AbortController();
  readonly #ready: Promise<void>;
  #signer: { readonly id: string; readonly sign: Promise<Signer> } | undefined;
  #stepTimer: unknown;
  /** Issuing is serialized, so that a thousand reconnecting proxies do not block the event loop together. */
  #queue: Promise<unknown> = Promise.resolve();
  #queueLength = 0;

  constructor(client: Client, options: CertificateAuthorityOptions) {
    this.#clock = client.lifetime.host.clock.background;
    const { cipher, lifetimeMs, logger = silentLogger, nowMs = this.#clock.wallClockMs, trustDomain } = options;
    this.#trustDomain = trustDomain;
    this.#lifetimeMs = lifetimeMs;
    this.#nowMs = nowMs;
    const initial = async (): Promise<Authority> => ({
      ...(await createRoot(trustDomain, nowMs())),
      signsFromMs: nowMs(),
    });
    this.#store = new AuthorityStore(client, { cipher, logger, nowMs, initial, changed: () => this.#changed() });
    this.#ready = new Promise((resolve) => this.onChange(resolve));
  }

  /** Loads the authorities in the background. The first instance on an ensemble creates the root. */
  start(): void {
    void this.#store.follow(this.#stop.signal);
  }

  stop(): void {
    this.#stop.abort();
    this.#clock.clearTimeout(this.#stepTimer);
  }

  /** Resolves once the ensemble has answered, with authorities or with a `problem`. */
  ready(): Promise<void> {
    return this.#ready;
  }

  /** Why the stored authorities cannot be read. Those in memory, if any, are still used. */
  get problem(): string | undefined {
    return this.#store.problem;
  }

  /** The listener is called whenever the bundle or the signer may have changed. Returns the function that removes it. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  /** The trusted authorities, oldest first. Empty until they are loaded. */
  status(): AuthorityStatus[] {
    const nowMs = this.#nowMs();
    const trusted = trustedAt(this.#store.authorities ?? [], nowMs);
    const signing = trusted.indexOf(signingAt(trusted, nowMs));
    return trusted.map(({ id, subject, isBuiltIn, expiresAtMs, signsFromMs, trustedUntilMs }, index) => {
      const state = index === signing ? 'signing' : index < signing ? 'retiring' : 'pending';
      return { id, subject, isBuiltIn, state, expiresAtMs, signsFromMs, trustedUntilMs };
    });
  }

  /** @throws AuthorityUnavailableError */
  trustBundle(): TrustBundle {
    const nowMs = this.#nowMs();
    const trusted = this.#trusted(nowMs);
    const roots = new Set(trusted.map(({ chain }) => chain.at(-1)));
    return { bundle: [...roots].join(''), issuerId: signingAt(trusted, nowMs).id };
  }

  /** Certifies the key of a PKCS #10 request. @throws InvalidIdentityInputError, AuthorityUnavailableError */
  async issue(service: string, csr: string): Promise<IssuedCertificate> {
    const spiffeId = spiffeIdOf(this.#trustDomain, service);
    const publicKey = await (await import('./x509.js')).requestedKey(csr);
    return this.#inTurn(() => this.#sign(spiffeId, publicKey));
  }

  /**
   * Works like `issue`, but also generates the private key, because Envoy cannot send a signing request. @throws as `issue`, or the reason
   * of the signal
   */
  async issueWithKey(service: string, signal?: AbortSignal): Promise<IssuedCertificate & { readonly key: string }> {
    const spiffeId = spiffeIdOf(this.#trustDomain, service);
    return this.#inTurn(async () => {
      signal?.throwIfAborted();
      const key = await generatePrivateKey();
      return { ...(await this.#sign(spiffeId, createPublicKey(key))), key: privateKeyPem(key) };
    });
  }

  /** Schedules the next authority. Requires a quorum. @throws InvalidIdentityInputError, RotationConflictError, AuthorityUnavailableError */
  async rotate({ builtIn = false, force = false, intermediate, signal }: RotateOptions = {}): Promise<void> {
    const next =
      intermediate === undefined
        ? await createRoot(this.#trustDomain, this.#nowMs())
        : importIssuer(intermediate.certificate, intermediate.key, this.#nowMs());
    await this.#store.update((authorities) => {
      const nowMs = this.#nowMs();
      if (next.isBuiltIn && !builtIn && authorities?.at(-1)?.isBuiltIn === false) {
        throw new RotationConflictError(
          'the current CA was imported; give the next certificate and key, or ask for a built-in root explicitly',
        );
      }
      if (force) return [{ ...next, signsFromMs: nowMs }];
      if (authorities === undefined) throw this.#unavailable();
      return rotated(authorities, next, { nowMs, lifetimeMs: this.#lifetimeMs });
    }, signal);
  }

  async #sign(spiffeId: string, publicKey: KeyObject): Promise<IssuedCertificate> {
    const issuedAtMs = this.#nowMs();
    const issuer = signingAt(this.#trusted(issuedAtMs), issuedAtMs);
    if (issuer.expiresAtMs <= issuedAtMs) {
      const when = new Date(issuer.expiresAtMs).toISOString();
      throw new AuthorityUnavailableError(`the CA expired at ${when}; replace it with \`corral mesh ca rotate\``);
    }
    const endMs = Math.min(issuedAtMs + this.#lifetimeMs, issuer.expiresAtMs, issuer.trustedUntilMs ?? Infinity);
    // X.509 counts in seconds.
    const expiresAtMs = endMs - (endMs % 1000);
    const validity = { notBefore: new Date(issuedAtMs - CLOCK_SKEW_MS), notAfter: new Date(expiresAtMs) };
    // The subject has no common name, because some clients would take a service's name for a host name.
    const subject = { name: { O: 'Corral' }, altNames: [{ type: 'url', value: spiffeId } as const] };
    const leaf = await (await this.#signerOf(issuer))(subject, publicKey, validity);
    const certificate = [leaf, ...issuer.chain.slice(0, -1)].join('');
    return { spiffeId, certificate, issuedAtMs, expiresAtMs, bundle: this.trustBundle().bundle, issuerId: issuer.id };
  }

  #signerOf({ chain, id, key }: Authority): Promise<Signer> {
    if (this.#signer?.id !== id) {
      this.#signer = { id, sign: import('./x509.js').then(({ signerOf }) => signerOf(chain[0]!, key)) };
    }
    return this.#signer.sign;
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    if (this.#queueLength >= QUEUE_LENGTH_MAX) {
      return Promise.reject(new AuthorityUnavailableError('too many certificates are waiting to be signed; retry'));
    }
    this.#queueLength += 1;
    const result = this.#queue.then(work).finally(() => (this.#queueLength -= 1));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  #trusted(nowMs: number): readonly Authority[] {
    const { authorities } = this.#store;
    if (authorities === undefined) throw this.#unavailable();
    return trustedAt(authorities, nowMs);
  }

  #unavailable(): AuthorityUnavailableError {
    return new AuthorityUnavailableError(this.problem ?? 'the CA is not loaded yet: the ensemble is unreachable');
  }

  #changed(): void {
    this.#awaitStep(nextStepMs(this.#store.authorities ?? [], this.#nowMs()));
    this.#listeners.emit();
  }

  #awaitStep(stepMs: number): void {
    this.#clock.clearTimeout(this.#stepTimer);
    if (stepMs === Infinity || this.#stop.signal.aborted) return;
    const check = (): void => (this.#nowMs() < stepMs ? this.#awaitStep(stepMs) : this.#changed());
    this.#stepTimer = this.#clock.setTimeout(check, Math.min(stepMs - this.#nowMs(), STEP_CHECK_MS));
  }
}

/** A path segment of a SPIFFE ID. The specification allows no percent-encoding. */
const SEGMENT = /^(?!\.{1,2}$)[A-Za-z0-9._-]{1,255}$/;

/** @throws InvalidIdentityInputError if the name cannot be part of a SPIFFE ID */
function spiffeIdOf(trustDomain: string, service: string): string {
  if (SEGMENT.test(service)) return `spiffe://${trustDomain}/service/${service}`;
  throw new InvalidIdentityInputError('service', 'must be 1 to 255 of A-Z a-z 0-9 . _ - to have a SPIFFE ID');
}
