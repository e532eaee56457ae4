import { SERVER_ID_MAX } from '@corral/model';
import { AuthenticationSettings } from './authentication-settings.js';
import {
  AddressSetting,
  ChoiceSetting,
  FlagSetting,
  IntegerSetting,
  settings,
  TextSetting,
  WordsSetting,
} from './setting.js';
import { TlsGroup, TlsSettings } from './tls-settings.js';

const PORT = { min: 0, max: 65_535 };
const INT32_MAX = 2_147_483_647;
const DAY_MS = 86_400_000;
const DIRECTORY = /\S/;

/**
 * Everything that can be configured, with its default, its name in both kinds of file and what is allowed.
 * A setting that is `undefined` by default takes a value that depends on others: `coordinatorConfigOf` works it out.
 */
export class CoordinatorSettings extends AuthenticationSettings {
  /** The unit of time that session timeouts are counted in by default. */
  @IntegerSetting({ zooCfg: 'tickTime', yaml: 'tickMs' }, { min: 1, max: DAY_MS })
  tickMs = 2_000;

  @TextSetting({ zooCfg: 'dataDir', yaml: 'data.directory' }, DIRECTORY, 'a directory')
  dataDirectory: string | undefined = undefined;

  /** The transaction log, when it has a disk of its own. */
  @TextSetting({ zooCfg: 'dataLogDir', yaml: 'data.logDirectory' }, DIRECTORY, 'a directory')
  logDirectory: string | undefined = undefined;

  /** Off: a missing data directory stops the start. */
  @FlagSetting({ zooCfg: 'datadir.autocreate', yaml: 'data.createDirectories' })
  directoriesCreated = true;

  @IntegerSetting({ zooCfg: 'fsync.warningthresholdms', yaml: 'data.logSyncWarningMs' }, { min: 1, max: DAY_MS })
  logSyncWarningMs = 1_000;

  /** 0: any free port, which the start line names. */
  @IntegerSetting({ zooCfg: 'clientPort', yaml: 'clients.port' }, PORT)
  clientPort = 2_181;

  @AddressSetting({ zooCfg: 'clientPortAddress', yaml: 'clients.address' })
  clientAddress: string | undefined = undefined;

  /** Off: clients connect by TLS only, at `clientTlsPort`. */
  @FlagSetting({ zooCfg: 'corral.plainClientPort', yaml: 'clients.plainEnabled' })
  plainClientsEnabled = true;

  /** Undefined: there is no port for TLS alone. */
  @IntegerSetting({ zooCfg: 'secureClientPort', yaml: 'clients.tlsPort' }, PORT)
  clientTlsPort: number | undefined = undefined;

  /** Undefined: the same as `clientAddress`. */
  @AddressSetting({ zooCfg: 'secureClientPortAddress', yaml: 'clients.tlsAddress' })
  clientTlsAddress: string | undefined = undefined;

  /** On: `clientPort` takes connections with TLS and without. */
  @FlagSetting({ zooCfg: 'client.portUnification', yaml: 'clients.portUnification' })
  clientPortUnification = false;

  @TlsGroup({ zooCfg: 'ssl.', yaml: 'tls' })
  tls = new TlsSettings();

  /** 0: no limit. */
  @IntegerSetting({ zooCfg: 'maxClientCnxns', yaml: 'clients.connectionsPerAddressMax' }, { min: 0, max: INT32_MAX })
  connectionsPerAddressMax = 60;

  /** 0: no limit. */
  @IntegerSetting({ zooCfg: 'maxCnxns', yaml: 'clients.connectionsMax' }, { min: 0, max: INT32_MAX })
  connectionsMax = 0;

  /** How long a frame may be; also the bound for a znode's data. */
  @IntegerSetting({ zooCfg: 'jute.maxbuffer', yaml: 'clients.frameBytesMax' }, { min: 1_024, max: 1_073_741_824 })
  frameBytesMax = 0xf_ffff;

  /** Requests of one connection that may wait for an answer before no more are read from it. */
  @IntegerSetting(
    { zooCfg: 'globalOutstandingLimit', yaml: 'clients.outstandingRequestsMax' },
    { min: 1, max: INT32_MAX },
  )
  outstandingRequestsMax = 1_000;

  /** Requests of one user, or of one session without a login, at one member; 0: no limit. */
  @IntegerSetting(
    { zooCfg: 'corral.requestsPerSecondMax', yaml: 'clients.requestsPerSecondMax' },
    { min: 0, max: INT32_MAX },
  )
  requestsPerSecondMax = 0;

  /** The same for the bytes of requests and of what is read; 0: no limit. */
  @IntegerSetting({ zooCfg: 'corral.bytesPerSecondMax', yaml: 'clients.bytesPerSecondMax' }, { min: 0, max: INT32_MAX })
  bytesPerSecondMax = 0;

  /** -1: two ticks. */
  @IntegerSetting({ zooCfg: 'minSessionTimeout', yaml: 'sessions.timeoutMsMin' }, { min: -1, max: INT32_MAX })
  sessionTimeoutMsMin = -1;

  /** -1: twenty ticks. */
  @IntegerSetting({ zooCfg: 'maxSessionTimeout', yaml: 'sessions.timeoutMsMax' }, { min: -1, max: INT32_MAX })
  sessionTimeoutMsMax = -1;

  /** `srvr` is always answered. */
  @WordsSetting(
    { zooCfg: '4lw.commands.whitelist', yaml: 'fourLetterWords' },
    // ZooKeeper ignores words that do not exist, and public files have some: config, reconfig.
    /^(\*|[a-z]+)$/,
    'four-letter words with commas between them, or * for all',
  )
  fourLetterWords: readonly string[] = ['srvr'];

  @FlagSetting({ zooCfg: 'admin.enableServer', yaml: 'admin.enabled' })
  adminEnabled = true;

  @IntegerSetting({ zooCfg: 'admin.serverPort', yaml: 'admin.port' }, PORT)
  adminPort = 8_180;

  @AddressSetting({ zooCfg: 'admin.serverAddress', yaml: 'admin.address' })
  adminAddress = '127.0.0.1';

  /** On: the admin pages take HTTPS only, with the certificates of the members or, without those, of the client port. */
  @FlagSetting({ zooCfg: 'admin.forceHttps', yaml: 'admin.httpsEnabled' })
  adminHttpsEnabled = false;

  /** On: only clients with a certificate of a trusted CA get the admin pages. */
  @FlagSetting({ zooCfg: 'admin.needClientAuth', yaml: 'admin.clientAuthRequired' })
  adminClientAuthRequired = false;

  /** Names by which browsers may call the admin pages, beside those of the members, names without a dot and IP addresses. */
  @WordsSetting(
    { zooCfg: 'corral.admin.hostNames', yaml: 'admin.hostNames' },
    /^(\*|\.?[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*)$/,
    'names such as zk1.example.net, .example.net for all below it, or *',
  )
  adminHostNames: readonly string[] = [];

  /** On: every client may do everything, whatever the ACLs say. */
  @FlagSetting({ zooCfg: 'skipACL', yaml: 'security.aclChecksSkipped' })
  aclChecksSkipped = false;

  /** On: a write over the quota is refused. Off: it is logged. */
  @FlagSetting({ zooCfg: 'enforceQuota', yaml: 'quotasEnforced' })
  quotasEnforced = false;

  /** TTL znodes. Apache has them off, and Corral's own formats have room for them anyway. */
  @FlagSetting({ zooCfg: 'extendedTypesEnabled', yaml: 'extendedTypesEnabled' })
  extendedTypesEnabled = true;

  /** How many ticks a follower may take to connect to its leader and to catch up with it. */
  @IntegerSetting({ zooCfg: 'initLimit', yaml: 'ensemble.initLimitTicks' }, { min: 1, max: 100_000 })
  initLimitTicks = 10;

  /** How many ticks a member may be silent before the others go on without it. */
  @IntegerSetting({ zooCfg: 'syncLimit', yaml: 'ensemble.syncLimitTicks' }, { min: 1, max: 100_000 })
  syncLimitTicks = 5;

  /**
   * A member without data may have lost its disk. By default it waits until the others elect a leader. On: it votes when they have none within
   * `initLimitTicks`, which can lose acknowledged writes.
   */
  @FlagSetting({ zooCfg: 'db.autocreate', yaml: 'ensemble.votesWithoutData' })
  votesWithoutData = false;

  /** On: the ensemble has served before, so members without data never found an empty one. A host of `corral cluster` sets it by itself. */
  @FlagSetting({ zooCfg: 'corral.founded', yaml: 'ensemble.founded' })
  isFounded = false;

  /** How long a connection to another member may take to come up. */
  @IntegerSetting({ zooCfg: 'cnxTimeout', yaml: 'ensemble.connectTimeoutMs' }, { min: 1, max: DAY_MS })
  peerConnectTimeoutMs = 5_000;

  /** On: the ports for other members listen at every address of this machine, not only at the member's own. */
  @FlagSetting({ zooCfg: 'quorumListenOnAllIPs', yaml: 'ensemble.listenOnAllAddresses' })
  quorumListensEverywhere = false;

  /** How often a member tries to listen at its own address while it has none, once a second; 0: no limit. */
  @IntegerSetting(
    { zooCfg: 'electionPortBindRetry', yaml: 'ensemble.ownAddressAttemptsMax' },
    { min: 0, max: INT32_MAX },
  )
  ownAddressAttemptsMax = 3;

  /** Off: the only member of a list is an ensemble of one. On: it stands alone, and others cannot follow it. */
  @FlagSetting({ zooCfg: 'standaloneEnabled', yaml: 'ensemble.standaloneEnabled' })
  standaloneEnabled = true;

  /** On: clients may change the members of the ensemble while it runs. */
  @FlagSetting({ zooCfg: 'reconfigEnabled', yaml: 'ensemble.reconfigEnabled' })
  reconfigEnabled = false;

  /** Who may connect to the ports for other members: `members`, addresses or names, or `*` for any. */
  @WordsSetting(
    { zooCfg: 'corral.peerAddresses', yaml: 'ensemble.peerAddresses' },
    /^(\*|[A-Za-z0-9._:-]+)$/,
    'members (the addresses of the members), addresses or names with commas between them, or * for any',
  )
  peerAddresses: readonly string[] = ['members'];

  /** On: members connect to each other by TLS. */
  @FlagSetting({ zooCfg: 'sslQuorum', yaml: 'ensemble.tlsEnabled' })
  quorumTlsEnabled = false;

  /** On: members accept connections with TLS and without, while TLS is introduced one member after the other. */
  @FlagSetting({ zooCfg: 'portUnification', yaml: 'ensemble.portUnification' })
  quorumPortUnification = false;

  /** Off: any certificate of a trusted CA makes a member, whatever host it names. */
  @FlagSetting({ zooCfg: 'ssl.quorum.hostnameVerification', yaml: 'ensemble.hostnameVerification' })
  quorumHostsVerified = true;

  /** Without a `certFile` that of `tls` is used. */
  @TlsGroup({ zooCfg: 'ssl.quorum.', yaml: 'ensemble.tls' })
  quorumTls = new TlsSettings();

  /** A file with a secret that all members have. Members prove to each other that they know it. */
  @TextSetting({ zooCfg: 'corral.ensembleSecretFile', yaml: 'ensemble.secretFile' }, /\S/, 'a file')
  ensembleSecretFile: string | undefined = undefined;

  /** Off: members without the secret are accepted as well, while the secret is introduced one member after the other. */
  @FlagSetting({ zooCfg: 'corral.ensembleSecretRequired', yaml: 'ensemble.secretRequired' })
  ensembleSecretRequired = true;

  /** Off: the leader serves no clients and has its time for the followers. */
  @FlagSetting({ zooCfg: 'leaderServes', yaml: 'ensemble.leaderServes' })
  leaderServes = true;

  /** The interval of heartbeats between Corral members. -1: chosen by `heartbeatOf`. 0: half a tick, as ZooKeeper has it. */
  @IntegerSetting({ zooCfg: 'corral.heartbeatMs', yaml: 'ensemble.heartbeatMs' }, { min: -1, max: DAY_MS })
  heartbeatMs = -1;

  /** How often the members compare their trees; 0: never. */
  @IntegerSetting(
    { zooCfg: 'corral.treeCheckIntervalMs', yaml: 'ensemble.treeCheckIntervalMs' },
    { min: 0, max: DAY_MS },
  )
  treeCheckIntervalMs = 600_000;

  /** The pause between two scrubs, which verify every record of the tree's file. 0: only one, after the start. */
  @IntegerSetting({ zooCfg: 'corral.treeScrubIntervalMs', yaml: 'data.scrubIntervalMs' }, { min: 0, max: DAY_MS })
  treeScrubIntervalMs = 600_000;

  /** ZooKeeper's only election that is left. */
  @IntegerSetting({ zooCfg: 'electionAlg', yaml: 'ensemble.electionAlgorithm' }, { min: 3, max: 3 })
  electionAlgorithm = 3;

  /** What this member is; the `server.N` line says the same, and counts when it does not. */
  @ChoiceSetting({ zooCfg: 'peerType', yaml: 'ensemble.peerType' }, ['participant', 'observer'])
  peerType: 'participant' | 'observer' | undefined = undefined;

  /** The number of this member, for files that do without `myid`. */
  @IntegerSetting({ zooCfg: 'corral.serverId', yaml: 'ensemble.serverId' }, { min: 0, max: SERVER_ID_MAX })
  serverId: number | undefined = undefined;

  /** On: a member that is cut off from the quorum answers reads, to clients that accept that. */
  @FlagSetting({ zooCfg: 'readonlymode.enabled', yaml: 'readOnlyModeEnabled' })
  readOnlyModeEnabled = false;

  /** How often empty container znodes and outlived TTL znodes are looked for; 0: never. */
  @IntegerSetting(
    { zooCfg: 'znode.container.checkIntervalMs', yaml: 'containers.checkIntervalMs' },
    { min: 0, max: DAY_MS },
  )
  containerCheckIntervalMs = 60_000;

  @IntegerSetting(
    { zooCfg: 'znode.container.maxPerMinute', yaml: 'containers.deletedPerMinuteMax' },
    { min: 1, max: INT32_MAX },
  )
  containersDeletedPerMinuteMax = 10_000;

  /** On: the member may open ports to the network without authentication. */
  @FlagSetting({ zooCfg: 'corral.insecure', yaml: 'insecure' })
  isInsecure = false;

  @ChoiceSetting({ zooCfg: 'corral.logLevel', yaml: 'logLevel' }, ['error', 'warn', 'info', 'debug'])
  logLevel: 'error' | 'warn' | 'info' | 'debug' = 'info';
}

/** The settings by their key in zoo.cfg. */
export const settingsByZooCfgKey = new Map(settings.map((setting) => [setting.zooCfg, setting]));

/** The settings by their place in corral.yaml. */
export const settingsByYamlPath = new Map(settings.map((setting) => [setting.yaml, setting]));
