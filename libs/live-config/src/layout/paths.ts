import type { Scope } from '../names.js';

/** Where everything is kept unless the options say otherwise. */
export const ROOT_DEFAULT = '/corral/config';

/** The application that stands for the namespace itself. No application can be called so. */
const DEFAULTS = '_defaults';

/** The znodes of one scope. The README lists them. */
export interface ScopePaths {
  /** What is above it. Its version counts the applications that got their first release. */
  readonly namespace: string;
  /** The scope itself. */
  readonly home: string;
  /** The current release: which release is seen by whom. */
  readonly current: string;
  /** Records of releases, by number. */
  readonly releases: string;
  /** Contents, by their SHA-256. */
  readonly contents: string;
  /** What present subscribers run with. Ephemeral, unless a platform hosts the subscriber. */
  readonly acks: string;
  /** How subscribers have ended, by incarnation. */
  readonly endings: string;
  /** The candidate that subscribers are asked to validate; an ephemeral. */
  readonly preflight: string;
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
    preflight: `${home}/preflight`,
  };
}

/** Marks of the scopes in which a gradual release is on its way, so that a controller need not look at all. */
export function rolloutsPath(root: string): string {
  return `${root}/_rollouts`;
}

/** Marks of the scopes that were removed, so that lists need not look at all. */
export function removedPath(root: string): string {
  return `${root}/_removed`;
}

/** The controllers of rollouts stand for election below this znode. */
export function controllerElectionPath(root: string): string {
  return `${root}/_controllers`;
}

/** Held by the controller that acts. */
export function controllerPath(root: string): string {
  return `${root}/_controller`;
}

/** The list of the processes that host subscribers without being platforms. */
export function libraryHostsPath(root: string): string {
  return `${root}/_library-hosts`;
}

/** The holders that the records of hosted subscribers name. */
export function hostsPath(root: string): string {
  return `${root}/_hosts`;
}

/** Where it is told who writes Spring's layout. */
export function springWritersPath(root: string): string {
  return `${root}/_spring`;
}

/** The writers of Spring's layout below a root stand for election below this znode. An encoded root has no `@`. */
export function springElectionPath(root: string, springRoot: string): string {
  return `${springWriterPath(root, springRoot)}@writers`;
}

/** Held by the one that writes Spring's layout below a root. */
export function springWriterPath(root: string, springRoot: string): string {
  return `${springWritersPath(root)}/${encodeURIComponent(springRoot)}`;
}

/** The znode of a release. Ten digits, so that names sort as numbers do. */
export function releasePath(paths: ScopePaths, release: number): string {
  return `${paths.releases}/${String(release).padStart(10, '0')}`;
}

/** The release that a znode below `releases` holds; nothing when it is none of ours. */
export function releaseOfName(name: string): number | undefined {
  return /^\d{10}$/u.test(name) ? Number(name) : undefined;
}

/** The name that stands for a scope in an index. */
export function indexEntryOf({ namespace, application }: Scope): string {
  return `${namespace},${application ?? DEFAULTS}`;
}

/** The scope that such a name stands for; nothing when it is none of ours. */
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

/** The znode in which a subscriber reports: its profiles are in the name, so that one list of children tells all that are in use. */
export function ackName(profiles: readonly string[], instanceId: string): string {
  return `${profiles.join(',')}:${instanceId}`;
}

/** The record of a live process whose name another one has taken, as a name or a path. */
export function namesakeRecord(record: string, incarnation: string): string {
  return `${record}@${incarnation}`;
}

/** The profiles and the id in the name of such a znode. */
export function partsOfAckName(name: string): { profiles: readonly string[]; instanceId: string } {
  const colon = name.indexOf(':');
  const profiles = name.slice(0, colon);
  return { profiles: profiles === '' ? [] : profiles.split(','), instanceId: name.slice(colon + 1).split('@')[0]! };
}

/** The application that the path of such a znode belongs to. */
export function applicationOfAck(path: string): string {
  return path.split('/').at(-3)!;
}
