import type { AuthenticationOptions, MemberOptions, TokenHolders } from '@corral/member';
import type { Logger } from '@corral/primitives';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { openKerberosLogins } from '../../kerberos/kerberos-logins.js';
import { readSaslLogins, type SaslLogins } from './sasl-logins.js';
import { StartFailedError } from '../start-failure.js';

/** The tokens of a file that is read again when it changes. */
export interface CoreTokens extends TokenHolders {
  close(): void;
}

/** Opens the platform's token file. @throws Error if it cannot be used; the message says why */
export type OpenTokens = (file: string, logger: Logger) => Promise<CoreTokens>;

/** How clients authenticate at the ZooKeeper port, and what their ACLs may name. @throws StartFailedError */
export async function authenticationOf(
  config: CoordinatorConfig,
  tokenHolders: TokenHolders | undefined,
  logger: Logger,
): Promise<Pick<MemberOptions, 'aclSchemes' | 'authentication' | 'superDigest'>> {
  const { authenticationRequired, authenticationSchemes, saslRequired } = config;
  const { kerberos, users } = saslLoginsOf(config, logger);
  const requiredSchemes = saslRequired ? ['sasl'] : authenticationRequired ? authenticationSchemes : [];
  const { saslSection: section, saslUsersFile: file } = config;
  if (file !== undefined && users === undefined && kerberos === undefined) {
    if (requiredSchemes.includes('sasl')) {
      throw new StartFailedError(`SASL is required, but ${file} has no section ${section}; allowed: ${section} { … };`);
    }
    logger('warn', 'found no section for the server in the JAAS file; clients cannot log in by SASL', {
      file,
      section,
    });
  }
  const names = { isHostRemoved: config.kerberosHostRemoved, isRealmRemoved: config.kerberosRealmRemoved };
  const authentication: AuthenticationOptions = {
    digestAlgorithm: nodeHashOf(config.digestAlgorithm),
    digestEnabled: config.digestEnabled,
    saslUsers: users,
    beginKerberos: kerberos === undefined ? undefined : await openKerberosLogins({ ...kerberos, ...names }, logger),
    saslSuperUsers: config.saslSuperUsers,
    failedSaslAllowed: config.failedSaslAllowed,
    x509SuperUser: config.x509SuperUser,
    tokenHolders,
    requiredSchemes,
  };
  const aclSchemes = new Set([
    ...(users === undefined && kerberos === undefined ? [] : ['sasl']),
    ...(config.tls.certFile === undefined ? [] : ['x509']),
    ...(tokenHolders === undefined ? [] : ['token', 'role']),
  ]);
  return { aclSchemes, authentication, superDigest: config.superDigest };
}

function saslLoginsOf(config: CoordinatorConfig, logger: Logger): SaslLogins {
  const { kerberosKeytabFile, kerberosPrincipal, saslSection, saslUsersFile } = config;
  const logins = saslUsersFile === undefined ? undefined : readSaslLogins(saslUsersFile, saslSection, logger);
  const key = { keytabFile: kerberosKeytabFile, principal: kerberosPrincipal };
  return { users: logins?.users, kerberos: kerberosKeytabFile === undefined ? logins?.kerberos : key };
}

/** Java writes SHA-256 where Node writes sha256, and SHA3-256 where Node writes sha3-256. */
function nodeHashOf(javaName: string): string {
  return javaName.toLowerCase().replace(/^sha-/u, 'sha');
}
