import type { Api } from '@corral/api';
import type { KeyRing } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import type { Probe } from '@corral/probes';
import type { CallerIdentity, InstanceSpec } from '@corral/registry';
import type { HostClock } from '@corral/timing';
import type { Processes } from '../process/processes.js';
import type { DotenvDialect } from './output/dotenv-value.js';

/** What a run takes from its machine, apart from files. */
export interface RunHost {
  readonly clock: HostClock;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
  readonly processes: Processes;
  /** The addresses of the machine's network interfaces. A simulated host has none. */
  readonly addresses?: (() => readonly string[]) | undefined;
  /** Sends an empty POST. @throws an error with the answer, unless its status is 2xx */
  readonly httpPost: (url: string, signal: AbortSignal) => Promise<void>;
  /** Resolves with the body. @throws as `httpPost` */
  readonly httpGet: (url: string, signal: AbortSignal) => Promise<string>;
}

export type FileFormat = 'json' | 'yaml' | 'properties' | 'dotenv' | `dotenv-${DotenvDialect}`;

export type FileSpec = { readonly path: string } & ({ readonly format: FileFormat } | { readonly template: string });

export interface EnvSpec {
  readonly prefix: string;
  /** Variables that a release may set although they change what code a process runs. */
  readonly allowed: readonly string[];
}

export type Reload =
  | { readonly kind: 'restart' | 'none' }
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals }
  | { readonly kind: 'http'; readonly url: string }
  | { readonly kind: 'command'; readonly command: readonly string[] };

/** Where the evidence comes from that a program has loaded its files. */
export type Confirm =
  | { readonly kind: 'command'; readonly command: readonly string[] }
  | { readonly kind: 'http' | 'prometheus'; readonly url: string }
  | { readonly kind: 'postgres'; readonly connection?: string | undefined }
  /** Without `pidFile`, the supervised process is the master. */
  | { readonly kind: 'gunicorn' | 'haproxy' | 'nginx'; readonly pidFile?: string | undefined };

export interface FileOwner {
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
}

export interface ConfigSpec {
  readonly namespace: string;
  readonly application: string;
  readonly profiles: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly instanceId: string;
}

/** Where the program exports its request counts, in Prometheus's text format. */
export interface MetricsSpec {
  readonly url: string;
  /** The counter of requests. Default: the usual ones. */
  readonly metric?: string | undefined;
  /** The label that has the status of HTTP or gRPC. Default: the usual ones. */
  readonly statusLabel?: string | undefined;
  /** The requests for these paths are the run's own. */
  readonly ignoredPaths: readonly string[];
}

/** A process that the program needs beside it, such as a proxy. It starts first and stops last; its exit ends the run. */
export interface Companion {
  readonly name: string;
  readonly command: readonly string[];
  /** These variables are added to the environment of the supervisor. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** The program starts when this check passes, or after the wait time. The instance is healthy only while this check passes too. */
  readonly check?: Probe | undefined;
  /** Resolves with the reason if the companion runs but can never work. That also ends the run. */
  readonly failure?: Promise<string> | undefined;
}

/** A port on loopback that leads to a service, or to the active of a failover group. */
export interface UpstreamSpec {
  readonly name: string;
  readonly isActive: boolean;
  /** The instances' named port, if it is not their main one. */
  readonly portName?: string | undefined;
  readonly port: number;
}

/** How many replicas may restart at once. A percentage is rounded down, to at least one. */
export type MaxUnavailable = { readonly count: number } | { readonly percent: number };

export interface Timing {
  readonly checkIntervalMs: number;
  readonly checkTimeoutMs: number;
  /** How long the process must stay healthy before a release is acknowledged. */
  readonly minHealthyMs: number;
  /** How long the process may take to become healthy after a start. `reloadTimeoutMs` is the same limit after a reload. */
  readonly startTimeoutMs: number;
  readonly reloadTimeoutMs: number;
  /** The least time from one reload to the next. */
  readonly reloadIntervalMs: number;
  /** A fixed drain time. The callers are then not asked. */
  readonly drainMs?: number | undefined;
  /** The limit for a drain, as in the SDK, and with the same defaults. */
  readonly shutdownTimeoutMs?: number | undefined;
  /** Whether the process is known to get that time. Otherwise Docker may kill it after 10 s. */
  readonly hasWholeShutdown?: boolean | undefined;
  readonly stopTimeoutMs: number;
  /** How long a start waits for configuration and instances. */
  readonly waitMs: number;
}

export interface RunOptions {
  readonly host: RunHost;
  /** The servers behind the API need not be reachable yet. */
  readonly api: Api;
  /** Whether the run reaches Corral by loopback. Default: true. */
  readonly isCorralLocal?: boolean | undefined;
  /** The keys for secrets that come from the ensemble, or from its local copy. */
  readonly keys?: KeyRing | undefined;
  /** The program to supervise. A sidecar has none. */
  readonly command?: readonly string[] | undefined;
  /** The incarnation of the subscriber and of the program's first start. Give one if a companion must know it. Default: a new one. */
  readonly incarnation?: string | undefined;
  readonly companions?: readonly Companion[] | undefined;
  /** Templates list only the healthy instances of this region, if it has any. */
  readonly region?: string | undefined;
  /** How this run's templates appear among the callers of a service. */
  readonly caller?: CallerIdentity | undefined;
  /** The instance to register. */
  readonly instance?: (InstanceSpec & { readonly id: string }) | undefined;
  /** The health check of the process. Without one, the process is healthy while it runs. */
  readonly check?: Probe | undefined;
  /** The port at which `check` tests a service that is started here. Nothing else may answer there before the start. */
  readonly checkedPort?: number | undefined;
  /** Must pass too after a start or a reload, if `check` cannot see the program load. Later it would take a busy program for a sick one. */
  readonly loadCheck?: Probe | undefined;
  readonly config?: ConfigSpec | undefined;
  readonly metrics?: MetricsSpec | undefined;
  /** Returns the time since a preview has last had a part in one of the program's calls. */
  readonly msSincePreview?: (() => number) | undefined;
  /** Whether the configuration goes into the environment of the process. */
  readonly exportsEnv: boolean;
  /** These rules for variables also apply to dotenv files. */
  readonly env: EnvSpec;
  readonly files: readonly FileSpec[];
  /** By default, a file keeps its mode and owner, and a new one has mode 600, as has a public one that gets a secret. */
  readonly fileMode?: number | undefined;
  readonly fileOwner?: FileOwner | undefined;
  /** Overwrites files instead of replacing them, for readers that have them mounted. */
  readonly writesInPlace?: boolean | undefined;
  /**
   * The commands that validate new files. In their arguments, `{}` stands for the new content of the first file, and `{PATH}` for that of
   * any file.
   */
  readonly validators: readonly (readonly string[])[];
  readonly reload: Reload;
  /** How to confirm a reload. Without this, a reloaded release is reported as delivered instead of applied. */
  readonly confirm?: Confirm | undefined;
  readonly maxUnavailable: MaxUnavailable;
  /** Output that matches this pattern after a reload means that the reload has failed. Default: the errors of nginx and HAProxy. */
  readonly errorPattern?: RegExp | undefined;
  /** The signal that stops the program. Default: the signal that stopped the supervisor, and SIGTERM for a restart. */
  readonly stopSignal?: NodeJS.Signals | undefined;
  /** Delivers the configuration once, and does not subscribe. */
  readonly once: boolean;
  /** A guest follows the stable release without being a subscriber, and restarts without taking a turn. */
  readonly isGuest?: boolean | undefined;
  /** The lane of a guest. `instance` then has the names under which a lane stores it. */
  readonly lane?: string | undefined;
  /** The directory of the local copy. */
  readonly localCopy?: string | undefined;
  readonly timing: Timing;
  readonly logger: Logger;
}

/** What a command line says about a run. */
export type RunSettings = Omit<RunOptions, 'api' | 'host' | 'keys' | 'logger'>;
