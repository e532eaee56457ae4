/** Releases, and what the world knows about their effects. */
import type { Interval } from './interval.js';
import type { Process } from './process.js';

/** The scope of the namespace's defaults. Every other scope is the name of an application. */
export const DEFAULTS = '_defaults';
/** The profile that some replicas have. */
export const PROFILE = 'eu';

export interface Flaw {
  readonly kind: 'crashes' | 'fails-checks' | 'rejected';
  /** How long a program runs the content before it suffers. */
  readonly afterMs: number;
  /** Set if defaults harm only this application. */
  readonly application?: string | undefined;
  /** Set if only this replica suffers. */
  readonly replica?: string | undefined;
  /** Set if only the first program that runs the content suffers, as with a race. */
  readonly isRare?: boolean | undefined;
  /** Set if the time starts at the first call, so that an idle program never suffers. */
  readonly needsCalls?: boolean | undefined;
}

/** What a release holds. Its document has only the id; programs look up in the world what that does to them. */
export interface Content {
  readonly id: string;
  readonly flaw?: Flaw | undefined;
  /** Set if the release changes only the document of the profile. */
  readonly isForProfile?: boolean | undefined;
  /** Set if its author forces the release in an emergency. */
  readonly isForced?: boolean | undefined;
  /** How often the programs' dependency had moved when this was written. A program with an older content cannot reach it. */
  readonly dependencyMoves: number;
}

export interface Config {
  readonly own: Content;
  readonly defaults: Content;
}

/** A committed state of a scope. */
export interface ScopeState extends Interval {
  readonly stable: number;
  readonly rollout: { readonly release: number; readonly stage: number } | undefined;
}

export interface Release {
  readonly scope: string;
  readonly number: number;
  /** What processes with the profile get. A rollback repeats a content under a new number. */
  readonly content: Content;
  /** What the other processes get. It differs from `content` after a change of the profile alone. */
  readonly plainContent: Content;
  readonly createdAtMs: number;
  /** When the call that made the release began. */
  readonly requestedAtMs: number;
  readonly isStaged: boolean;
  readonly isEmergency: boolean;
  readonly rollbackOf: number | undefined;
  /** One period for each stage that the release has reached. */
  readonly stages: Interval[];
  outcome: { readonly kind: 'aborted' | 'completed' | 'rolled-back'; readonly reason: string } | undefined;
  /** When its rollout failed or was aborted, or a rollback undid it. */
  withdrawnAtMs: number;
}

export const contentIn = (config: Config, scope: string): Content =>
  scope === DEFAULTS ? config.defaults : config.own;

export const contentFor = (release: Release, process: Process): Content =>
  process.hasProfile ? release.content : release.plainContent;

/** Whether a configuration of the process has what the release holds for it. */
export const holds = (config: Config, release: Release, process: Process): boolean =>
  contentIn(config, release.scope) === contentFor(release, process);

export const isBad = ({ content, plainContent }: Release): boolean => (content.flaw ?? plainContent.flaw) !== undefined;

export function flawFor({ flaw }: Content, { application, replica }: Process): Flaw | undefined {
  return (flaw?.application ?? application) === application && (flaw?.replica ?? replica) === replica
    ? flaw
    : undefined;
}

export const describeRelease = ({ content, number, scope }: Release): string =>
  `${scope} release ${number} (${content.id})`;
