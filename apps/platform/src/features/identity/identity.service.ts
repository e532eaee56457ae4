import { ProblemError } from '@corral/api';
import {
  anyGrant,
  everything,
  type Feature,
  FlagField,
  INSTANCE_NAME,
  invalidField,
  Journal,
  type JournalAct,
  type Nothing,
  type Operation,
  type ServiceRef,
  TextField,
  theService,
} from '@corral/api/internal';
import {
  AUTHORITIES_PATH,
  type AuthorityStatus,
  CertificateAuthority,
  type IssuedCertificate,
  type TrustBundle,
} from '@corral/identity';
import { Inject, Injectable } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';

const PEM = { min: 1, max: 32_768 };

class SigningRequestDto {
  @TextField({ description: 'A PKCS #10 request in PEM. Only its public key is used', ...PEM })
  readonly csr!: string;
}

class RotateDto {
  @TextField({
    description:
      "An intermediate's certificate in PEM, followed by its issuers up to the root. Default: a built-in root",
    optional: true,
    ...PEM,
  })
  readonly certificate?: string;

  @TextField({ description: "The intermediate's private key in PEM. It is stored encrypted", optional: true, ...PEM })
  readonly key?: string;

  @FlagField({ description: 'Confirms that a built-in root is to replace an imported CA', optional: true })
  readonly builtIn?: boolean;

  @FlagField({
    description: 'Replace all authorities at once. New connections fail until both sides have renewed',
    optional: true,
  })
  readonly force?: boolean;
}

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
  /** The certificate authorities, oldest first. There is more than one during a rotation. */
  readonly authorities: readonly AuthorityStatus[];
  /** Why this platform cannot read the stored CA. */
  readonly problem?: string | undefined;
}

export interface IdentityOperations {
  readonly status: Operation<Nothing, IdentityStatus>;
  readonly trustBundle: Operation<Nothing, TrustBundle>;
  /** Issuing a certificate requires the same role as registering the service. */
  readonly issue: Operation<ServiceRef & SigningRequestDto, IssuedCertificate>;
  readonly rotate: Operation<RotateDto, IdentityStatus>;
}

export const IDENTITY: Feature<IdentityOperations> = {
  name: 'identity',
  grpcService: 'corral.identity.v1.Identity',
  names: { service: INSTANCE_NAME },
  operations: {
    status: {
      id: 'getCertificateAuthority',
      summary: "Get the state of the mesh's certificate authority",
      http: 'GET /v1/identity',
      role: 'reader',
      on: anyGrant,
    },
    trustBundle: {
      id: 'getTrustBundle',
      summary: 'Get the trusted roots',
      http: 'GET /v1/identity/bundle',
      grpc: 'GetTrustBundle',
      role: 'reader',
      on: anyGrant,
    },
    issue: {
      id: 'issueCertificate',
      summary: 'Issue a SPIFFE certificate for a service',
      http: 'POST /v1/identity/services/{service}/certificates',
      status: 201,
      grpc: 'IssueCertificate',
      input: SigningRequestDto,
      role: 'writer',
      on: theService,
    },
    rotate: {
      id: 'rotateCertificateAuthority',
      summary: "Rotate to a new built-in root, or to an operator's intermediate",
      http: 'POST /v1/identity/rotate',
      input: RotateDto,
      role: 'admin',
      on: everything,
    },
  },
};

/** The mesh's certificate authority. Only a rotation requires a quorum. */
@Injectable()
export class IdentityService extends ApiService<IdentityOperations> {
  protected readonly operations: Served<IdentityOperations> = {
    status: async () => {
      if (this.config.identityEnabled) await this.#loaded();
      return this.#status();
    },
    trustBundle: async () => {
      await this.#loaded();
      return this.ca.trustBundle();
    },
    issue: async ({ csr, service }) => {
      await this.#loaded();
      return this.ca.issue(service, csr);
    },
    rotate: async (request, { actor }) => {
      await this.#rotate(request);
      this.journal.record(rotation(request), actor.name);
      return this.#status();
    },
  };

  constructor(
    private readonly ca: CertificateAuthority,
    ensemble: Ensemble,
    private readonly journal: Journal,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
  ) {
    super(IDENTITY, ensemble);
  }
  async #rotate({ builtIn, certificate, force, key }: RotateDto): Promise<void> {
    const intermediate = certificate === undefined || key === undefined ? undefined : { certificate, key };
    if (intermediate === undefined && (certificate ?? key) !== undefined) {
      throw invalidField(key === undefined ? 'key' : 'certificate', 'is missing: give both certificate and key');
    }
    if (intermediate !== undefined && builtIn === true) throw invalidField('builtIn', 'excludes certificate and key');
    await this.#loaded();
    await this.ca.rotate({ intermediate, builtIn, force, signal: this.ensemble.deadline() });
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
