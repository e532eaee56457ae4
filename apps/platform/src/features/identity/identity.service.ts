import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import {
  AUTHORITIES_PATH,
  type AuthorityStatus,
  CertificateAuthority,
  type IssuedCertificate,
  type TrustBundle,
} from '@corral/identity';
import type { JournalAct } from '@corral/recipes/internal';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import type { Call } from '../../core/operations/call.js';
import { anyGrant, everything, Operation } from '../../core/operations/operation.decorator.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import type { RotateDto, SigningRequestDto } from './dto/identity.dto.js';

export const IDENTITY_DISABLED = 'this platform issues no certificates; set platform.identity.enabled';

const rotation = ({ force }: RotateDto): JournalAct => ({
  kind: 'znode',
  name: AUTHORITIES_PATH,
  text: force === true ? 'replaced the mesh CA by force' : 'began a rotation of the mesh CA',
});

export interface IdentityStatus {
  readonly enabled: boolean;
  readonly trustDomain: string;
  readonly certificateLifetimeMs: number;
  /** Oldest first; more than one during a rotation. */
  readonly authorities: readonly AuthorityStatus[];
  /** Why this platform cannot read the stored CA. */
  readonly problem?: string | undefined;
}

/** The mesh's certificate authority. Only a rotation requires a quorum. */
@Injectable()
export class IdentityService {
  constructor(
    private readonly ca: CertificateAuthority,
    private readonly ensemble: Ensemble,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {}

  @Operation({ role: 'reader', on: anyGrant })
  async status(_call: Call): Promise<IdentityStatus> {
    if (this.config.identityEnabled) await this.#loaded();
    return this.#status();
  }

  @Operation({ role: 'reader', on: anyGrant })
  async trustBundle(_call: Call): Promise<TrustBundle> {
    await this.#loaded();
    return this.ca.trustBundle();
  }

  /** Requires what registering the service requires. */
  @Operation({ role: 'writer', on: (service: string) => ({ kind: 'service', service }) })
  async issue(_call: Call, service: string, { csr }: SigningRequestDto): Promise<IssuedCertificate> {
    await this.#loaded();
    return this.ca.issue(service, csr);
  }

  @Operation({ role: 'admin', on: everything, journal: rotation })
  async rotate(_call: Call, { builtIn, certificate, force, key }: RotateDto): Promise<IdentityStatus> {
    const intermediate = certificate === undefined || key === undefined ? undefined : { certificate, key };
    if (intermediate === undefined && (certificate ?? key) !== undefined) {
      throw invalidField(key === undefined ? 'key' : 'certificate', 'is missing: give both certificate and key');
    }
    if (intermediate !== undefined && builtIn === true) throw invalidField('builtIn', 'excludes certificate and key');
    await this.#loaded();
    await this.ca.rotate({ intermediate, builtIn, force, signal: this.ensemble.deadline() });
    return this.#status();
  }

  #status(): IdentityStatus {
    const { identityEnabled: enabled, identityLifetimeSeconds, identityTrustDomain: trustDomain } = this.config;
    const certificateLifetimeMs = identityLifetimeSeconds * 1000;
    return { enabled, trustDomain, certificateLifetimeMs, authorities: this.ca.status(), problem: this.ca.problem };
  }

  async #loaded(): Promise<void> {
    if (!this.config.identityEnabled) throw new ProblemError('conflict', IDENTITY_DISABLED);
    await this.ensemble.within(this.ca.ready());
  }
}
