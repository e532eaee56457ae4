/** Machines, and the processes that run on them. The time of something that has not happened is infinite. */
import type { Interval } from './interval.js';
import type { Config, Content } from './release.js';

/**
 * How a program uses Corral. `grpc`, `poll` and `stream` speak the protocol without a library, and only subscribe. `balanced` only
 * registers, over HTTP and behind a load balancer that sends each request to either platform.
 */
export type Transport =
  'balanced' | 'grpc' | 'library' | 'nest' | 'nest-remote' | 'poll' | 'remote' | 'run-direct' | 'run-remote' | 'stream';

/** An operator's order to send no calls. Between a request and its successful answer, either state is right. */
export interface Drain {
  readonly askedAtMs: number;
  doneAtMs: number;
  liftAskedAtMs: number;
  liftedAtMs: number;
}

export interface Machine {
  readonly name: string;
  readonly address: string;
  /** Set if a member of the ensemble runs on the machine. */
  readonly memberId: number | undefined;
  /** When the machine was switched off or unplugged, because Corral had said that it could be. */
  readonly downtimes: Interval[];
  readonly evacuations: Drain[];
}

/** The timing of a health check. */
export interface Check {
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly fall: number;
  readonly rise: number;
}

/** The time to live of a check that a program reports, and the longest time between its reports. */
export const REPORTED_CHECK = { ttlMs: 9000, everyMs: 3000 };

/** How a program behaves, whatever Corral does. */
export interface Habits {
  /** The time from listening to being ready. It is infinite for a program that never gets ready. */
  readonly warmUpMs: number;
  readonly callMs: number;
  /** Whether the program finishes its calls after SIGTERM. Otherwise it exits at once. */
  readonly finishesCalls: boolean;
}

/** What a deployment says about its processes. */
export interface Template {
  readonly application: string;
  readonly transport: Transport;
  readonly subscribes: boolean;
  readonly registers: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly hasProfile: boolean;
  readonly version: string;
  readonly habits: Habits;
  /** The check that platforms run; `default` leaves its timing to Corral, and `reported` is a TTL check, which the program reports itself. */
  readonly check: Check | 'default' | 'reported' | undefined;
  /** The time between two checks by `corral run`. */
  readonly ownCheckMs: number;
  /** The time to live of its lease or its session. */
  readonly ttlMs: number;
  readonly token: string;
  /** Set for a container, which reports its own host name instead of the machine's. */
  readonly hasOwnHostName: boolean;
}

/** A period in which a program ran one configuration. */
export interface Run extends Interval {
  readonly config: Config;
  /** False if a program was started for it. */
  readonly isReload: boolean;
  crashedBy?: Content | 'environment';
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** One start of a replica. Under `corral run` it is that of the supervisor, which may start several programs. */
export interface Process extends Template, Endpoint {
  readonly name: string;
  /** The name of the replica, which the next process inherits even if it gets a new name. */
  readonly replica: string;
  /** Absent if the process sends none, or if Corral chooses it. */
  readonly incarnation: string | undefined;
  readonly machine: Machine;
  readonly life: Interval;
  /** When it began to shut down, and so to say goodbye. */
  leavingAtMs: number;
  /** Set if `corral run` has given up, without being asked to stop. */
  hasGivenUp?: true;
  /** How it ended without a goodbye. `vanished` and `switched off` close no sockets. */
  death?: 'killed' | 'switched off' | 'vanished';
  /** When a library's registration succeeded. Nest and `corral run` register by themselves, so it is when Nest listens, and when `corral run` starts. */
  registeredAtMs: number;
  revokedAtMs: number;
  /** When its program listened, was ready and had no ailment. */
  readonly fitness: Interval[];
  readonly runs: Run[];
  readonly rejections: { readonly config: Config; readonly atMs: number }[];
  /** When its checks failed, counted from when a monitor can know that. */
  readonly illnesses: Interval[];
  readonly cutOffs: Interval[];
  readonly drains: Drain[];
}

export const serviceOf = (application: string): string => `shop-${application}`;

export const hostNameOf = ({ hasOwnHostName, machine, name }: Process): string =>
  hasOwnHostName ? `container-${name}` : machine.name;

export const isDirect = ({ transport }: Template): boolean => ['library', 'nest', 'run-direct'].includes(transport);

export const isNest = ({ transport }: Template): boolean => transport.startsWith('nest');

/** Whether Corral has no way to learn that the program is ill. A Nest application says so only through the check of its instance. */
export const hidesIllness = (template: Template): boolean => isNest(template) && template.check === undefined;

export const isSupervised = ({ transport }: Template): boolean => transport.startsWith('run-');

/** Whether the process uses the protocol without a library of Corral. */
export const isRaw = ({ transport }: Template): boolean => ['grpc', 'poll', 'stream'].includes(transport);

export const describeProcess = ({ incarnation, name, transport }: Process): string =>
  `${name} (${transport}${incarnation === undefined ? '' : ` ${incarnation}`})`;

/** Whether only its open socket shows that the process lives. The keepalives of TCP and gRPC, which would notice its loss, are not simulated. */
export const isMute = ({ incarnation, transport }: Process): boolean =>
  transport === 'grpc' || (transport === 'stream' && incarnation === undefined);
