import { Client } from '@corral/client';
import { isCurrent } from '@corral/client/internal';
import {
  type HostWords,
  MEMBER_CERTIFICATE_NAME,
  refuseDataOfOtherUser,
  type StartCompanion,
  stdoutLineLogger,
} from '@corral/coordinator';
import { describeError, type Logger } from '@corral/primitives';
import { endsWithin, HostClock, pauseUnlessAborted } from '@corral/timing';
import { execFile } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { readdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { datedBackupsAmong } from '../../backup/dated-backups.js';
import { CommandFailedError } from '../../command.js';
import { HOST_SETTINGS_FILE } from '../../start/program.js';
import { changeMembers } from '../change-members.js';
import { ClusterDirectory } from '../cluster-directory.js';
import { changeRecord, CLUSTER_PATH, loadCluster } from '../cluster-store.js';
import { type Cluster, type ClusterHost, deriveSecret, identityOf } from '../cluster.js';
import { directVariables } from '../environment.js';
import { followOperatorToken } from '../operator-token.js';
import { PeerPorts } from '../peer-ports.js';
import { type BackupSchedule, hostSettings, mergeSettings, parseOwnSettings } from './host-settings.js';
import { certificateNameOf, networkOf, SoleProcess } from './sole-process.js';

const HEADING = '# Each start writes this file anew. Put your own settings into ../settings.yaml.\n';

export interface PreparedHost {
  /** The corral.yaml of the host's member and platform. */
  readonly file: string;
  /** Adds the upkeep of the host to its platform. */
  readonly around: (startPlatform: StartCompanion | undefined) => StartCompanion;
}

/** Derives all that a host's server reads from its directory, wherever that has been copied to. @throws CommandFailedError */
export async function prepareHost(path: string): Promise<PreparedHost> {
  const directory = new ClusterDirectory(path);
  const self = directory.readRecord<ClusterHost>(
    'host.json',
    'name a zoo.cfg, a corral.yaml, or a directory that "corral cluster" has written below hosts/',
  );
  // The server checks this too, but only after the files below have been replaced.
  refuseDataOfOtherUser(directory.pathOf('data'));
  const cluster = directory.readCluster();
  const { backup, overrides } = parseOwnSettings(
    directory.pathOf('settings.yaml'),
    directory.read('settings.yaml') ?? '',
  );
  const addresses = await lookup(self.host, { all: true }).catch(() => []);
  const settings = hostSettings(
    directory,
    cluster,
    self,
    addresses.some(({ family }) => family === 6),
  );
  await certifyHost(directory, cluster, self);
  const sole = new SoleProcess(self.host, networkOf(directory, self));
  if ((await sole.countAnswers()) > 0) throw new CommandFailedError(sole.cloneMessage);
  directory.write('generated/ensemble-secret', `${deriveSecret(cluster, 'ensemble')}\n`);
  directory.write('generated/platform.auth', `${identityOf(cluster, 'platform').credentials}\n`);
  directory.write(
    HOST_SETTINGS_FILE,
    HEADING + stringify(mergeSettings(settings, overrides), { aliasDuplicateObjects: false }),
  );
  return {
    file: directory.pathOf(HOST_SETTINGS_FILE),
    around: (startPlatform) => async (member) => {
      const logger = stdoutLineLogger('info').component('cluster');
      const stop = new AbortController();
      if (member.words !== undefined) void exitWhenReplaced(sole, member.words, { logger, signal: stop.signal });
      const keeper = new HostKeeper(directory, self, logger);
      await keeper.start();
      // A host whose platform cannot start must not take another one's place.
      const platform = await startPlatform?.(member).catch(async (error: unknown) => {
        stop.abort();
        await keeper.close();
        throw error;
      });
      void keeper.run();
      void runBackupSchedule(
        backup,
        directVariables(directory.path, [self.host], identityOf(cluster, 'operator')),
        logger,
        stop.signal,
      );
      return {
        close: async () => {
          stop.abort();
          await Promise.all([keeper.close(), platform?.close()]);
        },
      };
    },
  };
}

/** The process ends at once, because it disturbs the other one for as long as it runs. Its acknowledged writes are on disk. */
async function exitWhenReplaced(
  sole: SoleProcess,
  words: HostWords,
  { logger, signal }: { readonly logger: Logger; readonly signal: AbortSignal },
): Promise<void> {
  if (!(await sole.untilReplaced(words, signal))) return;
  logger('error', `stopped, because ${sole.cloneMessage}`);
  process.exit(1);
}

/** The schedule is looked at this often, which is also the delay after a start. */
const CHECK_MS = 60_000;
const RETRY_MS = 300_000;
const BACKUP_MS_MAX = 3_600_000;

interface Volume {
  readonly readNames?: (directory: string) => Promise<string[]>;
}

/**
 * Takes a backup whenever the newest one in the directory is older than the interval, so that restarts neither skip nor add one. Each
 * runs in a process of its own, because checking it would keep the member from its heartbeats. It never rejects.
 */
export async function runBackupSchedule(
  { directory, everyMs, keepMs, readNames = readdir }: BackupSchedule & Volume,
  connection: Readonly<Record<string, string>>,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const command = [
    process.argv[1]!,
    'backup',
    directory,
    '--keep',
    `${keepMs}ms`,
    '--server',
    connection['CORRAL_SERVER']!,
  ];
  const options = { env: { ...process.env, ...connection }, signal, timeout: BACKUP_MS_MAX };
  for (let delayMs = CHECK_MS; everyMs > 0;) {
    await pauseUnlessAborted(HostClock.system, Math.min(delayMs, everyMs), signal);
    if (signal.aborted) return;
    delayMs = CHECK_MS;
    try {
      // A network volume can hang, and must not stop the member with it. The backup itself creates a missing directory, or says why not.
      const names = await readNames(directory).catch(() => []);
      if (datedBackupsAmong(directory, names).some(({ timeMs }) => Math.abs(Date.now() - timeMs) < everyMs)) continue;
      const { stdout } = await promisify(execFile)(process.execPath, command, options);
      logger('info', 'took a backup', { result: stdout.split('\n', 1)[0] });
    } catch (error) {
      delayMs = RETRY_MS;
      if (!signal.aborted) logger('error', 'failed to take a backup', { directory, cause: describeError(error) });
    }
  }
}

const ROUND_MS = 2000;
const CONNECT_MS_MAX = 10_000;
/** A host that finds no quorum within this time starts with the token that its file has. */
const TOKEN_MS_MAX = 5000;

function certifyHost(directory: ClusterDirectory, { record }: Cluster, self: ClusterHost): Promise<void> {
  const names = new Set([self.host, ...record.names, 'localhost', '127.0.0.1', MEMBER_CERTIFICATE_NAME]);
  return directory.certify(record.authority, certificateNameOf(self), [...names]);
}

/**
 * Keeps a running host in line with its cluster: it joins if it is invited, renews its certificate, and saves what it needs for the next
 * start. Every round begins with the stored state, so an interruption at any point leaves nothing to repair.
 */
class HostKeeper {
  readonly #stop = new AbortController();
  readonly #peers: PeerPorts;
  #client: Client | undefined;
  #cluster: Cluster;
  #lastReport = '';

  constructor(
    private readonly directory: ClusterDirectory,
    private readonly self: ClusterHost,
    private readonly logger: Logger,
  ) {
    this.#cluster = directory.readCluster();
    this.#peers = new PeerPorts(self);
  }

  /**
   * Resolves when the platform may start: the tree is secured, and the token file has no revoked token of the operator. Only the first start
   * of a new cluster waits for a quorum without a limit.
   */
  async start(): Promise<void> {
    if (this.#cluster.isFounded) {
      const following = this.#connect().then(async (client) =>
        this.#followToken((await loadCluster(client, this.#cluster)).cluster),
      );
      // The rounds repeat this, and report a failure.
      await endsWithin(HostClock.system, TOKEN_MS_MAX, following).catch(() => undefined);
    }
    while (!this.#cluster.isFounded) {
      await this.#round();
      if (!this.#cluster.isFounded) await HostClock.system.sleep(ROUND_MS / 4);
    }
  }

  /** Runs until `close`, and never rejects. */
  async run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await this.#round();
      // The round has reported why the cluster does not answer.
      if (this.#client !== undefined && isCurrent(this.#client.state))
        await this.#peers.check(this.#client, this.#cluster, this.directory.tls()).catch(() => undefined);
      await pauseUnlessAborted(HostClock.system, ROUND_MS, this.#stop.signal);
    }
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#client?.close();
  }

  async #connect(): Promise<Client> {
    // The host's own member answers only when it has copied the data, which is the condition for joining.
    if (this.#client === undefined || this.#client.state === 'closed') {
      this.#client = new Client({
        ...this.directory.clientOptions(this.#cluster, [this.self.host]),
        followMembers: false,
      });
    }
    await this.#client.connected({ timeoutMs: CONNECT_MS_MAX });
    return this.#client;
  }

  async #round(): Promise<void> {
    const client = await this.#connect().catch(() => undefined);
    if (client === undefined) {
      // A certificate from a time when the clock was wrong keeps the host from connecting, so its renewal cannot wait for that.
      await certifyHost(this.directory, this.#cluster, this.self).catch(() => undefined);
      this.#report(
        'warn',
        `waiting for the cluster; a majority of its hosts must run, and this one must be reachable as ${this.self.host}`,
      );
      return;
    }
    await this.#reconcile(client).catch((error: unknown) => {
      this.#report('warn', `failed to follow the cluster, and will try again: ${describeError(error)}`);
    });
  }

  async #reconcile(client: Client): Promise<void> {
    const { directory, self } = this;
    const stored = await loadCluster(client, this.#cluster);
    const { cluster } = stored;
    const isSelf = ({ host, id }: ClusterHost): boolean => id === self.id && host === self.host;
    const invitation = cluster.record.invitations.find(isSelf);
    const isMember = cluster.members.some(isSelf);
    this.#cluster = cluster;
    // A removed host follows the token too, because its platform still writes to the cluster.
    let problem: string | undefined;
    try {
      this.#followToken(cluster);
    } catch (error) {
      problem = `this host may accept a revoked token of the operator: ${describeError(error)}`;
    }
    if (!isMember && invitation === undefined) {
      this.#report('warn', 'this host is no longer a member of the cluster; stop it, and delete its directory');
      const path = `${CLUSTER_PATH}/${self.host}`;
      if ((await client.exists(path)) === undefined)
        await client.create(path, '', { mode: 'ephemeral', acl: (await client.getAcl(CLUSTER_PATH)).acl });
      return;
    }
    directory.writeCluster(cluster);
    await certifyHost(directory, cluster, self);
    if (invitation !== undefined) {
      await changeMembers(client, stored, { joining: [self], leavingId: invitation.replaces }, directory.tls());
      await changeRecord(client, cluster, ({ record }) => record);
    }
    this.#report(problem === undefined ? 'info' : 'warn', problem ?? 'this host is a voting member of the cluster');
  }

  #followToken({ record }: Cluster): void {
    const known = this.directory.readCluster().record.operatorTokens ?? [];
    followOperatorToken(this.directory, record.operatorTokens, known);
  }

  #report(level: 'info' | 'warn', sentence: string): void {
    if (sentence !== this.#lastReport && !this.#stop.signal.aborted) this.logger(level, sentence);
    this.#lastReport = sentence;
  }
}
