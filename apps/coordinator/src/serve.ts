/** Runs a coordinator as a process: from the configuration file to the exit code. */
import { isLoopback, type Logger } from '@corral/primitives';
import { type LineLogger, stdoutLineLogger, type StopSignal, stopSignalListener } from '@corral/server-kit';
import { resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import type * as AdminModule from './admin/admin-server.js';
import type { CoordinatorConfig } from './configuration/coordinator-config.js';
import { loadConfiguration, type LoadedConfiguration } from './configuration/load-configuration.js';
import { refuseOpenPorts } from './configuration/open-ports.js';
import { scrapeMember } from './metrics/scrape-member.js';
import { CoordinatorServer, type HostWords } from './server/coordinator-server.js';
import type { Coordinator } from './server/coordinator.js';
import { refuseDataOfOtherUser } from './server/files/data-owner.js';
import { recordVolumes, refuseLostVolume } from './server/files/data-volumes.js';
import { localHostOf, placeOf } from './server/ports/listen-with-retry.js';
import type { OpenTokens } from './server/security/authentication-options.js';
import { startFailureOf } from './server/start-failure.js';
import { CORRAL_VERSION, ZOOKEEPER_VERSION } from './version.js';

/** A stop that takes longer has failed. Supervisors kill the process soon after. */
const STOP_MS_MAX = 10_000;

/** A component that runs in the member's process, such as a platform. It is closed before the member stops. */
export interface Companion {
  close(): Promise<void>;
}

/** How a program in the same process reaches the member. */
export interface MemberPlace {
  readonly connect: string;
  /** Returns the TLS options for each new connection. It is undefined if the member accepts connections without TLS. */
  readonly tls: (() => ConnectionOptions) | undefined;
  /** Returns the member's metrics in Prometheus's text format. */
  readonly scrape?: () => Promise<string>;
  /** The member's id and data directory, which only one process on a machine can have at a time. */
  readonly home?: string;
  readonly words?: HostWords;
}

/** Starts the companion. It is called once the member serves clients. */
export type StartCompanion = (member: MemberPlace) => Promise<Companion>;

/** Validates the companion's configuration before the member starts. Resolves with `undefined` if no companion is configured. */
export type PrepareCompanion = (member: CoordinatorConfig) => Promise<StartCompanion | undefined>;

/**
 * Runs a member until a signal ends the process. Resolves when everything has started.
 * @throws ConfigurationError and StartFailedError, whose messages tell an operator what is wrong, and whatever the companion throws.
 */
export async function serve(
  file: string | undefined,
  prepareCompanion?: PrepareCompanion,
  openTokens?: OpenTokens,
): Promise<void> {
  // Data, logs and secrets are for the user of this process only.
  process.umask(0o077);
  const loaded = await loadConfiguration(file);
  refuseOpenPorts(loaded.config, process.env);
  refuseLostVolume(loaded.config);
  refuseDataOfOtherUser(loaded.config.dataDirectory);
  const startCompanion = await prepareCompanion?.(loaded.config);
  const lines = stdoutLineLogger(loaded.config.logLevel);
  const log = lines.component('corral');
  greet(loaded, log);
  const coordinator = new CoordinatorServer(loaded.config, lines, openTokens);
  const life = new ProcessLife(coordinator, log);
  life.watchProcess();
  coordinator.onFatal = (error) => {
    log('error', 'stopped serving', { cause: error.message });
    process.exit(1);
  };
  try {
    // The member first: loading Nest takes longer than everything else of a start, and clients need not wait for it.
    await coordinator.start();
    recordVolumes(loaded.config);
    tellWhereClientsConnect(loaded, coordinator, log);
    await life.openAdmin(loaded, lines);
    if (startCompanion !== undefined)
      await life.accompany(startCompanion, {
        ...memberPlaceOf(loaded, coordinator),
        scrape: () => scrapeMember(coordinator),
        words: coordinator.words,
        home: `${loaded.config.ensemble?.serverId ?? 0}:${resolve(loaded.config.dataDirectory)}`,
      });
  } catch (error) {
    await life.abandon();
    throw startFailureOf(error, loaded.config);
  }
}

function greet({ config, remarks }: LoadedConfiguration, log: Logger): void {
  log('info', `Corral ${CORRAL_VERSION}, speaking the protocol of ZooKeeper ${ZOOKEEPER_VERSION}`, {
    pid: process.pid,
    node: process.versions.node,
    configuration: config.file ?? 'defaults',
  });
  for (const { level, sentence } of remarks) log(level, sentence);
}

function tellWhereClientsConnect({ config }: LoadedConfiguration, coordinator: Coordinator, log: Logger): void {
  const { clientPort, clientTlsPort } = coordinator.facts.configuration;
  const plain = clientPort === -1 ? [] : [placeOf(config.clientAddress, clientPort)];
  const tlsAddress = config.clientTlsAddress ?? config.clientAddress;
  const tls = clientTlsPort === -1 ? [] : [`${placeOf(tlsAddress, clientTlsPort)} (TLS)`];
  log('info', `serving ZooKeeper clients at ${[...plain, ...tls].join(' and ')}`, {
    data: config.dataDirectory,
    log: config.logDirectory === config.dataDirectory ? undefined : config.logDirectory,
    startMs: Math.round(performance.now()),
  });
  if (isLoopback(config.clientAddress) && isLoopback(tlsAddress)) {
    log('info', 'listening on loopback only; clientPortAddress (clients.address), such as 0.0.0.0, opens the port');
  }
}

function memberPlaceOf({ config }: LoadedConfiguration, coordinator: Coordinator): MemberPlace {
  const { clientPort, clientTlsPort } = coordinator.facts.configuration;
  if (clientPort !== -1) return { connect: placeOf(localHostOf(config.clientAddress), clientPort), tls: undefined };
  const address = localHostOf(config.clientTlsAddress ?? config.clientAddress);
  // The certificate names the host that others use. This connection ends in the same process, so no other server can answer.
  const tls = (): ConnectionOptions => ({ ...coordinator.ownCredentials, rejectUnauthorized: false });
  return { connect: placeOf(address, clientTlsPort), tls };
}

/** Nest in pieces: loaded at once, its modules would keep clients waiting for as long as their evaluation takes. */
async function importAdminServer(): Promise<typeof AdminModule> {
  const pieces = [
    () => import('@nestjs/common'),
    () => import('@nestjs/core'),
    () => import('@nestjs/platform-fastify'),
  ];
  for (const load of pieces) {
    await load();
    await nextTurn();
  }
  return import('./admin/admin-server.js');
}

/** What ends the process, and how. */
class ProcessLife {
  readonly #coordinator: Coordinator;
  readonly #log: Logger;
  #admin: AdminModule.AdminServer | undefined;
  #companion: Companion | undefined;
  #stopping: Promise<void> | undefined;

  constructor(coordinator: Coordinator, log: Logger) {
    this.#coordinator = coordinator;
    this.#log = log;
  }

  watchProcess(): void {
    const exit = (signal: StopSignal, exitCode: number): void => {
      this.#log('warn', 'second signal, exiting at once', { signal });
      process.exit(exitCode);
    };
    const listener = stopSignalListener({ stop: (signal) => this.#onSignal(signal), exit }, () => performance.now());
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => listener(signal));
    process.on('uncaughtException', (error) => {
      this.#log('error', 'stopping after an uncaught exception; acknowledged writes are on disk');
      process.stderr.write(`${error.stack ?? error.message}\n`);
      process.exit(1);
    });
  }

  /** Opens the admin pages beside the running member. */
  async openAdmin({ config }: LoadedConfiguration, lines: LineLogger): Promise<void> {
    if (!config.adminEnabled) return;
    const { startAdminServer } = await importAdminServer();
    if (this.#stopping !== undefined) return;
    this.#admin = await startAdminServer(config, this.#coordinator, lines.component('nest'));
    if (this.#admin === undefined) return;
    const place = placeOf(config.adminAddress, this.#admin.port);
    this.#log(
      'info',
      `admin pages at ${config.adminHttpsEnabled ? 'https' : 'http'}://${place}/commands, /health/ready and /metrics`,
    );
  }

  /** Starts what works with the member, unless the end has come meanwhile. */
  async accompany(startCompanion: StartCompanion, member: MemberPlace): Promise<void> {
    if (this.#stopping !== undefined) return;
    const companion = await startCompanion(member);
    this.#companion = companion;
    // The signal may have come while it started, and found nothing to close.
    if (this.#stopping !== undefined) await companion.close();
  }

  /** Gives everything back after a start that failed. */
  async abandon(): Promise<void> {
    process.removeAllListeners('SIGINT').removeAllListeners('SIGTERM');
    await this.#admin?.close();
    await this.#coordinator.stop();
  }

  #onSignal(signal: StopSignal): void {
    this.#log('info', 'stopping', { signal });
    setTimeout(() => {
      this.#log('error', 'failed to stop in time, exiting; the next start replays the log', {
        stopMsMax: STOP_MS_MAX,
      });
      process.exit(1);
    }, STOP_MS_MAX).unref();
    this.#stopping = this.#stop();
  }

  async #stop(): Promise<void> {
    try {
      await this.#companion?.close();
      await this.#admin?.close();
      await this.#coordinator.stop();
      this.#log('info', 'stopped');
      process.exit(0);
    } catch (error) {
      this.#log('error', 'failed to stop', { cause: error });
      process.exit(1);
    }
  }
}
