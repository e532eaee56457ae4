import { Client, type ClientOptions, parseConnectString } from '@corral/client';
import { ACL_POLICY_PATH, type AclPolicy, decodeAclPolicy, parseCredentials } from '@corral/client/internal';
import { type CoordinatorConfig, loadConfiguration, placeOf } from '@corral/coordinator';
import { ConfigStore } from '@corral/live-config';
import { describeScope, documentId, unmarkedSecretsOf, watchInWords } from '@corral/live-config/internal';
import { Perms } from '@corral/model';
import { loadTlsFiles, loadTrustedCertificates } from '@corral/net';
import type { PlatformConfig } from '@corral/platform';
import { loadPlatformConfiguration } from '@corral/platform/internal';
import { decodeText, silentLogger } from '@corral/primitives';
import { readNameCollisions } from '@corral/serving';
import { loadUnservedVersions } from '@corral/xds';
import { existsSync, readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { type ClusterHost, hostsOf, PORTS } from '../../cluster/cluster.js';
import { CommandFailedError } from '../../command.js';
import { ownCertificateProblems } from '../../ensemble/member-state.js';
import { settingsFileOf } from '../../start/program.js';
import { groupsIn } from '../../start/settings-groups.js';
import { type Facts, joinFacts, type PartialFacts } from '../facts.js';
import { askHttp } from '../probes/ask-http.js';
import { readNarrowedTokens } from '../probes/narrowed-tokens.js';
import { isDenied } from '../probes/read-tree.js';
import { surveyAdminPort } from './admin-port.js';
import { type Credentials, surveyClientPort, tlsOptionsOf } from './client-port.js';
import { surveyCoordinator } from './coordinator.js';
import { faultsIn, ifUsable } from './faults.js';
import { surveyPlatform } from './platform.js';

/** Surveys the installation that a configuration file describes. For an invalid file, only its faults are reported. */
export async function surveyFile(path: string, own: Credentials): Promise<Facts> {
  const file = settingsFileOf(path);
  if (file !== path && !existsSync(file))
    throw new CommandFailedError(`no host has run in ${path}; run this on the host's machine, with its own directory`);
  const isYaml = ['.yaml', '.yml'].includes(extname(file).toLowerCase());
  const parts = await (isYaml ? surveyYaml(file, own) : surveyZooCfg(file, own)).catch((error: unknown) => [
    { faults: faultsIn(error, file) },
  ]);
  return joinFacts(isYaml ? 'yaml' : 'zoo.cfg', [...parts, ...(file === path ? [] : await surveyHosts(path))]);
}

async function surveyZooCfg(file: string, own: Credentials): Promise<PartialFacts[]> {
  return withNames(await surveyCoordinator((await loadConfiguration(file)).config, own), own);
}

async function surveyYaml(file: string, own: Credentials): Promise<PartialFacts[]> {
  const groups = groupsIn(file);
  const hasCoordinator = groups.some((group) => group !== 'platform') || groups.length === 0;
  const coordinator = hasCoordinator ? (await loadConfiguration(file)).config : undefined;
  const platform = await loadPlatformConfiguration({ file, environment: process.env });
  const hasPlatform = groups.includes('platform') && platform.enabled !== false;
  const parts = await Promise.all([
    coordinator === undefined ? [] : surveyCoordinator(coordinator, own),
    hasPlatform ? surveyPlatform(platform, file) : [],
    hasPlatform && platform.connect !== undefined ? surveyEnsemble(platform.connect, credentialsOf(platform, own)) : [],
  ]);
  const connectsTo = hasPlatform ? platform.connect : undefined;
  const found = await withNames(
    parts.flat(),
    connectsTo === undefined ? own : credentialsOf(platform, own),
    connectsTo,
    platform,
  );
  const isAnswering = found.some(({ ports = [] }) => ports.some((port) => port.kind === 'client' && port.isAnswering));
  if (!hasPlatform || !isAnswering) return found;
  const { springNamespace, springRoot } = platform;
  // A platform within a server connects to that server.
  const connect = platform.connect ?? found.flatMap(({ trees = [] }) => trees)[0]?.place;
  const mirrors =
    springNamespace === undefined || connect === undefined
      ? []
      : await surveySpringMirror({ connect, ...credentialsOf(platform, own) }, springRoot, file);
  return [...found, ...(await surveyAccess(platform, file)), ...mirrors];
}

/**
 * Asks the cluster's hosts what this one cannot know: whether its clock is wrong, and whether a clone of it runs. Their HTTP ports answer even
 * if our certificate is invalid.
 */
async function surveyHosts(path: string): Promise<PartialFacts[]> {
  const { ClusterDirectory } = await import('../../cluster/cluster-directory.js');
  const { askMember } = await import('../../cluster/change-members.js');
  const directory = new ClusterDirectory(path);
  const hosts = ifUsable(() => hostsOf(directory.readCluster())) ?? [];
  const self = ifUsable(() => directory.readRecord<ClusterHost>('host.json', '').host);
  const tls = ifUsable(directory.tls);
  return Promise.all(
    hosts.map(async (host) => {
      const [answer, member] = await Promise.all([
        askHttp({ host, port: PORTS.http, hasTls: true }, '/health/live'),
        host === self || tls === undefined ? undefined : askMember(host, tls).catch(() => undefined),
      ]);
      const { clockOffsetMs } = answer ?? {};
      return {
        members: [{ place: placeOf(host, PORTS.http), members: undefined, clockOffsetMs, problems: member?.problems }],
      };
    }),
  );
}

/**
 * Tests the platform's own credentials with a read, because a wrong digest password opens a session just like a right one. The operator's
 * credentials are left out, because they would hide the fault.
 */
async function surveyAccess(platform: PlatformConfig, file: string): Promise<PartialFacts[]> {
  const { configRoot, connect, credentialFile } = platform;
  if (connect === undefined || credentialFile === undefined) return [];
  if (!(await isDenied({ connect, ...credentialsOf(platform, {}) }, configRoot))) return [];
  const cause = `the ensemble denies the credentials in ${credentialFile} access to ${configRoot}`;
  return [{ faults: [{ where: `${file} (platform.auth.credentialFile)`, cause, effect: 'no-access' }] }];
}

/** Looks at the ensemble of a connect string. @throws InvalidOptionError */
export async function surveyServers(connect: string, own: Credentials): Promise<Facts> {
  return joinFacts(undefined, await withNames(await surveyEnsemble(connect, own), own, connect));
}

/** Looks at what `corral serve` starts without a file. A platform is optional there. */
export async function surveyDefaults(own: Credentials): Promise<Facts> {
  const { config }: { readonly config: CoordinatorConfig } = await loadConfiguration();
  const platform = await surveyPlatform(await loadPlatformConfiguration({ environment: process.env }));
  const answering = platform.map((facts): PartialFacts => ({
    ...facts,
    ports: facts.ports?.filter(({ isAnswering }) => isAnswering) ?? [],
  }));
  return joinFacts(undefined, await withNames([...(await surveyCoordinator(config, own)), ...answering], own));
}

/** Returns the credentials that the platform itself uses, overridden by those that the operator has given. */
function credentialsOf(platform: PlatformConfig, own: Credentials): Credentials {
  const { connectCaFile: caFile, connectCertFile: certFile, connectKeyFile: keyFile, credentialFile } = platform;
  const auth = ifUsable(() =>
    credentialFile === undefined
      ? []
      : parseCredentials(credentialFile, decodeText(readFileSync(credentialFile), credentialFile)),
  );
  const tls = ifUsable(() => {
    if (caFile === undefined) return undefined;
    if (certFile === undefined) return { ca: loadTrustedCertificates(caFile) };
    return loadTlsFiles({ certFile, keyFile, caFile }).credentials;
  });
  return { auth: auth ?? [], ...(tls !== undefined && { tls }), ...own };
}

/** The defaults of Corral and of Apache ZooKeeper. */
const ADMIN_PORTS = [8180, 8080];

/** Tries the members of an ensemble of which only the hosts are known. @throws InvalidOptionError */
async function surveyEnsemble(connect: string, own: Credentials): Promise<PartialFacts[]> {
  const { hosts } = parseConnectString(connect);
  const names = new Set(hosts.map(({ host }) => host));
  const parts = await Promise.all([
    ...hosts.map(({ host, port }) => surveyClientPort({ host, port, certificateHosts: [host] }, own)),
    ...[...names].flatMap((host) => ADMIN_PORTS.map((port) => surveyAdminPort(host, port))),
  ]);
  const problems = ownCertificateProblems(tlsOptionsOf(own), Date.now());
  return [...parts, { members: [{ place: connect, members: undefined, clockOffsetMs: undefined, problems }] }];
}

const ANSWER_MS_MAX = 10_000;

/** Whether the roles in force leave the mirror at `root` open. An ensemble without roles is reported as a whole. */
async function surveySpringMirror(options: ClientOptions, root: string, where: string): Promise<PartialFacts[]> {
  let client: Client | undefined;
  try {
    client = await Client.connect({ ...options, readOnly: true, logger: silentLogger }, { timeoutMs: ANSWER_MS_MAX });
    const znode = await client.getOrUndefined(ACL_POLICY_PATH, { signal: AbortSignal.timeout(ANSWER_MS_MAX) });
    return znode === undefined || protects(decodeAclPolicy(znode.data), root)
      ? []
      : [{ openMirrors: [{ where, root }] }];
  } catch {
    // Other surveys report an ensemble that is unreachable, or denies these credentials.
    return [];
  } finally {
    await client?.close();
  }
}

/** Without a rule of its own, the root is like any tree that services share. */
export function protects(policy: AclPolicy, root: string): boolean {
  const hasRule = policy.rules.some(({ paths }) => paths.includes(root));
  return hasRule && policy.aclOf(root)!.every(({ perms }) => perms === Perms.all || perms === Perms.read);
}

const NAMES_ANSWER_MS_MAX = 5000;

/**
 * Adds the name collisions, the secrets in plain text and the unserved versions to the facts, if a member has allowed the survey to read its tree. `connect` defaults
 * to that member.
 */
async function withNames(
  found: readonly PartialFacts[],
  own: Credentials,
  connect?: string,
  platform?: PlatformConfig,
): Promise<PartialFacts[]> {
  const [tree] = found.flatMap(({ trees = [] }) => trees);
  if (tree === undefined) return [...found];
  const place = connect ?? tree.place;
  let client: Client | undefined;
  try {
    const options = { connect: place, ...own, readOnly: true, logger: silentLogger };
    client = await Client.connect(options, { timeoutMs: NAMES_ANSWER_MS_MAX });
    const collisions = await readNameCollisions(client, AbortSignal.timeout(NAMES_ANSWER_MS_MAX));
    const roots = platform ?? (await loadPlatformConfiguration({ environment: {} }));
    const { readUnservedVersions } = await loadUnservedVersions();
    // Credentials may read the names and not the configuration.
    const unservedVersions = await readUnservedVersions(client, roots, AbortSignal.timeout(NAMES_ANSWER_MS_MAX)).catch(
      () => [],
    );
    const plainSecrets = await readPlainSecrets(client, roots.configRoot).catch(() => []);
    const narrowedTokens = await readNarrowedTokens(client, roots.registryRoot).catch(() => []);
    const suspects = await readSuspects(client, roots.configRoot).catch(() => []);
    return [...found, { names: [{ place, collisions }], narrowedTokens, plainSecrets, suspects, unservedVersions }];
  } catch {
    // A secured ensemble is meant to show nothing to a survey without a login, so that is no finding.
    return own.auth?.length ? [...found, { names: [{ place, collisions: undefined }] }] : [...found];
  } finally {
    await client?.close();
  }
}

async function readSuspects(client: Client, root: string): Promise<Facts['suspects']> {
  const store = new ConfigStore(client, { root });
  const found: Facts['suspects'][number][] = [];
  for (const scope of await store.listScopes()) {
    // Credentials may read only some of the scopes.
    const { watch } = (await store.status(scope).catch(() => undefined)) ?? {};
    if (watch?.isStanding === true) found.push({ scope: describeScope(scope), text: watchInWords(watch) });
  }
  return found;
}

/** Finds the values of the current releases that would be encrypted if they were published now. */
async function readPlainSecrets(client: Client, root: string): Promise<Facts['plainSecrets']> {
  const store = new ConfigStore(client, { root });
  const found: Facts['plainSecrets'][number][] = [];
  for (const scope of await store.listScopes()) {
    const keys: string[] = [];
    // Credentials may read only some of the scopes.
    for (const key of await store.listDocuments(scope).catch(() => [])) {
      const document = await store.getDocument(scope, key, { decrypt: false });
      keys.push(...unmarkedSecretsOf(document).map(({ pointer }) => documentId(key) + pointer));
    }
    if (keys.length > 0) found.push({ scope: describeScope(scope), keys });
  }
  return found;
}
