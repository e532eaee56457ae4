import { DEFAULT_MEMBER_OPTIONS, type MemberOptions, type StatusSource } from '@corral/member';
import { answerFourLetterWord, type ServerFacts, TIME_WORD, type TlsCredentials } from '@corral/net';
import { type Audit, hostNameIn, type Logger, reachableAddresses } from '@corral/primitives';
import type { LineLogger } from '@corral/server-kit';
import { Quarantine, TreeFileDamagedError } from '@corral/storage';
import { hostname, networkInterfaces } from 'node:os';
import { join, resolve } from 'node:path';
import { AuditLog } from '../audit/audit-log.js';
import type { CoordinatorConfig } from '../configuration/coordinator-config.js';
import { MemberMetrics } from '../metrics/member-metrics.js';
import { type MemberTracing, startWriteTracing } from '../tracing/start-write-tracing.js';
import type { Coordinator, CoordinatorPhase } from './coordinator.js';
import { diskSpaceOf } from './files/disk-space.js';
import { importApacheData } from './files/import-apache-data.js';
import { type PreparedDirectories, prepareDirectories } from './files/prepare-directories.js';
import { memberFilesOf, type StorageLayout } from './files/storage-layout.js';
import { IdleMemory } from './idle-memory.js';
import { DuplicateIds } from './member/duplicate-ids.js';
import { openEnsembleMember } from './member/ensemble-parts.js';
import { openLoneMember } from './member/lone-member.js';
import { memberProblems } from './member/member-problems.js';
import type { ServedMember } from './member/served-member.js';
import { type ClientPorts, openClientPorts } from './ports/client-ports.js';
import { listenWithRetry } from './ports/listen-with-retry.js';
import { FullDiskRecovery, hasRoom } from './repair/full-disk-recovery.js';
import type { TreeCare } from './repair/tree-care.js';
import { authenticationOf, type CoreTokens, type OpenTokens } from './security/authentication-options.js';
import { readEnsembleSecret } from './security/ensemble-secret.js';
import { serverFactsOf } from './server-facts.js';
import { StartFailedError } from './start-failure.js';

/** The resources that exist only while the member runs. */
interface Running {
  readonly directories: PreparedDirectories;
  readonly member: ServedMember;
  readonly recovery: FullDiskRecovery;
  readonly stopTicks: () => void;
  readonly audit: AuditLog | undefined;
  readonly tracing: MemberTracing | undefined;
}

/** The state behind the four-letter words with which the hosts of a cluster find a clone. */
export interface HostWords {
  /** How often this process has answered `time`, which shows whether an address leads to this very process. */
  timeAnswerCount: number;
  /** What this process answers to `addr`. */
  hostAddresses: string;
}

/** Runs a member on real files and sockets. It builds the components, starts them in order, and stops them in reverse order. */
export class CoordinatorServer implements Coordinator {
  readonly facts: ServerFacts;
  readonly metrics: MemberMetrics;
  /** Called when the server cannot continue, such as a standalone one with a corrupt tree. By default the error is thrown. */
  onFatal = (error: Error): void => {
    throw error;
  };
  readonly words: HostWords = { timeAnswerCount: 0, hostAddresses: '' };
  readonly #duplicateIds = new DuplicateIds();
  readonly #config: CoordinatorConfig;
  readonly #lines: LineLogger;
  readonly #clients: ClientPorts;
  #phase: CoordinatorPhase = 'starting';
  #starting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;
  #running: Running | undefined;
  readonly #openTokens: OpenTokens | undefined;
  #tokens: CoreTokens | undefined;
  readonly #stopAsked = new AbortController();

  /** @param openTokens opens the token file that the configuration names, if it names one. */
  constructor(config: CoordinatorConfig, lines: LineLogger, openTokens?: OpenTokens) {
    this.#config = config;
    this.#openTokens = openTokens;
    this.#lines = lines;
    this.metrics = new MemberMetrics(lines.component('storage'), config.logSyncWarningMs);
    const clients = openClientPorts(config, lines.component('clients'), this.audit);
    this.#clients = clients;
    if (clients.identity !== undefined) this.metrics.certificates.push(clients.identity);
    this.facts = serverFactsOf(config, clients);
  }

  get phase(): CoordinatorPhase {
    return this.#phase;
  }

  readonly audit: Audit = (event) => {
    this.#running?.audit?.record(event);
  };

  get ownCredentials(): TlsCredentials | undefined {
    return this.#clients.identity?.credentials;
  }

  get source(): StatusSource | undefined {
    return this.#running?.member.status;
  }

  start(): Promise<void> {
    this.#starting ??= this.#start();
    return this.#starting;
  }

  stop(): Promise<void> {
    this.#stopAsked.abort(new StartFailedError('the server was stopped while it started'));
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #start(): Promise<void> {
    const config = this.#config;
    const directories = await prepareDirectories(config, this.#lines.component('storage'));
    try {
      await this.#prepareData(directories);
      this.#tokens = await this.#openTokenFile();
      const running = await this.#openMember(directories);
      this.#running = running;
      await this.#listen(running);
      this.#phase = 'serving';
    } catch (error) {
      if (this.#running === undefined) for (const lock of directories.locks) lock.release();
      throw error;
    }
  }

  async #prepareData({ layout }: PreparedDirectories): Promise<void> {
    const isMember = this.#config.ensemble !== undefined;
    const quarantine = new Quarantine(memberFilesOf(layout));
    quarantine.resume();
    // A member that has quarantined its tree receives the leader's tree, so it must not import the data that Apache ZooKeeper once left
    // here.
    if (quarantine.lostData !== undefined) {
      if (isMember) return;
      throw new StartFailedError(
        `${layout.homeDirectory} belongs to a member that has given up its data and has not resynchronized: start it in its ensemble`,
      );
    }
    try {
      await importApacheData(layout, isMember, this.#lines.component('storage'));
    } catch (error) {
      // A member of an ensemble can go on, because it finds the damage again when it opens the tree, and repairs it then.
      if (!(isMember && error instanceof TreeFileDamagedError && error.file === layout.treeFile)) throw error;
    }
  }

  async #openTokenFile(): Promise<CoreTokens | undefined> {
    const { coreTokenFile: file } = this.#config;
    if (file === undefined) return undefined;
    if (this.#openTokens === undefined) throw new StartFailedError('security.tokenFile works with "corral serve" only');
    return this.#openTokens(file, this.#lines.component('tokens'));
  }

  /**
   * Opens the client ports. A member of an ensemble retries, because the address may be its own host name, which a new pod cannot resolve
   * at once.
   */
  #listen({ member }: Running): Promise<void> {
    const logger = this.#lines.component('clients');
    const listen = (): Promise<void> =>
      this.#clients.listener.listen({
        logger,
        open: (channel) => member.open(channel),
        answerFourLetterWord: (word) => {
          if (word === TIME_WORD) this.words.timeAnswerCount += 1;
          return answerFourLetterWord(word, this.#wordContext());
        },
      });
    if (this.#config.ensemble === undefined) return listen();
    const { ownAddressAttemptsMax: attemptsMax } = this.#config;
    return listenWithRetry(listen, { attemptsMax, signal: this.#stopAsked.signal, logger });
  }

  async #openMember(directories: PreparedDirectories): Promise<Running> {
    const { layout } = directories;
    const storageLogger = this.#lines.component('storage');
    const authentication = await authenticationOf(this.#config, this.#tokens, this.#lines.component('clients'));
    const memberOptions = { ...memberOptionsOf(this.#config), ...authentication };
    const audit = openAuditLog(this.#config, layout, this.#lines.component('audit'));
    const tracing = await startWriteTracing(this.#config, () => this.source, this.#lines.component('tracing'));
    const ports = {
      clock: { wallClockMs: Date.now, monotonicMs: () => performance.now() },
      logger: this.#lines.component('member'),
      metrics: this.metrics,
      ...(audit === undefined ? {} : { audit: { record: audit.record, includesReads: this.#config.auditsReads } }),
      ...(tracing === undefined ? {} : { stages: tracing.stages }),
      defer: (run: () => void) => setImmediate(run),
      traffic: this.#clients.listener.traffic,
      flushConnections: this.#clients.listener.flush,
    };
    const { ensemble } = this.#config;
    const care = this.#treeCare();
    const member =
      ensemble === undefined
        ? await openLoneMember(memberOptions, layout, ports, storageLogger, care)
        : await openEnsembleMember({
            config: this.#config,
            ensemble,
            memberOptions,
            secret: readEnsembleSecret(this.#config),
            metrics: this.metrics,
            duplicateIds: this.#duplicateIds,
            care,
            layout,
            ports,
            storageLogger,
            peersLogger: this.#lines.component('peers'),
            audit: this.audit,
            moveClients: this.#clients.move,
            stopping: this.#stopAsked.signal,
          });
    const recovery = new FullDiskRecovery({
      member,
      hasRoom: () => hasRoom(layout),
      fatal: care.fatal,
      logger: storageLogger,
    });
    const idleMemory = new IdleMemory();
    const tick = (): void => {
      member.tick();
      if (this.#phase === 'serving') recovery.tick(performance.now());
      idleMemory.tick(member.requestsReceived, performance.now(), performance.eventLoopUtilization().active);
    };
    const stopTicks = startTicks(tick, {
      restingMs: this.#config.ensemble === undefined ? RESTING_MS.alone : RESTING_MS.inEnsemble,
      intervalMsMax: this.#config.containerCheckIntervalMs,
      requestCount: () => member.requestsReceived,
    });
    return { directories, member, recovery, stopTicks, audit, tracing };
  }

  #treeCare(): TreeCare {
    return {
      scrubIntervalMs: this.#config.treeScrubIntervalMs,
      metrics: this.metrics,
      dropClients: () => this.#clients.listener.dropConnections(),
      fatal: (error) => this.onFatal(error),
    };
  }

  async #stop(): Promise<void> {
    // A start in progress must finish first. If it fails, the caller of `start` gets the error.
    await this.#starting?.catch(() => undefined);
    const running = this.#running;
    this.#phase = 'stopping';
    if (running !== undefined) {
      const { audit, directories, member, recovery, stopTicks, tracing } = running;
      this.#clients.listener.stopAccepting();
      stopTicks();
      await recovery.idle();
      // The member stops first, so that connections get their pending responses before the files close.
      await member.stop();
      await this.#clients.listener.close();
      await audit?.close();
      await tracing?.close();
      this.#tokens?.close();
      for (const lock of directories.locks) lock.release();
    }
    this.#phase = 'stopped';
  }

  #wordContext(): Parameters<typeof answerFourLetterWord>[1] {
    const { fourLetterWords, fourLetterWordsAll } = this.#config;
    return {
      source: this.#running?.member.isServing === true ? this.source : undefined,
      facts: this.facts,
      metrics: this.metrics,
      isEnabled: (word) => fourLetterWordsAll || fourLetterWords.has(word),
      nowMs: Date.now,
      hostAddresses: this.words.hostAddresses,
      problems: () => [
        ...this.#duplicateIds.problems(performance.now()),
        ...memberProblems({
          status: this.source?.status(),
          disks: diskSpaceOf(this.#config),
          certificates: this.metrics.certificates,
          snapshotFailedAtMs: this.metrics.snapshotFailedAtMs,
          nowMs: Date.now(),
        }),
      ],
    };
  }
}

function openAuditLog(config: CoordinatorConfig, layout: StorageLayout, logger: Logger): AuditLog | undefined {
  if (!config.auditEnabled) return undefined;
  return new AuditLog({
    directory: resolve(config.auditDirectory ?? join(layout.homeDirectory, 'audit')),
    name: 'audit',
    fileBytesMax: config.auditFileBytesMax,
    filesMax: config.auditFilesMax,
    logger,
    wallClockMs: Date.now,
  });
}

function memberOptionsOf(config: CoordinatorConfig): MemberOptions {
  return {
    ...DEFAULT_MEMBER_OPTIONS,
    sessionTimeoutMsMin: config.sessionTimeoutMsMin,
    sessionTimeoutMsMax: config.sessionTimeoutMsMax,
    ttlEnabled: config.extendedTypesEnabled,
    enforceQuota: config.quotasEnforced,
    host: { name: hostNameIn(process.env, hostname), addresses: reachableAddresses(networkInterfaces) },
    skipAcl: config.aclChecksSkipped,
    skipsUnseenHistory: true,
    containerCheckIntervalMs: config.containerCheckIntervalMs,
    containerDeletesPerMinuteMax: config.containersDeletedPerMinuteMax,
    outstandingRequestsMax: config.outstandingRequestsMax,
    requestsPerSecondMax: config.requestsPerSecondMax,
    bytesPerSecondMax: config.bytesPerSecondMax,
  };
}

/**
 * The longest interval between two ticks of a busy member. It is half a step of session expiry, so a session expires less than a tenth of a
 * second late.
 */
const BUSY_MS = 25;
/** A server at rest ticks less often, because waking up is most of what it costs. An ensemble's leader takes a gap of 300 ms for a stall. */
const RESTING_MS = { alone: 200, inEnsemble: 100 };
/** More requests since the last tick, or a tick that took longer, show that there is work. A platform at rest makes a few requests too. */
const RESTING = { requestsMax: 10, tickMsMax: 1 };

interface TickOptions {
  readonly restingMs: number;
  /** Containers and TTLs may have a shorter check interval. */
  readonly intervalMsMax: number;
  readonly requestCount: () => number;
}

/**
 * Calls `tick` until the returned function is called. After the process has stalled, the clients' pings are waiting in the sockets. The tick
 * runs in `setImmediate`, so that those pings are read before sessions are checked for expiry.
 */
function startTicks(tick: () => void, { intervalMsMax, requestCount, restingMs }: TickOptions): () => void {
  let timer: NodeJS.Timeout | undefined;
  let [intervalMs, seenCount, isStopped] = [0, 0, false];
  const runEvery = (ms: number): void => {
    if (ms === intervalMs || isStopped) return;
    clearInterval(timer);
    [timer, intervalMs] = [setInterval(() => setImmediate(run), Math.min(ms, intervalMsMax)), ms];
  };
  const run = (): void => {
    const [startMs, newCount] = [performance.now(), requestCount() - seenCount];
    seenCount += newCount;
    tick();
    const isResting = newCount <= RESTING.requestsMax && performance.now() - startMs <= RESTING.tickMsMax;
    runEvery(isResting ? restingMs : BUSY_MS);
  };
  runEvery(BUSY_MS);
  return () => {
    isStopped = true;
    clearInterval(timer);
  };
}
