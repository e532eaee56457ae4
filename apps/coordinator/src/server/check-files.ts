import { loadTlsFiles } from '@corral/net';
import {
  ConfigurationError,
  type ConfigurationProblem,
  describeError,
  silentLogger,
  systemCodeIn,
} from '@corral/primitives';
import type { CoordinatorConfig } from '../configuration/coordinator-config.js';
import { quorumTlsOf } from '../configuration/tls-problems.js';
import type { TlsSettings } from '../configuration/tls-settings.js';
import { authenticationOf } from './security/authentication-options.js';
import { readEnsembleSecret } from './security/ensemble-secret.js';
import { checkDirectory } from './files/prepare-directories.js';
import { storageLayoutOf } from './files/storage-layout.js';

/**
 * Checks the directories, certificates, keys, secrets and logins that the configuration names, as a start does. The token file is the
 * platform's format, and is left to the caller. @throws ConfigurationError that lists everything unusable
 */
export async function checkMemberFiles(config: CoordinatorConfig): Promise<void> {
  const { dataDirectory, logDirectory, quorumTls, tls } = config;
  const layout = storageLayoutOf(config);
  const hasOwnQuorumFiles = (quorumTls.certFile ?? quorumTls.caFile) !== undefined;
  const sources: Readonly<Record<string, () => unknown>> = {
    'data.directory': () => checkDirectory(config, dataDirectory, layout.homeDirectory),
    'data.logDirectory': () =>
      logDirectory !== dataDirectory && checkDirectory(config, logDirectory, layout.logDirectory),
    tls: () => readTls(tls),
    'ensemble.tls': () => hasOwnQuorumFiles && readTls(quorumTlsOf(config)),
    'ensemble.secretFile': () => readEnsembleSecret(config),
    [config.saslUsersFile === undefined ? 'security.kerberosKeytabFile' : 'security.saslUsersFile']: () =>
      authenticationOf(config, undefined, silentLogger),
  };
  const problems: ConfigurationProblem[] = [];
  for (const [key, read] of Object.entries(sources)) {
    try {
      await read();
    } catch (error) {
      problems.push({ key, sentence: describeError(error), code: systemCodeIn(error) });
    }
  }
  if (problems.length > 0) throw new ConfigurationError(config.file ?? 'defaults', problems);
}

function readTls({ certFile, ...files }: TlsSettings): void {
  if (certFile !== undefined) loadTlsFiles({ ...files, certFile });
}
