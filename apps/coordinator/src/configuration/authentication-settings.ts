import { ChoiceSetting, FlagSetting, SecretSetting, TextSetting, WordsSetting } from './setting.js';
import { TracingSettings } from './tracing-settings.js';

/** How clients authenticate at the ZooKeeper port; part of `CoordinatorSettings`. */
export class AuthenticationSettings extends TracingSettings {
  /** Who authenticates with the password behind this digest may do everything. */
  @SecretSetting(
    { zooCfg: 'DigestAuthenticationProvider.superDigest', yaml: 'security.superDigest' },
    /^[^:\s]+:[A-Za-z0-9+/]{22,86}={0,2}$/,
    'super:<digest>, the digest being the base64 of the SHA-1 of "super:<password>"',
  )
  superDigest: string | undefined = undefined;

  /** The roles with which a new tree begins, as for `corral acl close`. They have no effect once the ACL of the root has been set. */
  @TextSetting({ zooCfg: 'corral.initialRolesFile', yaml: 'security.initialRolesFile' }, /\S/, 'a file')
  initialRolesFile: string | undefined = undefined;

  /** The credentials of one of the admins of those roles. Without the roles, a new tree is closed to all but this login and the superuser. */
  @TextSetting({ zooCfg: 'corral.initialRolesAuthFile', yaml: 'security.initialRolesAuthFile' }, /\S/, 'a file')
  initialRolesAuthFile: string | undefined = undefined;

  /** The hash in digest ids. All members need the same one, and ACLs with another hash no longer match. */
  @ChoiceSetting({ zooCfg: 'DigestAuthenticationProvider.digestAlg', yaml: 'security.digestAlgorithm' }, [
    'SHA1',
    'SHA-1',
    'SHA-224',
    'SHA-256',
    'SHA-384',
    'SHA-512',
    'SHA3-256',
    'SHA3-512',
  ])
  digestAlgorithm = 'SHA1';

  /** Off: clients cannot authenticate by the scheme digest. */
  @FlagSetting({ zooCfg: 'DigestAuthenticationProvider.enabled', yaml: 'security.digestEnabled' })
  digestEnabled = true;

  /** The users of SASL: a JAAS file with a section `Server`, or lines of `user:password`. A JAAS file may name the keytab, too. */
  @TextSetting({ zooCfg: 'java.security.auth.login.config', yaml: 'security.saslUsersFile' }, /\S/, 'a file')
  saslUsersFile: string | undefined = undefined;

  /** The section of the JAAS file that configures the server. */
  @TextSetting({ zooCfg: 'sasl.serverconfig', yaml: 'security.saslSection' }, /\S/, 'the name of a JAAS section')
  saslSection = 'Server';

  /** The key of the server in Kerberos; clients can then log in by GSSAPI. */
  @TextSetting({ zooCfg: 'corral.kerberosKeytabFile', yaml: 'security.kerberosKeytabFile' }, /\S/, 'a keytab')
  kerberosKeytabFile: string | undefined = undefined;

  /** Undefined: any principal in the keytab. */
  @TextSetting(
    { zooCfg: 'corral.kerberosPrincipal', yaml: 'security.kerberosPrincipal' },
    /^[^\s/@]+(\/[^\s/@]+)?(@\S+)?$/,
    'a principal, such as zookeeper/zk1.example.com',
  )
  kerberosPrincipal: string | undefined = undefined;

  /** On: `kafka/broker1@EXAMPLE.COM` is `sasl:kafka@EXAMPLE.COM` in ACLs. */
  @FlagSetting({ zooCfg: 'kerberos.removeHostFromPrincipal', yaml: 'security.kerberosHostRemoved' })
  kerberosHostRemoved = false;

  /** On: `alice@EXAMPLE.COM` is `sasl:alice` in ACLs, if that is the realm of the server. */
  @FlagSetting({ zooCfg: 'kerberos.removeRealmFromPrincipal', yaml: 'security.kerberosRealmRemoved' })
  kerberosRealmRemoved = false;

  @WordsSetting({ zooCfg: 'superUser', yaml: 'security.saslSuperUsers' }, /\S/, 'users with commas between them')
  saslSuperUsers: readonly string[] = [];

  /** On: a client that fails to log in by SASL keeps its connection, without an identity. */
  @FlagSetting({ zooCfg: 'allowSaslFailedClients', yaml: 'security.failedSaslAllowed' })
  failedSaslAllowed = false;

  @TextSetting(
    { zooCfg: 'X509AuthenticationProvider.superUser', yaml: 'security.x509SuperUser' },
    /=/,
    'the subject of a certificate, such as CN=admin,O=Example',
  )
  x509SuperUser: string | undefined = undefined;

  /** The platform's token file. Its tokens are accepted by the scheme `token`, and ACLs can name their holders and roles. */
  @TextSetting({ zooCfg: 'corral.tokenFile', yaml: 'security.tokenFile' }, /\S/, 'a file')
  coreTokenFile: string | undefined = undefined;

  /** On: clients without an identity of `authenticationSchemes` are refused. */
  @FlagSetting({ zooCfg: 'enforce.auth.enabled', yaml: 'security.authenticationRequired' })
  authenticationRequired = false;

  @WordsSetting(
    { zooCfg: 'enforce.auth.schemes', yaml: 'security.authenticationSchemes' },
    /^(digest|sasl|x509|token|ip)$/,
    'digest, sasl, x509, token or ip, with commas between them',
  )
  authenticationSchemes: readonly string[] = [];

  /** On: clients have to log in by SASL. */
  @FlagSetting({ zooCfg: 'sessionRequireClientSASLAuth', yaml: 'security.saslRequired' })
  saslRequired = false;
}
