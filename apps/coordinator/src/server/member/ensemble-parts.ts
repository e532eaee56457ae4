import { type EnsembleOptions, type MemberOptions, quorumsOf, serverIdsOf } from '@corral/member';
import { type EnsembleServers, formatEnsemble, parseEnsemble } from '@corral/model';
import {
  AllowList,
  DEFAULT_PEER_LIMITS,
  ElectionNetwork,
  type PeerEndpoint,
  type PeerLimits,
  QuorumNetwork,
} from '@corral/net';
import type { Audit, Logger, ServerId } from '@corral/primitives';
import { Quarantine, replaceFile } from '@corral/storage';
import { type LostData, timingOf, type Timing, type TimingSettings } from '@corral/zab';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import type { EnsembleConfig } from '../../configuration/ensemble-config.js';
import type { MemberMetrics } from '../../metrics/member-metrics.js';
import { memberFilesOf, type StorageLayout } from '../files/storage-layout.js';
import type { ClientPorts } from '../ports/client-ports.js';
import { listenWithRetry, memberListenHostOf } from '../ports/listen-with-retry.js';
import { SelfHealingMember } from '../repair/self-healing-member.js';
import { REPLICA_TICK_MS } from './replica-ticks.js';
import type { TreeCare } from '../repair/tree-care.js';
import type { EnsembleSecret } from '../security/ensemble-secret.js';
import { openPeerSecurity } from '../security/peer-security.js';
import type { SharedPorts } from './lone-member.js';
import { endpointsOf, MemberChanges } from './member-changes.js';
import type { DuplicateIds } from './duplicate-ids.js';
import { openMemberFiles } from './open-member-files.js';
import type { ServedMember } from './served-member.js';

/** An election takes less; ZooKeeper waits as long before it takes a member for cut off. */
const READ_ONLY_GRACE_MS_MIN = 2000;

/** The parts of an ensemble member around the member itself. */
export interface EnsembleInputs {
  readonly config: CoordinatorConfig;
  readonly ensemble: EnsembleConfig;
  readonly memberOptions: MemberOptions;
  /** Undefined without `ensemble.secretFile`. */
  readonly secret: EnsembleSecret | undefined;
  readonly layout: StorageLayout;
  readonly ports: SharedPorts;
  readonly metrics: MemberMetrics;
  readonly duplicateIds: DuplicateIds;
  readonly care: TreeCare;
  readonly storageLogger: Logger;
  readonly peersLogger: Logger;
  /** For members that were rejected. */
  readonly audit: Audit;
  readonly moveClients: ClientPorts['move'];
  /** Aborted when the server stops while it starts. */
  readonly stopping: AbortSignal;
}

/** Opens a member of an ensemble over its files, listens for the others, and begins to look for a leader. */
export async function openEnsembleMember(inputs: EnsembleInputs): Promise<ServedMember> {
  const { care, config, ensemble, layout, peersLogger, storageLogger } = inputs;
  // The last committed members. A member that has given up its tree must not fall back to those of its start.
  let servers: EnsembleServers = ensemble;
  const hasOnlyCopy = (): boolean => quorumsOf(servers).isQuorum((id) => id === ensemble.serverId);
  const quarantine = new Quarantine(memberFilesOf(layout));
  checkLogDirectory(layout, () => {
    if (hasOnlyCopy()) return;
    storageLogger('warn', 'found a new log directory; this member synchronizes before it votes', {
      directory: layout.logDirectory,
    });
    quarantine.logLost('the log directory was replaced');
  });
  const configured = (committed: string, proposed: string | undefined): void => {
    if (config.reconfigEnabled) servers = parseEnsemble(committed) ?? servers;
    changes.configured(committed, proposed);
  };
  const healing: SelfHealingMember = new SelfHealingMember({
    open: (guard, damaged) => {
      const options = ensembleOptions(inputs, servers, quarantine.lostData);
      return openMemberFiles(inputs, { options, quarantine, election, quorum, configured, guard, damaged });
    },
    hasOnlyCopy,
    quarantine,
    care,
    logger: storageLogger,
  });
  const { allowList, election, quorum, security } = openNetworks(inputs, healing);
  const { moveClients } = inputs;
  const changes = new MemberChanges({
    config,
    ensemble,
    allowList,
    election,
    quorum,
    moveClients,
    logger: peersLogger,
  });
  await healing.openFiles();
  const retry = { attemptsMax: config.ownAddressAttemptsMax, signal: inputs.stopping, logger: peersLogger };
  await listenWithRetry(() => quorum.listen(), retry);
  await listenWithRetry(() => election.listen(), retry);
  changes.opened();
  const timing = replicaTiming(config);
  healing.start((timing.heartbeat ?? timing).pingTicks, () => {
    election.close();
    quorum.close();
    security.identity?.close();
  });
  return healing;
}

function openNetworks(inputs: EnsembleInputs, healing: SelfHealingMember) {
  const { config, ensemble, peersLogger: logger } = inputs;
  const { allowList, limits, members, listenHost } = networkOptions(config, ensemble);
  const serverId = ensemble.serverId as ServerId;
  const security = openPeerSecurity(inputs);
  const election = new ElectionNetwork(
    { serverId, members, acceptsUnknown: config.reconfigEnabled, listenHost, limits, random: Math.random },
    {
      allowList,
      security: security.election,
      logger,
      onNotification: (from, notification) => healing.withMember(({ peers }) => peers.notification(from, notification)),
      onConnected: (peer) => healing.peerChanged(peer, true),
      onDisconnected: (peer) => healing.peerChanged(peer, false),
      onReplaced: (peer) => inputs.duplicateIds.replaced(peer, performance.now()),
    },
  );
  const quorum = new QuorumNetwork(
    { serverId, members, listenHost, limits },
    { allowList, security: security.quorum, logger, accept: (open) => healing.acceptLearner(open) },
  );
  return { allowList, election, quorum, security };
}

function networkOptions(
  config: CoordinatorConfig,
  ensemble: EnsembleConfig,
): { allowList: AllowList; limits: PeerLimits; members: PeerEndpoint[]; listenHost: string | undefined } {
  const hosts = config.peerAddresses.flatMap((word) =>
    word === 'members' ? ensemble.members.flatMap(({ addresses }) => addresses.map(({ host }) => host)) : [word],
  );
  const allowsAll = config.peerAddresses.includes('*');
  return {
    allowList: new AllowList({ hosts, allowsAll, monotonicMs: () => performance.now() }),
    limits: { ...DEFAULT_PEER_LIMITS, connectTimeoutMs: config.peerConnectTimeoutMs },
    members: endpointsOf(ensemble.members),
    listenHost: config.quorumListensEverywhere
      ? undefined
      : memberListenHostOf(ensemble.self.addresses.map(({ host }) => host)),
  };
}

function replicaTiming(config: CoordinatorConfig): Timing {
  return timingOf({
    tickMs: REPLICA_TICK_MS,
    tickTimeMs: config.tickMs,
    initLimit: config.initLimitTicks,
    syncLimit: config.syncLimitTicks,
    votesWithoutData: config.votesWithoutData,
    heartbeat: heartbeatOf(config),
  });
}

function ensembleOptions(
  { config, ensemble, memberOptions }: EnsembleInputs,
  servers: EnsembleServers,
  lostData: LostData | undefined,
): EnsembleOptions {
  const serverId = ensemble.serverId as ServerId;
  const configText = formatEnsemble(servers);
  return {
    ...memberOptions,
    serverId,
    configText,
    leaderServes: config.leaderServes,
    readOnlyGraceMs: config.readOnlyModeEnabled ? Math.max(READ_ONLY_GRACE_MS_MIN, config.tickMs) : undefined,
    reconfigEnabled: config.reconfigEnabled,
    standaloneEnabled: config.standaloneEnabled,
    replica: {
      serverId,
      lostData,
      isFounded: config.isFounded,
      quorums: quorumsOf(servers),
      observers: serverIdsOf(servers, 'observer'),
      timing: replicaTiming(config),
      config: Buffer.from(configText),
    },
  };
}

/** A peer is given up when it has missed this many of the heartbeats that an operator has set. */
const HEARTBEATS_MISSED_MAX = 8;
const INTERVAL_MS = 100;
/** A grant of a default session outlasts more than 5 s without a leader, which leaves time for the election and for reconnecting. */
const TIMEOUT_MS_MIN = 1000;
/** An operator who has raised `syncLimit` for a slow network gets a longer timeout in proportion. */
const SYNC_LIMIT_SHARE = 0.1;
/** A stalled follower holds up no write, and dropping it disconnects its clients, so a leader waits this many times as long. */
const LEADER_PATIENCE = 3;

/** Returns the heartbeat between Corral's members, or `undefined` if ZooKeeper's timeouts apply, as they always do towards its members. */
export function heartbeatOf({
  heartbeatMs,
  syncLimitTicks,
  tickMs,
}: Pick<CoordinatorConfig, 'heartbeatMs' | 'syncLimitTicks' | 'tickMs'>): TimingSettings['heartbeat'] {
  if (heartbeatMs > 0) return { intervalMs: heartbeatMs, timeoutMs: heartbeatMs * HEARTBEATS_MISSED_MAX };
  const syncLimitMs = tickMs * syncLimitTicks;
  if (heartbeatMs === 0 || syncLimitMs <= TIMEOUT_MS_MIN) return undefined;
  const timeoutMs = Math.max(TIMEOUT_MS_MIN, syncLimitMs * SYNC_LIMIT_SHARE);
  return {
    // Clients count on their followers reporting them every half tick.
    intervalMs: Math.min(INTERVAL_MS, tickMs / 2),
    timeoutMs,
    learnerTimeoutMs: Math.min(syncLimitMs, timeoutMs * LEADER_PATIENCE),
  };
}

const MARK_FILE = 'separate-log';
const MARK = Buffer.from(
  'The data directory and the log directory each have this file. It reveals a replaced log disk.\n',
);

/**
 * Calls `lost` if `dataLogDir` is another directory than at the last start, and marks both directories. An empty log alone proves nothing: it is
 * also empty after a snapshot.
 */
function checkLogDirectory({ homeDirectory, logDirectory }: StorageLayout, lost: () => void): void {
  const besideTree = join(homeDirectory, MARK_FILE);
  const besideLog = join(dirname(logDirectory), MARK_FILE);
  if (besideTree === besideLog) return;
  if (existsSync(besideTree) && !existsSync(besideLog)) lost();
  for (const file of [besideLog, besideTree]) if (!existsSync(file)) replaceFile(file, MARK);
}
