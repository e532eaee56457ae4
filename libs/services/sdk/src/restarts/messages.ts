/** The messages between a supervisor and its application. */
import type { ConfigSnapshot, RequestOutcome } from '@corral/live-config';
import type { Declaration, FlagMeter, Reservations } from '@corral/live-config/internal';
import type { Subscription } from '../ports/ports.js';

/** The supervisor describes itself to its application in this variable, as JSON. */
export const SUPERVISOR = 'CORRAL_SUPERVISOR';

/** This option of Node.js has no effect. A fork inherits it together with the `--import`, even if it gets an environment of its own. */
export const SUPERVISED = '--conditions=corral-supervised';

/** Whether this process is a supervisor's application or a fork of it. A fork loads variables only if its own environment asks for some. */
export function isSupervised(): boolean {
  const { env, execArgv } = process;
  return execArgv.includes(SUPERVISED) && (SUPERVISOR in env || !(env['CORRAL_CONFIG'] || env['CORRAL_LOCAL']));
}

/** The signals that a supervisor passes on. */
export const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;
/** An application says this often that its event loop runs. */
export const HEARTBEAT_MS = 1000;

export interface SupervisorInfo {
  readonly pid: number;
  readonly processName: string;
  /** The names of the variables that have come from the release. */
  readonly variables: readonly string[];
}

export type SentSnapshot = Omit<ConfigSnapshot, 'get' | 'masked'>;
export type CountedRequests = [outcome: RequestOutcome, count: number, route: string, durationMs: number];

export interface Verdict extends Reservations {
  readonly error?: string | undefined;
}

export interface ApplicationStatus {
  /** Whether the application has completed its start, and has not failed since. */
  readonly hasStarted: boolean;
  /** Whether it would also get calls, if no operator had a say. */
  readonly isReady: boolean;
  readonly isHealthy: boolean;
  readonly service: string | undefined;
  /** What the application has declared since the last status. */
  readonly declaration?: Declaration | undefined;
  /** The evaluations of flags since the last status. */
  readonly flags?: ReturnType<FlagMeter> | undefined;
  /** The requests since the last status. */
  readonly requests: readonly CountedRequests[];
}

/** What the supervisor asks. An application answers `status` and `drain` once it has registered, and the others once it has subscribed. */
export interface Questions {
  check(snapshot: SentSnapshot): Promise<Verdict>;
  apply(snapshot: SentSnapshot): Promise<Verdict>;
  status(source: Pick<Subscription, 'isStale' | 'lastFailure' | 'yieldsJobs'>): Promise<ApplicationStatus>;
  drain(nothing: undefined): Promise<void>;
}

/** The field `corral` tells these messages from those that the application sends for a process manager. */
export interface Message {
  readonly corral: keyof Questions | 'alive' | 'answer' | 'connected' | 'signalled' | 'subscribed' | 'unsubscribed';
  readonly id?: number | undefined;
  readonly body?: unknown;
}

/** Sends a message to the supervisor, unless that has ended. */
export const send = (message: Message): void => void process.send?.(message, undefined, undefined, () => undefined);
