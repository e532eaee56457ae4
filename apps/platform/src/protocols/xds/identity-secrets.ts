import { ProblemError } from '@corral/api';
import type { ClientHost } from '@corral/client/internal';
import { CertificateAuthority, type IssuedCertificate, renewalDelayMs } from '@corral/identity';
import { describeError } from '@corral/primitives';
import { authorize, type Requester } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { EncodedResource, NO_SECRETS, type Proxy, type ProxySecrets, SecretSources } from '@corral/xds';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { AuditTrail, pathOf } from '../../core/security/audit-trail.js';
import { IDENTITY_DISABLED } from '../../features/identity/identity.service.js';
import { TrustDomain } from '../../features/identity/trust-domain.js';

const IDENTITY = 'corral:identity';
const TRUST = 'corral:trust';
const RETRY_MS = 5000;

/** Gives each Envoy a certificate of its service, and the trust bundle. */
@Injectable()
export class IdentitySecrets extends SecretSources {
  readonly trustDomain: string | undefined;

  constructor(
    private readonly ca: CertificateAuthority,
    private readonly ensemble: Ensemble,
    private readonly audit: AuditTrail,
    @Inject(LOG) private readonly log: Logger,
    { isEnabled, name }: TrustDomain,
  ) {
    super();
    this.trustDomain = isEnabled ? name : undefined;
  }

  async open(requester: Requester, { id, kind, service }: Proxy, changed: () => void): Promise<ProxySecrets> {
    if (this.trustDomain === undefined) throw new ProblemError('conflict', IDENTITY_DISABLED);
    // gRPC reads its certificate from files.
    if (kind === 'grpc') return NO_SECRETS;
    const subject = { kind: 'service', service } as const;
    authorize(requester.caller, 'writer', subject);
    await this.ensemble.within(this.ca.ready());
    const failed = (reason: string): void => this.log.warn({ proxy: id, reason }, 'failed to renew certificate');
    // A certificate cannot be revoked, so each one is recorded, and not only the stream that may last for months.
    const issue: Issue = async (signal) => {
      const issued = await this.ca.issueWithKey(service, signal);
      const request = { port: 'grpc', requester, operation: 'issueCertificate', path: pathOf(subject) } as const;
      this.audit.record({ ...request, isRead: false, problem: undefined });
      return issued;
    };
    return new RenewedSecrets(this.ca, issue, await issue(), { changed, failed }, this.ensemble.client.lifetime.host);
  }
}

type KeyedCertificate = IssuedCertificate & { readonly key: string };

type Issue = (signal?: AbortSignal) => Promise<KeyedCertificate>;

interface RenewalListener {
  readonly changed: () => void;
  readonly failed: (reason: string) => void;
}

/** The secrets of one stream. Every renewal has a new key, which exists only here and in the proxy. */
class RenewedSecrets implements ProxySecrets {
  refusal: string | undefined;
  readonly #ca: CertificateAuthority;
  readonly #issue: Issue;
  readonly #listener: RenewalListener;
  readonly #clock: HostClock;
  readonly #random: () => number;
  readonly #closed = new AbortController();
  readonly #stopListening: () => void;
  #issued: KeyedCertificate;
  #timer: unknown;
  #isRenewing = false;

  constructor(
    ca: CertificateAuthority,
    issue: Issue,
    issued: KeyedCertificate,
    listener: RenewalListener,
    { clock, random }: ClientHost,
  ) {
    this.#clock = clock.background;
    this.#random = random;
    this.#ca = ca;
    this.#issue = issue;
    this.#listener = listener;
    this.#issued = issued;
    this.#renewAfter(renewalDelayMs(issued, random()));
    this.#stopListening = ca.onChange(() => {
      listener.changed();
      if (this.#hasOldIssuer) this.#renewAfter(0);
    });
  }

  get expiresAtMs(): number {
    return this.#issued.expiresAtMs;
  }

  get(name: string): EncodedResource | undefined {
    if (name === TRUST) {
      const trustedCa = { inlineString: this.#ca.trustBundle().bundle };
      return new EncodedResource('secret', name, { name, validationContext: { trustedCa } });
    }
    if (name !== IDENTITY) return undefined;
    const { certificate, key } = this.#issued;
    const tlsCertificate = { certificateChain: { inlineString: certificate }, privateKey: { inlineString: key } };
    return new EncodedResource('secret', name, { name, tlsCertificate });
  }

  close(): void {
    this.#closed.abort();
    this.#stopListening();
    this.#clock.clearTimeout(this.#timer);
  }

  get #hasOldIssuer(): boolean {
    return this.#issued.issuerId !== this.#ca.trustBundle().issuerId;
  }

  #renewAfter(delayMs: number): void {
    this.#clock.clearTimeout(this.#timer);
    if (this.#isRenewing || this.#closed.signal.aborted) return;
    this.#timer = this.#clock.setTimeout(() => void this.#renew(), this.#hasOldIssuer && !this.refusal ? 0 : delayMs);
  }

  async #renew(): Promise<void> {
    this.#isRenewing = true;
    try {
      this.#issued = await this.#issue(this.#closed.signal);
      this.refusal = undefined;
    } catch (error) {
      if (this.#closed.signal.aborted) return;
      const reason = describeError(error);
      if (reason !== this.refusal) this.#listener.failed(reason);
      this.refusal = reason;
    } finally {
      this.#isRenewing = false;
    }
    this.#renewAfter(this.refusal === undefined ? renewalDelayMs(this.#issued, this.#random()) : RETRY_MS);
    if (!this.#closed.signal.aborted) this.#listener.changed();
  }
}
