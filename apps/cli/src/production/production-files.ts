import { hashToken, makeToken } from '@corral/platform/internal';
import { EVERYTHING } from '@corral/serving';
import { randomBytes } from 'node:crypto';
import { Document, visit } from 'yaml';
import { type DigestIdentity, makeIdentity } from '../acls/make-identity.js';
import { CertificateAuthority, type Credentials } from './certificate-authority.js';
import { memberSettings, platformSettings, type ServerLayout, type Settings } from './secured-settings.js';

const LOCAL_HOSTS = ['localhost', '127.0.0.1'];

/** A file to write. All of them hold secrets or lie beside one, so only their owner may read them. */
export interface ProductionFile {
  readonly path: string;
  readonly text: string;
}

/** Where a member runs, and which ports it has there. */
export interface MemberPlace {
  readonly host: string;
  readonly clientPort: number;
  readonly quorumPort: number;
  readonly electionPort: number;
  readonly adminPort: number;
}

/** Where the programs will run. */
export interface Installation {
  readonly members: readonly MemberPlace[];
  /** The host names of the platforms. */
  readonly platformHosts: readonly string[];
  /** Services that connect to the ensemble themselves. */
  readonly services: readonly string[];
  /** What members and platforms listen at. */
  readonly listenAddress: string;
  /** Where the files of a program will be, absolute. `name` is its directory here, such as `member-1`. */
  readonly configDirectoryOf: (name: string) => string;
  readonly dataDirectoryOf: (name: string) => string;
}

/** The configuration, certificates and credentials of an ensemble, its platforms and an operator. The key of the CA is the last one. */
export async function productionFiles(installation: Installation): Promise<ProductionFile[]> {
  const authority = await CertificateAuthority.create('Corral CA');
  const ensembleSecret = `${randomBytes(32).toString('base64url')}\n`;
  const platform = makeIdentity('platform');
  const operator = makeIdentity('operator');
  const superDigest = operator.entry.replace(/^digest:/, '');
  const token = makeToken();
  const { members, platformHosts, services, configDirectoryOf } = installation;
  const serviceIdentities = new Map(services.map((name) => [name, makeIdentity(name)]));
  const connect = members.map(({ clientPort, host }) => `${host}:${clientPort}`).join(',');
  const certified = new Map<string, readonly string[]>([
    ...members.map(({ host }, at) => [`member-${at + 1}`, [host, ...LOCAL_HOSTS]] as const),
    ['platform', [...platformHosts, ...LOCAL_HOSTS]],
    ...['operator', ...services].map((name) => [name, []] as const),
  ]);
  const issued = new Map<string, Credentials>();
  for (const [name, hosts] of certified) issued.set(name, await authority.issue(name, [...new Set(hosts)]));
  const withCertificates = (name: string): ProductionFile[] => {
    const { cert, key } = issued.get(name)!;
    return [
      { path: `${name}/ca.pem`, text: authority.credentials.cert },
      { path: `${name}/tls.pem`, text: cert + key },
    ];
  };
  const roles = aclYaml([platform.entry, operator.entry], serviceIdentities);
  return [
    ...members.flatMap((_member, at) => {
      const name = `member-${at + 1}`;
      return [
        { path: `${name}/corral.yaml`, text: memberYaml(installation, at, superDigest) },
        { path: `${name}/ensemble-secret`, text: ensembleSecret },
        { path: `${name}/initial-roles.yaml`, text: roles },
        { path: `${name}/platform.auth`, text: `${platform.credentials}\n` },
        ...withCertificates(name),
      ];
    }),
    { path: 'platform/platform.yaml', text: platformYaml(installation, connect) },
    { path: 'platform/platform.auth', text: `${platform.credentials}\n` },
    { path: 'platform/tokens.yaml', text: tokensYaml(token) },
    { path: 'platform/keys.txt', text: `1:${randomBytes(32).toString('base64')}\n` },
    ...withCertificates('platform'),
    { path: 'operator/acl.yaml', text: roles },
    { path: 'operator/env', text: environment(configDirectoryOf('operator'), connect, operator, token) },
    { path: 'operator/operator.auth', text: `${operator.credentials}\n` },
    { path: 'operator/super-digest', text: `${superDigest}\n` },
    ...withCertificates('operator'),
    ...[...serviceIdentities].flatMap(([name, identity]) => [
      { path: `${name}/env`, text: environment(configDirectoryOf(name), connect, identity) },
      ...withCertificates(name),
    ]),
    { path: 'ca/ca.pem', text: authority.credentials.cert },
    { path: 'ca/ca.key', text: authority.credentials.key },
  ];
}

function layoutOf({ configDirectoryOf, dataDirectoryOf, listenAddress }: Installation, name: string): ServerLayout {
  const directory = configDirectoryOf(name);
  return { address: listenAddress, directory, secretsDirectory: directory, dataDirectory: dataDirectoryOf(name) };
}

function memberYaml(installation: Installation, at: number, superDigest: string): string {
  const { members } = installation;
  const layout = layoutOf(installation, `member-${at + 1}`);
  const { adminPort, clientPort } = members[at]!;
  const settings = memberSettings(layout, {
    serverId: at + 1,
    clientPort,
    superDigest,
    members: Object.fromEntries(
      members.map(({ electionPort, host, quorumPort }, i) => [i + 1, `${host}:${quorumPort}:${electionPort}`]),
    ),
    admin: { address: '127.0.0.1', port: adminPort },
  });
  const security = {
    superDigest,
    initialRolesFile: `${layout.directory}/initial-roles.yaml`,
    initialRolesAuthFile: `${layout.directory}/platform.auth`,
  };
  return `# Member ${at + 1} of ${members.length}: corral serve ${layout.directory}/corral.yaml\n${render({ ...settings, security })}`;
}

function platformYaml(installation: Installation, connect: string): string {
  const layout = layoutOf(installation, 'platform');
  const platform = platformSettings(layout, connect, installation.platformHosts);
  return `# All platforms: corral platform ${layout.directory}/platform.yaml\n${render({ platform })}`;
}

/** Writes each setting on one line, with an unquoted key, because operators' scripts edit these files by lines. */
function render(settings: Settings): string {
  const document = new Document(settings);
  visit(document, { Seq: (_key, list) => void (list.flow = true) });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false }).replace(/^ {2}"(\d+)":/gm, '  $1:');
}

export function tokensYaml(token: string): string {
  return `# Who may do what at the platforms. "corral token create NAME" makes further entries.
tokens:
  - name: operator
    sha256: ${hashToken(token).toString('hex')}
    grants: [${JSON.stringify(EVERYTHING)}]
`;
}

function aclYaml(admins: readonly string[], services: ReadonlyMap<string, DigestIdentity>): string {
  const entries = [...services].map(([name, { entry }]) => `\n  ${name}: ${entry}`).join('');
  return `# Who may do what at the ensemble itself: corral acl close acl.yaml
# "corral acl identity NAME" makes the identity of a further service, which also needs a certificate of the CA.
admins:
${admins.map((entry) => `  - ${entry}\n`).join('')}readers: world:anyone
services:${entries === '' ? ' {}' : entries}
# Who follows which configuration, such as shop/pricing: pricing
config: {}
# Who uses which failover group and which group of shards, such as orders-db: orders
failover: {}
sharding: {}
`;
}

/** For a shell, and for the command `corral`. */
function environment(directory: string, connect: string, { credentials }: DigestIdentity, token?: string): string {
  return [
    `# For "corral" and other programs: set -a; . ${directory}/env; set +a`,
    `CORRAL_SERVER=${connect}`,
    `CORRAL_CA_FILE='${directory}/ca.pem'`,
    `CORRAL_CERT_FILE='${directory}/tls.pem'`,
    `CORRAL_AUTH=${credentials}`,
    ...(token === undefined ? [] : ['# For the platforms, as "Authorization: Bearer".', `CORRAL_TOKEN=${token}`]),
    '',
  ].join('\n');
}
