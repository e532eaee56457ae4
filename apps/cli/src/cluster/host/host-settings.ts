import { isLoopback } from '@corral/primitives';
import { resolve } from 'node:path';
import { parse } from 'yaml';
import { durationMs } from '../../command-line/parsers.js';
import { CommandFailedError } from '../../command.js';
import { memberSettings, platformSettings, type Settings } from '../../production/secured-settings.js';
import type { ClusterDirectory } from '../cluster-directory.js';
import { type Cluster, type ClusterHost, connectStringOf, identityOf, peerAddressOf, PORTS } from '../cluster.js';

export interface BackupSchedule {
  readonly directory: string;
  /** With 0, the host takes no backups. */
  readonly everyMs: number;
  readonly keepMs: number;
}

/** The optional file `settings.yaml`: any settings of a corral.yaml, and the group `backup`. */
export interface OwnSettings {
  readonly overrides: Settings;
  readonly backup: BackupSchedule;
}

const isGroup = (value: unknown): value is Settings =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** @throws CommandFailedError */
export function parseOwnSettings(file: string, text: string): OwnSettings {
  try {
    const settings: unknown = parse(text) ?? {};
    if (!isGroup(settings)) throw new Error('holds no settings; allowed: "key: value" lines');
    const { backup = {}, ...overrides } = settings;
    if ('members' in overrides) throw new Error('members cannot be set here; use "corral cluster add"');
    const {
      directory = 'backups',
      every = '1h',
      keep = '7d',
      ...others
    } = isGroup(backup) ? backup : ({ backup } as Settings);
    if (typeof directory !== 'string' || Object.keys(others).length > 0)
      throw new Error('backup is invalid; allowed: directory, every and keep below it');
    const everyMs = every === 'never' ? 0 : durationOf('every', every);
    return {
      overrides,
      backup: { directory: resolve(file, '..', directory), everyMs, keepMs: durationOf('keep', keep) },
    };
  } catch (cause) {
    throw new CommandFailedError(`${file}: ${(cause as Error).message}`, { cause });
  }
}

function durationOf(key: string, value: unknown): number {
  if (typeof value === 'string' && /^[1-9]\d{0,4}[smhd]$/.test(value)) return durationMs(value);
  throw new Error(`backup.${key} is ${JSON.stringify(value)}; allowed: a duration such as 30m, 6h or 7d`);
}

export function mergeSettings(base: Settings, overrides: Settings): Settings {
  const merged = { ...base };
  for (const [key, value] of Object.entries(overrides)) {
    const below = base[key];
    // An empty group, such as one whose lines are commented out, must not remove the settings that secure the host.
    if (value !== null) merged[key] = isGroup(value) && isGroup(below) ? mergeSettings(below, value) : value;
  }
  return merged;
}

/** Returns the corral.yaml of a host. A host with a loopback address listens only there, so that several can share a machine. */
export function hostSettings(
  directory: ClusterDirectory,
  cluster: Cluster,
  self: ClusterHost,
  hasIpv6: boolean,
): Settings {
  const isLocal = isLoopback(self.host);
  const everywhere = hasIpv6 ? '::' : '0.0.0.0';
  const layout = {
    address: isLocal ? self.host : everywhere,
    directory: directory.path,
    secretsDirectory: directory.pathOf('generated'),
    dataDirectory: directory.pathOf('data'),
  };
  const peers = cluster.members.filter(({ host, id }) => host !== self.host || id === self.id);
  const member = memberSettings(layout, {
    serverId: self.id,
    clientPort: PORTS.clients,
    superDigest: identityOf(cluster, 'operator').entry.replace(/^digest:/, ''),
    // These lines only lead to the cluster, whose own list then counts. A host that is no member yet must not vote meanwhile.
    members: {
      [self.id]: `${peerAddressOf(self.host)}:observer`,
      ...Object.fromEntries(peers.map(({ host, id }) => [id, peerAddressOf(host)])),
    },
    admin: { address: isLocal ? self.host : '127.0.0.1' },
  });
  const platform = platformSettings(layout, connectStringOf([self.host]), [self.host, ...cluster.record.names]);
  return mergeSettings(
    { ...member, platform },
    {
      ensemble: { listenOnAllAddresses: !isLocal, standaloneEnabled: false, founded: cluster.isFounded },
      platform: { enabled: true, auth: { storedTokens: true } },
    },
  );
}
