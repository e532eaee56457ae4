import { AUTHORITIES_PATH, CertificateAuthority, type Cipher } from '@corral/identity';
import { IntegrityError, type KeyRing } from '@corral/live-config';
import { decryptText, encryptText, isEncrypted } from '@corral/live-config/internal';
import { Inject, Module, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { SECRETS, type Secrets } from '../../core/security/secrets.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { apiControllers } from '../../transport/api-controller.js';
import { IDENTITY, IdentityService } from './identity.service.js';
import { TrustDomain } from './trust-domain.js';

/** SPIFFE certificates for the services of the mesh. */
@Module({
  controllers: apiControllers(IDENTITY, IdentityService),
  providers: [
    {
      provide: CertificateAuthority,
      inject: [Ensemble, PLATFORM_CONFIG, SECRETS, LOG],
      useFactory: ({ client }: Ensemble, config: PlatformConfig, { keys }: Secrets, log: Logger) =>
        new CertificateAuthority(client, {
          trustDomain: config.identityTrustDomain,
          lifetimeMs: config.identityLifetimeSeconds * 1000,
          cipher: keyRingCipher(keys),
          logger: libraryLogger(log, 'identity'),
        }),
    },
    TrustDomain,
    IdentityService,
  ],
  exports: [CertificateAuthority, IdentityService, TrustDomain],
})
export class IdentityModule implements OnApplicationBootstrap, OnApplicationShutdown {
  constructor(
    private readonly ca: CertificateAuthority,
    @Inject(PLATFORM_CONFIG) private readonly config: PlatformConfig,
    metrics: PlatformMetrics,
  ) {
    metrics.gauge(
      'identity_ca_expiry_timestamp_seconds',
      "When the mesh's newest CA expires; 0 if none is loaded.",
      () => (ca.status().at(-1)?.expiresAtMs ?? 0) / 1000,
    );
  }

  onApplicationBootstrap(): void {
    if (this.config.identityEnabled) this.ca.start();
  }

  onApplicationShutdown(): void {
    this.ca.stop();
  }
}

/** Encrypts the CA with the keys for configuration values. The path is associated data, so no configuration API can decrypt a copy. */
function keyRingCipher(keys: KeyRing | undefined): Cipher {
  return {
    // A platform with identities does not start without keys.
    encrypt: (text) => encryptText(text, AUTHORITIES_PATH, keys!),
    decrypt(text) {
      try {
        return isEncrypted(text) ? decryptText(text, AUTHORITIES_PATH, keys) : undefined;
      } catch (error) {
        if (error instanceof IntegrityError) return undefined;
        throw error;
      }
    },
  };
}
