/** Reads ZooKeeper's own configuration file. */
import { type ConfigurationProblem, messageOf, nearest, systemCodeIn } from '@corral/primitives';
import type { WrittenValue } from '@corral/server-kit';
import { type CoordinatorSettings, settingsByZooCfgKey } from './coordinator-settings.js';
import { type Ensemble, isEnsembleKey, parseEnsembleLines } from './ensemble-lines.js';
import type { ConfigurationRemark, FileValues } from './file-values.js';
import { parseProperties, type Property } from './properties-file.js';

/** A file that is no zoo.cfg may have a thousand keys. */
const UNKNOWN_LISTED_MAX = 20;
const UNKNOWN_LENGTH_MAX = 60;

const EVERY_ADDRESS = '0.0.0.0';

/** Where a zoo.cfg that says nothing means something else than a corral.yaml: what ZooKeeper does with the same file. */
const ZOOKEEPER_DEFAULTS: Partial<CoordinatorSettings> = {
  tickMs: 3_000,
  adminAddress: EVERY_ADDRESS,
  adminPort: 8_080,
};

/** Reads a file that zoo.cfg names; throws when it cannot. */
export type ReadText = (path: string) => string;

/** The values, problems and remarks of a zoo.cfg. */
export function readZooCfg(file: string, text: string, readText: ReadText): FileValues {
  const problems: ConfigurationProblem[] = [];
  const values = new Map<string, WrittenValue>();
  const strangers: Property[] = [];
  const properties = [...lastOfEachKey(parseProperties(text)).values()];

  for (const property of properties) {
    if (isEnsembleKey(property.key) || property.key === 'dynamicConfigFile') continue;
    const setting = settingsByZooCfgKey.get(withoutPrefix(property.key));
    if (setting === undefined) {
      strangers.push(property);
      continue;
    }
    const { key, line, value } = property;
    // A key with the prefix is a system property in Apache, and the plain one is the file's own: the plain one wins.
    if (values.has(setting.property) && key !== setting.zooCfg) continue;
    values.set(setting.property, { property: setting.property, value: setting.fromText(value), key, line });
  }
  if (!values.has('dataDirectory')) {
    problems.push({ key: 'dataDir', line: undefined, sentence: 'is missing; allowed: a directory' });
  }
  const ensemble = readEnsemble({ file, properties, readText, problems });
  const servesPlainClients = values.has('clientPort') || ensemble.members.some(({ client }) => client !== undefined);
  const servesTls = values.has('clientTlsPort');
  return {
    file,
    defaults: {
      ...ZOOKEEPER_DEFAULTS,
      ...(servesPlainClients || servesTls ? { clientAddress: EVERY_ADDRESS } : {}),
      // As in ZooKeeper, a file with secureClientPort alone opens no port without TLS.
      ...(servesTls && !servesPlainClients ? { plainClientsEnabled: false } : {}),
    },
    values: [...values.values()],
    problems,
    remarks: judgeStrangers(strangers, problems),
    ensemble,
  };
}

/** A later line of a key replaces an earlier one. */
function lastOfEachKey(properties: readonly Property[]): Map<string, Property> {
  return new Map(properties.map((property) => [property.key, property]));
}

function withoutPrefix(key: string): string {
  return key.startsWith('zookeeper.') ? key.slice('zookeeper.'.length) : key;
}

interface EnsembleSource {
  readonly file: string;
  readonly properties: readonly Property[];
  readonly readText: ReadText;
  readonly problems: ConfigurationProblem[];
}

function readEnsemble({ file, properties, readText, problems }: EnsembleSource): Ensemble {
  const dynamic = properties.find((property) => property.key === 'dynamicConfigFile');
  const own = properties.filter((property) => isEnsembleKey(property.key));
  let all = own;
  if (dynamic !== undefined) {
    try {
      const text = readText(dynamic.value);
      all = [...own, ...parseProperties(text).filter((property) => isEnsembleKey(property.key))];
    } catch (error) {
      const reason = messageOf(error);
      problems.push({
        key: dynamic.key,
        line: dynamic.line,
        sentence: `cannot be read: ${reason}`,
        code: systemCodeIn(error),
      });
    }
  }
  const { ensemble, unreadable } = parseEnsembleLines(all, versionOf(dynamic?.value));
  for (const { property, allowed } of unreadable) {
    const source = own.includes(property) ? '' : ` (in ${dynamic?.value ?? file})`;
    const line = own.includes(property) ? property.line : undefined;
    problems.push({ key: property.key, line, sentence: `${quoted(property.value)}${source}; allowed: ${allowed}` });
  }
  return ensemble;
}

/** A dynamic file that `reconfig` wrote ends with its version: `zoo.cfg.dynamic.100000000`. */
function versionOf(dynamicFile: string | undefined): number {
  const digits = /\.([0-9a-f]{1,13})$/i.exec(dynamicFile ?? '')?.[1];
  return digits === undefined ? 0 : Number.parseInt(digits, 16);
}

function judgeStrangers(properties: readonly Property[], problems: ConfigurationProblem[]): ConfigurationRemark[] {
  const remarks: ConfigurationRemark[] = [];
  const notNeeded: string[] = [];
  const unknown: Property[] = [];
  for (const property of properties) {
    const { key, value, line } = property;
    const verdict = judgeApacheKey(withoutPrefix(key), value);
    const isOff = verdict.kind === 'not-served' && value.toLowerCase() === 'false';
    if (isOff || verdict.kind === 'not-needed') notNeeded.push(key);
    else if (verdict.kind === 'unknown') unknown.push(property);
    else if (verdict.kind === 'not-served') {
      remarks.push({ level: 'warn', sentence: `${key} has no effect: ${verdict.consequence}` });
    } else if (value.toLowerCase() !== verdict.value.toLowerCase()) {
      const sentence = `${quoted(value)}; allowed: ${verdict.value}, because ${verdict.otherwise}`;
      problems.push({ key, line, sentence });
    }
  }
  if (unknown.length > 0) {
    const listed = unknown
      .slice(0, UNKNOWN_LISTED_MAX)
      .map(({ key, line }) => `${shown(key)} (line ${line}${alike(key)})`);
    const rest = unknown.length > listed.length ? ` and ${unknown.length - listed.length} more` : '';
    remarks.push({ level: 'warn', sentence: `unknown keys are ignored: ${listed.join(', ')}${rest}` });
  }
  if (notNeeded.length > 0) {
    remarks.push({ level: 'debug', sentence: `keys that Corral does not need: ${notNeeded.join(', ')}` });
  }
  return remarks;
}

/** A key as it may stand on a terminal. */
function shown(key: string): string {
  return key.replace(/\p{Cc}|\ufffd/gu, '?').slice(0, UNKNOWN_LENGTH_MAX);
}

/** What may have been meant by an unknown key, to stand behind its line. */
function alike(key: string): string {
  const candidate = nearest(withoutPrefix(key), [...settingsByZooCfgKey.keys()]);
  return candidate === undefined ? '' : `; did you mean ${candidate}?`;
}

function quoted(value: string): string {
  return JSON.stringify(value);
}

// Keys of Apache ZooKeeper's zoo.cfg that are no settings of Corral: which are harmless to leave out, and which are not.

/** Accepted without effect: Corral works in another way. */
const notNeeded: readonly string[] = [
  // Disk: Corral's log syncs every acknowledged write, its tree needs no snapshots, and it purges its own log.
  'autopurge.purgeInterval',
  'autopurge.snapRetainCount',
  'commitLogCount',
  'flushDelay',
  'forceSnapshotSync',
  'forceSync',
  'maxBatchSize',
  'maxWriteQueuePollTime',
  'preAllocSize',
  'snapCount',
  'snapSizeLimitInKb',
  'snapshot.compression.method',
  'snapshot.trust.empty',
  'snapshotSizeFactor',
  'txnLogSizeLimitInKb',
  // Threads, buffers and caches of the Java server.
  'bitHashCacheSize',
  'clientPortListenBacklog',
  'clientTcpKeepAlive',
  'commitProcessor.*',
  'intBufferStartingSizeBytes',
  'jmx.*',
  'jute.maxbuffer.extrasize',
  'jvm.pause.*',
  'learner.*',
  'leader.*',
  'maxGetChildrenResponseCacheSize',
  'maxInProcessingDeadWatchers',
  'maxResponseCacheSize',
  'messageTracker.*',
  'netty.*',
  'advancedFlowControlEnabled',
  'nio.*',
  'pathStats.*',
  'request_throttler.shutdownTimeout',
  'serverCnxnFactory',
  'tcpKeepAlive',
  'watchManagerName',
  'watcherClean*',
  // Checks of Apache's own consistency.
  'closeSessionTxn.enabled',
  'digest.enabled',
  'enableEagerACLCheck',
  // Throttling of another shape: see clients.outstandingRequestsMax and clients.connections...Max.
  'connection_throttle_*',
  'largeRequest*',
  'requestThrottle*',
  'requestStale*',
  'request_stale_*',
  'request_throttle_*',
  'throttled_op_wait_time',
  'throttledOpWaitTime',
  // Its metrics are at /metrics of the admin port, always.
  'metricsProvider.*',
  'admin.commandURL',
  'admin.httpVersion',
  'admin.idleTimeout',
  'admin.portUnification',
  // TLS: the content of a store tells its type, changed files are always loaded, and clients check the server's name.
  'client.certReload',
  'ssl.handshakeDetectionTimeoutMillis',
  'ssl.hostnameVerification',
  'ssl.keyStore.type',
  'ssl.quorum.handshakeDetectionTimeoutMillis',
  'ssl.quorum.keyStore.type',
  'ssl.quorum.trustStore.type',
  'ssl.sslProvider',
  'ssl.trustStore.type',
  'sslQuorumReloadCertFiles',
  // Ensembles.
  'connectToLearnerMasterLimit',
  'fastleader.*',
  'follower.*',
  'forward_learner_requests_to_commit_processor_disabled',
  'leaderConnectDelayDuringRetryMs',
  'localSessionsEnabled',
  'localSessionsUpgradingEnabled',
  'maxConcurrentDiffSyncs',
  'maxConcurrentSnapSyncs',
  'maxTimeToWaitForEpoch',
  'multiAddress.*',
  'observer.*',
  'observerMaster.*',
  'observerMasterPort',
  'oraclePath',
  'quorum.*',
  'quorumCnxnTimeoutMs',
  'syncEnabled',
  'version',
];

/** Accepted, but operators lose something that they may count on. The start warns of it, unless the value is `false`. */
const notServed: Readonly<Record<string, string>> = {
  'authProvider.*':
    'ACLs know the schemes world, auth, digest, ip, sasl, x509 and token; classes of your own cannot run here',
  'security.auth_to_local': 'the name of a Kerberos client is its principal; kerberos.remove…FromPrincipal shorten it',
  'X509AuthenticationProvider.*': 'the id of a certificate is its subject',
  'audit.impl.class': 'the audit log has JSON lines, in files',
  emulate353TTLNodes: 'TTL znodes are those of 3.5.4 and later',
  'znode.container.maxNeverUsedIntervalMs': 'a container that never had a child stays',
  ensembleAuthName: 'the ensemble scheme does not exist',
};

/** Apache's classes for the schemes that Corral has built in. */
const BUILT_IN_PROVIDER = /^org\.apache\.zookeeper\.server\.auth\.(?:SASL|Digest|IP|X509)AuthenticationProvider$/;

const NO_QUORUM_SASL =
  'members authenticate by certificates (sslQuorum=true) or by a shared secret (corral.ensembleSecretFile), not by SASL';

const NO_OCSP = 'no OCSP server is asked; ssl.crlFile and ssl.quorum.crlFile name revocation lists';

/** A lock that the file asks for and Corral does not have. Ignoring it would leave a door open, so it stops the start unless it has this value. */
const mustBe: Readonly<Record<string, { readonly value: string; readonly otherwise: string }>> = {
  'quorum.auth.enableSasl': { value: 'false', otherwise: NO_QUORUM_SASL },
  'quorum.auth.learnerRequireSasl': { value: 'false', otherwise: NO_QUORUM_SASL },
  'quorum.auth.serverRequireSasl': { value: 'false', otherwise: NO_QUORUM_SASL },
  'ssl.quorum.clientHostnameVerification': {
    value: 'true',
    otherwise: 'ssl.quorum.hostnameVerification is for both ends of a connection',
  },
  'ssl.quorum.context.supplier.class': { value: 'no value', otherwise: 'Java classes cannot run here' },
  'ssl.quorum.ocsp': { value: 'false', otherwise: NO_OCSP },
  'ssl.authProvider': { value: 'x509', otherwise: 'this version knows that one only' },
  'ssl.clientHostnameVerification': { value: 'false', otherwise: "clients' host names are not checked" },
  'ssl.context.supplier.class': { value: 'no value', otherwise: 'Java classes cannot run here' },
  'ssl.ocsp': { value: 'false', otherwise: NO_OCSP },
};

/** What Apache's key means to Corral. */
type ApacheKeyVerdict =
  | { readonly kind: 'not-needed' }
  | { readonly kind: 'not-served'; readonly consequence: string }
  | { readonly kind: 'must-be'; readonly value: string; readonly otherwise: string }
  | { readonly kind: 'unknown' };

/** Looks a key up that is no setting; `key` comes without the prefix `zookeeper.`. */
function judgeApacheKey(key: string, value = ''): ApacheKeyVerdict {
  if (key.startsWith('authProvider.') && BUILT_IN_PROVIDER.test(value.trim())) return { kind: 'not-needed' };
  const required = Object.hasOwn(mustBe, key) ? mustBe[key] : undefined;
  if (required !== undefined) return { kind: 'must-be', ...required };
  const loss = Object.keys(notServed).find((pattern) => matches(pattern, key));
  if (loss !== undefined) return { kind: 'not-served', consequence: notServed[loss] ?? '' };
  return notNeeded.some((pattern) => matches(pattern, key)) ? { kind: 'not-needed' } : { kind: 'unknown' };
}

function matches(pattern: string, key: string): boolean {
  return pattern.endsWith('*') ? key.startsWith(pattern.slice(0, -1)) : key === pattern;
}
