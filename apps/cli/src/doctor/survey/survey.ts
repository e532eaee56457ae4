import { type CoordinatorConfig, loadConfiguration, placeOf } from '@corral/coordinator';
import type { PlatformConfig } from '@corral/platform';
import { loadPlatformConfiguration } from '@corral/platform/internal';
import { parseCredentials } from '@corral/client/internal';
import { loadTlsFiles, loadTrustedCertificates } from '@corral/net';
import { decodeText } from '@corral/primitives';
import { existsSync, readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { hostsOf, PORTS } from '../../cluster/cluster.js';
import { CommandFailedError } from '../../command.js';
import { settingsFileOf } from '../../start/program.js';
import { groupsIn } from '../../start/settings-groups.js';
import { type Facts, joinFacts, type PartialFacts } from '../facts.js';
import { askHttp } from '../probes/ask-http.js';
import { isDenied } from '../probes/read-tree.js';
import type { Credentials } from './client-port.js';
import { surveyCoordinator } from './coordinator.js';
import { surveyEnsemble } from './ensemble.js';
import { faultsIn, ifUsable } from './faults.js';
import { withNames } from './names.js';
import { surveyPlatform } from './platform.js';
import { surveySpringMirror } from './spring-mirror.js';

/** Surveys the installation that a configuration file describes. For an invalid file, only its faults are reported. */
export async function surveyFile(path: string, own: Credentials): Promise<Facts> {
  const file = settingsFileOf(path);
  if (file !== path && !existsSync(file))
    throw new CommandFailedError(`no host has run in ${path}; run this on the host's machine, with its own directory`);
  const isYaml = ['.yaml', '.yml'].includes(extname(file).toLowerCase());
  const parts = await (isYaml ? surveyYaml(file, own) : surveyZooCfg(file, own)).catch((error: unknown) => [
    { faults: faultsIn(error, file) },
  ]);
  return joinFacts(isYaml ? 'yaml' : 'zoo.cfg', [...parts, ...(file === path ? [] : await surveyClocks(path))]);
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

/** A host's own ports share this machine's clock, so the other hosts are asked. Their HTTP ports answer even if our certificate is invalid. */
async function surveyClocks(directory: string): Promise<PartialFacts[]> {
  const { ClusterDirectory } = await import('../../cluster/cluster-directory.js');
  const hosts = ifUsable(() => hostsOf(new ClusterDirectory(directory).readCluster())) ?? [];
  return Promise.all(
    hosts.map(async (host) => {
      const answer = await askHttp({ host, port: PORTS.http, hasTls: true }, '/health/live');
      return {
        members: [{ place: placeOf(host, PORTS.http), members: undefined, clockOffsetMs: answer?.clockOffsetMs }],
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
