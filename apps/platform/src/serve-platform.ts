/** Runs a platform as a process: from the configuration to the exit code. */
import type { Audit, Logger as LibraryLogger } from '@corral/primitives';
import { type StopSignal, stopSignalListener } from '@corral/server-kit';
import type { Logger } from 'pino';
import { libraryLogger, openLog } from './core/logging/log.js';
import { checkPlatformFiles } from './core/settings/check-files.js';
import {
  type ConfigurationSources,
  loadPlatformConfiguration,
  type PlatformConfig,
} from './core/settings/load-platform-configuration.js';
import { PLATFORM_VERSION } from './core/version.js';
import { type RunningPlatform, startPlatform } from './platform.js';

/** A stop that takes longer has failed. Supervisors kill the process soon after. */
const STOP_MS_MAX = 10_000;

/** An audit log that is open. */
export interface OpenAudit {
  readonly record: Audit;
  close(): Promise<void>;
}

/** Opens an audit log in a directory. */
export type AuditOpener = (directory: string, logger: LibraryLogger) => Promise<OpenAudit>;

/** Where a platform of a process gets its configuration and its audit log from. */
export interface ServeSources extends ConfigurationSources {
  readonly openAudit?: AuditOpener;
}

/** Starts a platform whose audit log, if the configuration wants one, is open as long as it runs. */
async function startAudited(config: PlatformConfig, log: Logger, open?: AuditOpener): Promise<RunningPlatform> {
  if (!config.auditEnabled || open === undefined) return startPlatform(config, log);
  const audit = await open(config.auditDirectory, libraryLogger(log, 'audit'));
  const platform = await startPlatform({ ...config, audit: audit.record }, log);
  return { ...platform, close: () => platform.close().finally(() => audit.close()) };
}

/**
 * Runs a platform until a signal ends the process. Resolves when the platform has started. @throws ConfigurationError, PlatformStartError
 */
export async function servePlatform({ openAudit, ...sources }: ServeSources): Promise<void> {
  const config = await loadPlatformConfiguration(sources);
  await checkPlatformFiles(config);
  const log = openLog({ level: config.logLevel, format: config.logFormat ?? (process.stdout.isTTY ? 'text' : 'json') });
  log.info({ pid: process.pid, node: process.versions.node }, `Corral platform ${PLATFORM_VERSION}`);
  const life = new PlatformLife(log);
  life.watchProcess();
  life.run(await startAudited(config, log, openAudit));
}

/**
 * Starts a platform inside a member's process, which is also responsible for stopping it. The platform connects to `member`, unless its
 * configuration names an ensemble. @throws PlatformStartError
 */
export async function startEmbeddedPlatform(
  config: PlatformConfig,
  member: Pick<PlatformConfig, 'connect' | 'memberTls'>,
  openAudit?: AuditOpener,
): Promise<RunningPlatform> {
  const log = openLog({ level: config.logLevel, format: config.logFormat ?? 'text' });
  return startAudited(config.connect === undefined ? { ...config, ...member } : config, log, openAudit);
}

class PlatformLife {
  readonly #log: Logger;
  #platform: RunningPlatform | undefined;

  constructor(log: Logger) {
    this.#log = log;
  }

  watchProcess(): void {
    const exit = (signal: StopSignal, exitCode: number): void => {
      this.#log.warn({ signal }, 'second signal, exiting at once');
      process.exit(exitCode);
    };
    const listener = stopSignalListener({ stop: (signal) => this.#onSignal(signal), exit }, () => performance.now());
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => listener(signal));
    process.on('uncaughtException', (err) => {
      this.#log.error({ err }, 'stopping after an uncaught exception');
      process.exit(1);
    });
  }

  run(platform: RunningPlatform): void {
    this.#platform = platform;
  }

  #onSignal(signal: StopSignal): void {
    this.#log.info({ signal }, 'stopping');
    setTimeout(() => {
      this.#log.error({ stopMsMax: STOP_MS_MAX }, 'failed to stop in time, exiting');
      process.exit(1);
    }, STOP_MS_MAX).unref();
    void this.#stop();
  }

  async #stop(): Promise<void> {
    try {
      await this.#platform?.close();
      this.#log.info('stopped');
      process.exit(0);
    } catch (err) {
      this.#log.error({ err }, 'failed to stop');
      process.exit(1);
    }
  }
}
