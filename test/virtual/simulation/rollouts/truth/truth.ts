/** What really happened in a run. The world writes it, and the checkers read nothing else. All times are on the test's clock. */
import type { SubscriberList } from '@corral/api';
import type { AcknowledgementReport, ReleaseInfo, ReleaseResult, ScopeStatus } from '@corral/live-config';

/** The scope of the namespace's defaults. Every other scope is the name of an application. */
export const DEFAULTS = '_defaults';

/** `toMs` is infinite while it lasts. */
export interface Interval {
  readonly fromMs: number;
  toMs: number;
}

export interface Flaw {
  readonly kind: 'crashes' | 'fails-checks' | 'rejected';
  /** Of running it. */
  readonly afterMs: number;
  /** Set if defaults harm only this application. */
  readonly application?: string | undefined;
}

/** What a release holds. A rollback repeats a content under a new number. */
export interface Content {
  readonly id: string;
  readonly flaw?: Flaw | undefined;
}

export interface Config {
  readonly own: Content;
  readonly defaults: Content;
}

export interface Run extends Interval {
  readonly config: Config;
  /** False if a program was started for it. */
  readonly isReload: boolean;
  crashedBy?: Content | 'environment';
}

export type Transport = 'grpc' | 'library' | 'poll' | 'remote' | 'run-direct' | 'run-remote' | 'stream';

/** One start of a subscriber. Under `corral run` it is that of the supervisor, which may start several programs. */
export interface Process {
  readonly application: string;
  readonly name: string;
  /** Absent if the process sends none, or if `corral run` chooses it. */
  readonly incarnation: string | undefined;
  readonly transport: Transport;
  readonly labels: Readonly<Record<string, string>>;
  readonly life: Interval;
  /** When it began to shut down, and so to say goodbye. */
  leavingAtMs: number;
  /** Set if `corral run` has given up, without being asked to stop. */
  hasGivenUp?: true;
  readonly runs: Run[];
  readonly rejections: { readonly config: Config; readonly atMs: number }[];
  /** From when a monitor can know that its checks fail. */
  readonly illnesses: Interval[];
  readonly cutOffs: Interval[];
}

export interface Stage {
  readonly soakMs: number;
  readonly gate?: string | undefined;
}

/** A committed state of a scope. */
export interface ScopeState extends Interval {
  readonly stable: number;
  readonly rollout: { readonly release: number; readonly stage: number } | undefined;
  /** The release that the state gives to a process. */
  readonly releaseFor: (process: Process) => number;
}

export interface Release {
  readonly scope: string;
  readonly number: number;
  readonly content: Content;
  readonly createdAtMs: number;
  /** When the call that made it began. */
  readonly requestedAtMs: number;
  readonly isStaged: boolean;
  readonly isEmergency: boolean;
  readonly rollbackOf: number | undefined;
  /** One for each stage that it has reached. */
  readonly stages: Interval[];
  outcome: { readonly kind: 'aborted' | 'completed' | 'rolled-back'; readonly reason: string } | undefined;
  /** When its rollout failed or was aborted, or a rollback undid it. */
  withdrawnAtMs: number;
}

/** A time in which servers could not serve properly. A crash that the other platform covers has no length. */
export interface Outage extends Interval {
  readonly of: 'members' | 'platforms';
}

export type Answer =
  | { readonly kind: 'acknowledgement'; readonly report: AcknowledgementReport }
  | { readonly kind: 'history'; readonly releases: readonly ReleaseInfo[] }
  | { readonly kind: 'publication'; readonly result: ReleaseResult }
  | { readonly kind: 'status'; readonly status: ScopeStatus }
  | { readonly kind: 'subscribers'; readonly list: SubscriberList };

/** What Corral answered, between the question and the answer. */
export type Report = Answer & Interval & { readonly scope: string };

/** Something for the checkers to judge. */
export type Fact =
  | { readonly kind: 'began-to-run'; readonly process: Process; readonly run: Run }
  | { readonly kind: 'released'; readonly release: Release }
  /** A stage that had begun selects one more live process. */
  | { readonly kind: 'widened'; readonly release: Release; readonly process: Process }
  | { readonly kind: 'reported'; readonly report: Report }
  | { readonly kind: 'stage-passed'; readonly release: Release; readonly stage: number };

export class Truth {
  readonly processes: Process[] = [];
  readonly releases: Release[] = [];
  readonly outages: Outage[] = [];
  /** For each scope, oldest first. */
  readonly states = new Map<string, ScopeState[]>();
  /** Those that are not judged yet. */
  readonly facts: Fact[] = [];

  constructor(
    readonly applications: readonly string[],
    /** Of the required strategy. */
    readonly stages: readonly Stage[],
  ) {
    for (const scope of this.scopes) this.states.set(scope, []);
  }

  get scopes(): string[] {
    return [DEFAULTS, ...this.applications];
  }

  release(scope: string, number: number): Release | undefined {
    return this.releases.find((each) => each.scope === scope && each.number === number);
  }

  stateOf(scope: string): ScopeState {
    return this.states.get(scope)!.at(-1)!;
  }

  stableOf(scope: string): Release {
    return this.release(scope, this.stateOf(scope).stable)!;
  }

  statesDuring(scope: string, interval: Interval): ScopeState[] {
    return this.states.get(scope)!.filter((state) => overlaps(state, interval));
  }

  /** Those that the releases of a scope reach. */
  processesOf(scope: string): Process[] {
    return this.processes.filter(({ application }) => scope === DEFAULTS || application === scope);
  }
}

export const overlaps = (one: Interval, other: Interval): boolean =>
  one.fromMs <= other.toMs && other.fromMs <= one.toMs;

export const isOpen = (interval: Interval | undefined): boolean => interval?.toMs === Infinity;

export const contentIn = (config: Config, scope: string): Content =>
  scope === DEFAULTS ? config.defaults : config.own;

export const flawFor = ({ flaw }: Content, application: string): Flaw | undefined =>
  (flaw?.application ?? application) === application ? flaw : undefined;

export const isDirect = ({ transport }: Process): boolean => transport === 'library' || transport === 'run-direct';

export const isSupervised = ({ transport }: Process): boolean => transport.startsWith('run-');

/** It uses the protocol without a library of Corral. */
export const isRaw = ({ transport }: Process): boolean => ['grpc', 'poll', 'stream'].includes(transport);

export const describeProcess = ({ incarnation, name, transport }: Process): string =>
  `${name} (${transport}${incarnation === undefined ? '' : ` ${incarnation}`})`;

export const describeRelease = ({ content, number, scope }: Release): string =>
  `${scope} release ${number} (${content.id})`;
