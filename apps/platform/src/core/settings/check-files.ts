import { ConfigurationError, type ConfigurationProblem, describeError, systemCodeIn } from '@corral/primitives';
import type { PlatformConfig } from './load-platform-configuration.js';

/** Where secrets or certificates come from, and what reads them as the platform does. */
interface Source {
  readonly setting: string;
  readonly isUsed: (config: PlatformConfig) => boolean;
  /** Loads its code only now: a server without such files starts no later. */
  readonly read: (config: PlatformConfig) => Promise<unknown>;
}

const isSet = (variable: string): boolean => (process.env[variable] ?? '') !== '';
const readKeys: Source['read'] = async (config) => (await import('../security/read-keys.js')).readKeys(config);
const readCredentials: Source['read'] = async (config) =>
  (await import('../ensemble/read-credentials.js')).parseConfiguredCredentials(config);

const SOURCES: readonly Source[] = [
  {
    setting: 'platform.auth.tokenFile',
    isUsed: ({ tokenFile }) => tokenFile !== undefined,
    read: async ({ tokenFile }) => (await import('../security/token-file-store.js')).readTokenFile(tokenFile!),
  },
  { setting: 'platform.config.keyFile', isUsed: ({ keyFile }) => keyFile !== undefined, read: readKeys },
  {
    setting: 'CORRAL_CONFIG_KEYS',
    isUsed: ({ keyFile }) => keyFile === undefined && isSet('CORRAL_CONFIG_KEYS'),
    read: readKeys,
  },
  {
    setting: 'platform.identity.enabled',
    isUsed: ({ identityEnabled, keyFile }) => identityEnabled && keyFile === undefined,
    read: async () => {
      if (process.env['CORRAL_CONFIG_KEYS']?.trim()) return;
      throw new Error(
        "requires a key that encrypts the CA's private key; set platform.config.keyFile or CORRAL_CONFIG_KEYS " +
          'to the same line on all platforms: echo "key-1:$(openssl rand -base64 32)"',
      );
    },
  },
  {
    setting: 'platform.auth.credentialFile',
    isUsed: ({ credentialFile }) => credentialFile !== undefined,
    read: readCredentials,
  },
  {
    setting: 'CORRAL_AUTH',
    isUsed: ({ credentialFile }) => credentialFile === undefined && isSet('CORRAL_AUTH'),
    read: readCredentials,
  },
  {
    setting: 'platform.tls',
    isUsed: ({ tlsCertFile }) => tlsCertFile !== undefined,
    read: async (config) => (await import('../security/port-tls-files.js')).readPortTlsFiles(config),
  },
  {
    setting: 'platform.connectTls',
    isUsed: ({ connectCaFile, connectCertFile }) => (connectCaFile ?? connectCertFile) !== undefined,
    read: async (config) => (await import('../ensemble/ensemble-tls.js')).readEnsembleTlsFiles(config),
  },
];

/**
 * Reads all tokens, keys, credentials and certificates that the configuration names, before anything starts.
 * @throws ConfigurationError that lists everything unusable, with its setting, its file and what would be right
 */
export async function checkPlatformFiles(config: PlatformConfig): Promise<void> {
  const problems: ConfigurationProblem[] = [];
  for (const { isUsed, read, setting } of SOURCES) {
    if (!isUsed(config)) continue;
    try {
      await read(config);
    } catch (error) {
      problems.push({ place: setting, key: '', sentence: describeError(error), code: systemCodeIn(error) });
    }
  }
  if (problems.length > 0) throw new ConfigurationError('platform', problems);
}
