import {
  type Companion,
  type CoordinatorConfig,
  type MemberPlace,
  type OpenTokens,
  serve as serveCoordinator,
  type StartCompanion,
  StartFailedError,
} from '@corral/coordinator';
import type { PlatformConfig } from '@corral/platform';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailedError } from '../../command.js';
import { openAudit } from '../../open-audit.js';
import { mayHavePlatform } from '../../start/program.js';

/** Starts a server, and the platform beside it. @throws StartFailedError, ConfigurationError */
export async function runServer(file: string | undefined): Promise<void> {
  if (file !== undefined && ['host.json', 'cluster.json'].some((name) => existsSync(join(file, name)))) {
    const { prepareHost } = await import('../../cluster/host/prepare-host.js');
    const host = await prepareHost(file);
    // Loading takes about as long as the others wait for a heartbeat, so it must be over before this member can lead.
    await import('@corral/platform');
    return serveCoordinator(
      host.file,
      async (member) => host.around(await preparePlatform(host.file, member)),
      openTokens,
    );
  }
  const prepare = async (member: CoordinatorConfig): Promise<StartCompanion | undefined> => {
    const startPlatform = mayHavePlatform(file) ? await preparePlatform(file, member) : undefined;
    if ((member.initialRolesFile ?? member.initialRolesAuthFile) === undefined) return startPlatform;
    return (await import('../../acls/initial-roles.js')).withInitialRoles(member, startPlatform);
  };
  await serveCoordinator(file, prepare, openTokens);
}

/** Without a file, there is a platform; with one, it has to ask for it. */
async function preparePlatform(
  file: string | undefined,
  member: CoordinatorConfig,
): Promise<StartCompanion | undefined> {
  const { checkPlatformFiles, loadPlatformConfiguration } = await import('@corral/platform/internal');
  const config = await loadPlatformConfiguration({ file, environment: process.env });
  if (file !== undefined && config.enabled === undefined) {
    const { groupsIn } = await import('../../start/settings-groups.js');
    if (groupsIn(file).includes('platform'))
      console.error(`corral: no platform starts, because ${file} lacks platform.enabled`);
  }
  if (!(config.enabled ?? file === undefined)) return undefined;
  await checkPlatformFiles(config);
  const { ensureKeyFile, keyFileIn } = await import('../../keys/generated-key.js');
  const generatedKeyFile = keyFileIn(member.dataDirectory);
  const hasKeys = config.keyFile !== undefined || Boolean(process.env['CORRAL_CONFIG_KEYS']?.trim());
  return (place) => {
    // The platforms of an ensemble need one key between them, which none of them can make up by itself.
    if (!hasKeys && member.ensemble === undefined) ensureKeyFile(member.dataDirectory);
    return startPlatformBeside(existsSync(generatedKeyFile) ? { ...config, generatedKeyFile } : config, place);
  };
}

/** The ZooKeeper port accepts the tokens of the platform, without the platform. */
const openTokens: OpenTokens = async (file, logger) => {
  const { TokenFileError, TokenFileStore } = await import('@corral/platform/internal');
  try {
    const tokens = new TokenFileStore(file, logger);
    return {
      ofToken: (token) => tokens.find(token),
      ofCertificate: (subject) => tokens.findByCertificate(subject),
      isCurrent: (holder) => tokens.isCurrent(holder),
      close: () => {
        tokens.close();
      },
    };
  } catch (error) {
    if (!(error instanceof TokenFileError)) throw error;
    throw new StartFailedError(error.message, { cause: error });
  }
};

/** Loaded late, so that clients of the member do not wait for it. */
async function startPlatformBeside(config: PlatformConfig, member: MemberPlace): Promise<Companion> {
  const { connect, home: memberHome, scrape: scrapeMember, tls } = member;
  const { PlatformStartError, startEmbeddedPlatform } = await import('@corral/platform');
  try {
    return await startEmbeddedPlatform({ ...config, memberHome, scrapeMember }, { connect, memberTls: tls }, openAudit);
  } catch (error) {
    if (!(error instanceof PlatformStartError)) throw error;
    throw new CommandFailedError(error.message, { cause: error });
  }
}
