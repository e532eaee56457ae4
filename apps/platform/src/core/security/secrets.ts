import type { KeyRing } from '@corral/live-config';
import type { HostClock } from '@corral/timing';
import type { Logger } from 'pino';
import { libraryLogger } from '../logging/log.js';
import type { PlatformConfig } from '../settings/load-platform-configuration.js';
import { readKeys } from './read-keys.js';
import { StoredTokens } from './stored-tokens.js';
import type { TokenFileStore } from './token-file-store.js';
import { OPEN_STORE, type TokenStore } from './token-store.js';

/** What the platform keeps to itself. */
export interface Secrets {
  readonly tokens: TokenStore;
  /** These are the parts of `tokens` that can be listed. Each is absent while its setting is off. */
  readonly file?: TokenFileStore;
  readonly stored?: StoredTokens | undefined;
  /** Keys for values that are encrypted at rest. */
  readonly keys: KeyRing | undefined;
}

/** Injects the `Secrets`. */
export const SECRETS = Symbol('Secrets');

/** Reads the files that the configuration names. Without a key file, keys come from the environment. @throws TokenFileError, KeyRingError */
export async function openSecrets(config: PlatformConfig, log: Logger, clock: HostClock): Promise<Secrets> {
  const { tokenFile } = config;
  const keys = await readKeys(config);
  if (tokenFile === undefined) return { keys, tokens: OPEN_STORE };
  const { TokenFileStore } = await import('./token-file-store.js');
  const logger = libraryLogger(log, 'tokens');
  const file = new TokenFileStore(tokenFile, logger, clock);
  const { oidcAudience: audience, oidcGroupsClaim: groupsClaim, oidcIssuer: issuer } = config;
  // Also without a provider in the settings: the file may name one later.
  const main = issuer === undefined || audience === undefined ? undefined : { issuer, audience, groupsClaim };
  const [{ OpenIdTokens }, { AllTokens }] = await Promise.all([
    import('./openid-tokens.js'),
    import('./all-tokens.js'),
  ]);
  const stored = config.hasStoredTokens ? new StoredTokens(logger, clock) : undefined;
  return {
    keys,
    file,
    stored,
    tokens: new AllTokens(file, new OpenIdTokens(file, main, logger, clock), clock, stored),
  };
}
