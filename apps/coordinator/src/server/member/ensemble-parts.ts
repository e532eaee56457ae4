import { type EnsembleOptions, type MemberOptions, quorumsOf, serverIdsOf } from '@corral/member';
import {
  AllowList,
  DEFAULT_PEER_LIMITS,
  ElectionNetwork,
  type PeerEndpoint,
  type PeerLimits,
  QuorumNetwork,
} from '@corral/net';
import type { ServerId } from '@corral/primitives';
import { type LostData, timingOf } from '@corral/zab';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import type { EnsembleConfig } from '../../configuration/ensemble-config.js';
import { type EnsembleServers, formatEnsemble, parseEnsemble } from '@corral/model';
import type { Audit, Logger } from '@corral/primitives';
import { Quarantine } from '@corral/storage';
import type { MemberMetrics } from '../../metrics/member-metrics.js';
import type { ClientPorts } from '../ports/client-ports.js';
import type { EnsembleSecret } from '../security/ensemble-secret.js';
import { heartbeatOf } from './heartbeat.js';
import { memberListenHostOf } from '../ports/listen-address.js';
import { listenWithRetry } from '../ports/listen-with-retry.js';
import type { SharedPorts } from './lone-member.js';
import { checkLogDirectory } from '../files/lost-log.js';
import { openMemberFiles } from './open-member-files.js';
import { REPLICA_TICK_MS, SelfHealingMember } from '../repair/self-healing-member.js';
import type { ServedMember } from './served-member.js';
import { endpointsOf, MemberChanges } from './member-changes.js';
import { openPeerSecurity } from '../security/peer-security.js';
import { memberFilesOf, type StorageLayout } from '../files/storage-layout.js';
import type { TreeCare } from '../repair/tree-care.js';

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
  healing.start(() => {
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
      quorums: quorumsOf(servers),
      observers: serverIdsOf(servers, 'observer'),
      timing: timingOf({
        tickMs: REPLICA_TICK_MS,
        tickTimeMs: config.tickMs,
        initLimit: config.initLimitTicks,
        syncLimit: config.syncLimitTicks,
        votesWithoutData: config.votesWithoutData,
        heartbeat: heartbeatOf(config),
      }),
      config: Buffer.from(configText),
    },
  };
}
