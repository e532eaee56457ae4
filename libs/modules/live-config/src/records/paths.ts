import type { Scope } from '../values/names.js';

/** The znode below which all configuration is stored, unless an option names another. */
export const ROOT_DEFAULT = '/corral/config';

/** The name under which the defaults of a namespace are stored. No application can have this name. */
const DEFAULTS = '_defaults';

/** The znodes of one scope. */
export interface ScopePaths {
  /** The znode of the namespace. Its version counts the applications that have had a first release. */
  readonly namespace: string;
  /** The znode of the scope itself, which is the parent of those below. */
  readonly home: string;
  /** The current release, which says which subscribers see which release. */
  readonly current: string;
  /** Records of releases, by number. */
  readonly releases: string;
  /** Contents, by their SHA-256. */
  readonly contents: string;
  /** The records in which present subscribers report their release. They are ephemeral, unless a platform hosts the subscriber. */
  readonly acks: string;
  /** How subscribers have ended, by incarnation. */
  readonly endings: string;
  /** The keys that subscribers have declared, by the id of each distinct declaration. */
  readonly declarations: string;
  /** How often the programs of the application have evaluated each flag. */
  readonly flagUse: string;
  /** The candidate that subscribers are asked to validate. This znode is ephemeral. */
  readonly preflight: string;
  /** The documents of the folder that an `apply` of 0.6.0 has released. */
  readonly owner: string;
  /** What the sources have supplied, after one of them has changed without changing a value. */
  readonly supplies: string;
}

/** The znodes of a scope. The scope must have been checked. */
export function scopePaths(root: string, { namespace, application }: Scope): ScopePaths {
  const above = `${root}/${namespace}`;
  const home = `${above}/${application ?? DEFAULTS}`;
  return {
    namespace: above,
    home,
    current: `${home}/current`,
    releases: `${home}/releases`,
    contents: `${home}/contents`,
    acks: `${home}/acks`,
    endings: `${home}/endings`,
    declarations: `${home}/declarations`,
    flagUse: `${home}/flag-use`,
    preflight: `${home}/preflight`,
    owner: `${home}/owner`,
    supplies: `${home}/supplies`,
  };
}

/** The index of the scopes that have a rollout in progress, so that a controller need not read every scope. */
export function rolloutsPath(root: string): string {
  return `${root}/_rollouts`;
}

/** The index of the scopes that were removed, so that a list need not read every scope. */
export function removedPath(root: string): string {
  return `${root}/_removed`;
}

/** The parent of each namespace's record of its secrets. */
export function secretsPath(root: string): string {
  return `${root}/_secrets`;
}

/** The controllers of rollouts stand for election below this znode. */
export function controllerElectionPath(root: string): string {
  return `${root}/_controllers`;
}

/** The index of the changes that have a time. */
export function schedulePath(root: string): string {
  return `${root}/_schedule`;
}

/** The platforms stand for the release of those changes below this znode. */
export function schedulerElectionPath(root: string): string {
  return `${root}/_schedulers`;
}

/** The parent of the znodes that say which platform writes Spring's layout. */
export function springWritersPath(root: string): string {
  return `${root}/_spring`;
}

/** The writers of Spring's layout below a root stand for election below this znode. An encoded root has no `@`. */
export function springElectionPath(root: string, springRoot: string): string {
  return `${springWritersPath(root)}/${encodeURIComponent(springRoot)}@writers`;
}

/** The znode of a release. Its name has ten digits, so that names sort in numeric order. */
export function releasePath(paths: ScopePaths, release: number): string {
  return `${paths.releases}/${String(release).padStart(10, '0')}`;
}

/** Returns the release number in the name of a znode below `releases`, or `undefined` for any other name. */
export function releaseOfName(name: string): number | undefined {
  return /^\d{10}$/u.test(name) ? Number(name) : undefined;
}

/** The name that stands for a scope in an index. */
export function indexEntryOf({ namespace, application }: Scope): string {
  return `${namespace},${application ?? DEFAULTS}`;
}

/** Returns the scope that an index entry stands for, or `undefined` if the name is not such an entry. */
export function scopeOfIndexEntry(mark: string): Scope | undefined {
  const [, namespace, application] = /^([\w.-]+),([\w.-]+)$/u.exec(mark) ?? [];
  return namespace === undefined || application === undefined ? undefined : scopeOf(namespace, application);
}

/** The scope of a znode below the root. */
export function scopeOf(namespace: string, application: string): Scope {
  return application === DEFAULTS ? { namespace } : { namespace, application };
}

/** Whether a znode below a namespace is an application. */
export function isApplicationNode(name: string): boolean {
  return !name.startsWith('_');
}

/**
 * The name of the znode in which a subscriber reports. It includes the profiles, so that one list of children shows all profiles in use.
 */
export function ackName(profiles: readonly string[], instanceId: string): string {
  return `${profiles.join(',')}:${instanceId}`;
}

/** Returns the name or path of the second record, which a live process uses when another process has taken its name. */
export function namesakeRecord(record: string, incarnation: string): string {
  return `${record}@${incarnation}`;
}

/** Splits the name of a subscriber's znode into its profiles and its id. */
export function partsOfAckName(name: string): { profiles: readonly string[]; instanceId: string } {
  const colon = name.indexOf(':');
  const profiles = name.slice(0, colon);
  return { profiles: profiles === '' ? [] : profiles.split(','), instanceId: name.slice(colon + 1).split('@')[0]! };
}

/** Returns the application to which the znode of a subscriber belongs. */
export function applicationOfAck(path: string): string {
  return path.split('/').at(-3)!;
}
