import { parentPath, ROOT_PATH, type SetWatchesRequest } from '@corral/model';
import type { Logger, Zxid } from '@corral/primitives';
import type { WatcherEvent } from '@corral/wire';
import { TooManyWatchesError } from '../errors/connection-errors.js';
import { UnimplementedError } from '../errors/server-errors.js';
import { PersistentWatches } from './persistent-watches.js';
import { type WatchEvent, watchEventName } from './watch-event.js';
import { type WatchRegistration, WatchTable } from './watch-table.js';

/** All watches of a client. Passes events to their listeners, with paths relative to the chroot. */
export class ClientWatches {
  readonly oneShot = new WatchTable();
  readonly persistent = new PersistentWatches();
  readonly #chroot: string;
  readonly #logger: Logger;
  /** The path for which the previous event was also reported as a change of its children. */
  #reportedParent: string | undefined;

  readonly #watchesMax: number;

  constructor(chroot: string, watchesMax: number, logger: Logger) {
    this.#chroot = chroot;
    this.#watchesMax = watchesMax;
    this.#logger = logger;
  }

  /**
   * The error for a new watch; `undefined` if there is room. Watches on their way to the server are not counted: the limit of outstanding requests
   * bounds them.
   */
  refusal(path: string): TooManyWatchesError | undefined {
    if (this.oneShot.size + this.persistent.size < this.#watchesMax) return undefined;
    return new TooManyWatchesError(path, this.#watchesMax);
  }

  /**
   * Passes on an event of the server. A created or deleted child is also reported as a change of the parent's children: where a recursive watch
   * replaces a plain one, the server sends the first event only. If it sends the second too, that one comes next and is dropped.
   */
  take(wireEvent: WatcherEvent, zxid: number): void {
    const type = watchEventName(wireEvent.type);
    const fullPath = wireEvent.path;
    if (type === undefined || fullPath === null) return;
    const wasReported = type === 'children' && fullPath === this.#reportedParent;
    this.#reportedParent = undefined;
    if (wasReported) return;
    this.#deliver(type, fullPath, zxid);
    if ((type === 'created' || type === 'deleted') && fullPath !== ROOT_PATH) {
      const parent = parentPath(fullPath);
      if (this.#deliver('children', parent, zxid)) this.#reportedParent = parent;
    }
  }

  /** A reply has arrived: the next event belongs to another change. */
  replied(): void {
    this.#reportedParent = undefined;
  }

  /** Returns whether there was a listener. */
  #deliver(type: WatchEvent['type'], fullPath: string, zxid: number): boolean {
    const event = this.#event(type, this.#outside(fullPath), zxid);
    const watchers = this.oneShot.take(type, fullPath);
    let hasListener = watchers.size > 0;
    for (const watcher of watchers) this.#call(watcher, event);
    this.persistent.deliver({ ...event, path: fullPath }, ({ onEvent }) => {
      hasListener = true;
      this.#call(onEvent, event);
    });
    return hasListener;
  }

  #event(type: WatchEvent['type'], path: string, zxid: number): WatchEvent {
    return zxid > 0 ? { type, path, zxid: zxid as Zxid } : { type, path };
  }

  /** An exception of a watcher must not harm the connection. */
  #call(watcher: (event: WatchEvent) => void, event: WatchEvent): void {
    try {
      watcher(event);
    } catch (error) {
      this.#logger('error', 'watcher threw', { path: event.path, event: event.type, cause: String(error) });
    }
  }

  #outside(fullPath: string): string {
    if (this.#chroot === '') return fullPath;
    const path = fullPath.slice(this.#chroot.length);
    return path === '' ? '/' : path;
  }

  /**
   * Whether a read has to set its watch on the server. If a persistent watch reports the same, it must not: before 3.9 the one-shot watch would
   * replace the persistent one.
   */
  needsWatch({ kind, path }: WatchRegistration): boolean {
    if (!this.persistent.isSent(path)) return true;
    if (this.persistent.has(path, true)) return kind === 'children';
    return !this.persistent.has(path, false);
  }

  /** Sets child watches again that a recursive watch on the same path has replaced (before 3.9). */
  childWatchesBeside(recursivePaths: Iterable<string>, relativeZxid: Zxid): SetWatchesRequest[] {
    const children = [...recursivePaths].filter((path) => this.oneShot.has('children', path));
    return setWatchesRequests({ data: [], exists: [], children, persistent: [], recursive: [] }, relativeZxid);
  }

  /** The requests that set all watches on a new connection. */
  setWatchesOfAll(relativeZxid: Zxid, withPersistent: boolean): SetWatchesRequest[] {
    if (withPersistent) this.persistent.allSent();
    const all = setWatchesRequests(
      {
        data: this.oneShot.paths('data'),
        exists: this.oneShot.paths('exists'),
        children: this.oneShot.paths('children'),
        persistent: withPersistent ? this.persistent.pathsOfPlain() : [],
        recursive: withPersistent ? this.persistent.pathsOfRecursive() : [],
      },
      relativeZxid,
    );
    return withPersistent
      ? [...all, ...this.childWatchesBeside(this.persistent.pathsOfRecursive(), relativeZxid)]
      : all;
  }

  /** All watches are set. Tells the listeners of persistent ones, or fails them if the server lacks these. */
  restored(withPersistent: boolean): void {
    if (withPersistent) {
      for (const { onSet } of this.persistent.all()) onSet();
    } else {
      for (const { onFailed } of this.persistent.clear()) onFailed(new UnimplementedError('addWatch', undefined));
    }
  }

  /** The requests that set the one-shot watches of one path again. */
  setWatchesOf(fullPath: string, relativeZxid: Zxid): SetWatchesRequest[] {
    const only = (has: boolean): string[] => (has ? [fullPath] : []);
    const watched = {
      data: only(this.oneShot.has('data', fullPath)),
      exists: only(this.oneShot.has('exists', fullPath)),
      children: only(this.oneShot.has('children', fullPath)),
      persistent: [],
      recursive: [],
    };
    return setWatchesRequests(watched, relativeZxid);
  }
}

/** The watched paths by kind of watch. */
interface WatchedPaths {
  readonly data: Iterable<string>;
  readonly exists: Iterable<string>;
  readonly children: Iterable<string>;
  readonly persistent: Iterable<string>;
  readonly recursive: Iterable<string>;
}

/** Every server accepts requests of this size, whatever its `jute.maxbuffer`. */
const SET_WATCHES_SIZE_BYTES_MAX = 128 * 1024;

/** The UTF-8 bytes of one UTF-16 code unit at most, and the length before each string. */
const BYTES_PER_UNIT = 3;
const LENGTH_SIZE_BYTES = 4;

const LISTS = {
  data: 'dataWatches',
  exists: 'existWatches',
  children: 'childWatches',
  persistent: 'persistentWatches',
  recursive: 'persistentRecursiveWatches',
} as const;

type Lists = Record<(typeof LISTS)[keyof typeof LISTS], string[]>;

/**
 * The requests that set all watches on a new connection. The server compares each path with `relativeZxid`, the newest transaction that the
 * client has seen, and sends the missed events at once.
 */
export function setWatchesRequests(
  watched: WatchedPaths,
  relativeZxid: Zxid,
  sizeBytesMax: number = SET_WATCHES_SIZE_BYTES_MAX,
): SetWatchesRequest[] {
  const requests: SetWatchesRequest[] = [];
  let lists = emptyLists();
  let sizeBytes = 0;
  for (const kind of Object.keys(LISTS) as (keyof typeof LISTS)[]) {
    for (const path of watched[kind]) {
      const pathSizeBytes = LENGTH_SIZE_BYTES + path.length * BYTES_PER_UNIT;
      if (sizeBytes > 0 && sizeBytes + pathSizeBytes > sizeBytesMax) {
        requests.push({ relativeZxid, ...lists });
        lists = emptyLists();
        sizeBytes = 0;
      }
      lists[LISTS[kind]].push(path);
      sizeBytes += pathSizeBytes;
    }
  }
  if (sizeBytes > 0) requests.push({ relativeZxid, ...lists });
  return requests;
}

/** Whether the request needs setWatches2 (servers since 3.6). */
export function needsSetWatches2(request: SetWatchesRequest): boolean {
  return request.persistentWatches.length > 0 || request.persistentRecursiveWatches.length > 0;
}

function emptyLists(): Lists {
  return {
    dataWatches: [],
    existWatches: [],
    childWatches: [],
    persistentWatches: [],
    persistentRecursiveWatches: [],
  };
}
