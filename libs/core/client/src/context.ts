import { pathFault, sequentialPathFault } from '@corral/model';
import type { Timers } from '@corral/timing';
import { CreationAcls } from './acl/creation-acls.js';
import { type CallClient, type CallOptions, withinTimeout } from './call-options.js';
import { InvalidPathError, type UnreachedServer } from './errors/connection-errors.js';
import type { Operation, RequestParts } from './requests/request.js';
import { submit } from './requests/submit.js';
import type { SessionDriver } from './session/session-driver.js';
import type { WatchRegistration } from './watches/watch-table.js';

/** The watch that a read sets. */
export type WatchSpec = Omit<WatchRegistration, 'path'>;

const contexts = new WeakMap<object, Context>();

/** Makes the context of a client known to `contextOf`. */
export function registerContext(client: object, context: Context): Context {
  contexts.set(client, context);
  return context;
}

/** The context of a client, for operations that are no methods of it. */
export const contextOf = (client: object): Context => contexts.get(client)!;

/** What the operations share: sending requests, and translating paths between the client's chroot and the server. */
export class Context implements CallClient {
  readonly driver: SessionDriver;
  /** The ACLs of the znodes that the client creates. */
  readonly acls: CreationAcls;
  readonly #chroot: string;

  constructor(driver: SessionDriver) {
    this.driver = driver;
    this.acls = new CreationAcls(driver.settings);
    this.#chroot = driver.settings.servers.chroot;
  }

  get timers(): Timers {
    return this.driver.settings.timers;
  }

  get unreached(): readonly UnreachedServer[] {
    return this.driver.unreached;
  }

  /** The full path of a znode. @throws InvalidPathError */
  full(path: string): string {
    const fault = typeof path === 'string' ? pathFault(path) : 'it is not a string';
    if (fault !== undefined) throw new InvalidPathError(path, fault);
    return this.#prefixed(path);
  }

  /** As `full`, for the path of a sequential znode. @throws InvalidPathError */
  fullPrefix(path: string): string {
    const fault = typeof path === 'string' ? sequentialPathFault(path) : 'it is not a string';
    if (fault !== undefined) throw new InvalidPathError(path, fault);
    return this.#chroot + path;
  }

  #prefixed(path: string): string {
    if (this.#chroot === '') return path;
    return path === '/' ? this.#chroot : this.#chroot + path;
  }

  /** Whether the path is below the chroot, and not the chroot itself. */
  isBelowChroot(fullPath: string): boolean {
    return fullPath.startsWith(`${this.#chroot}/`);
  }

  /** The path relative to the chroot; a path above it stays unchanged. */
  outside(fullPath: string): string {
    if (this.#chroot === '' || !fullPath.startsWith(this.#chroot)) return fullPath;
    const path = fullPath.slice(this.#chroot.length);
    return path === '' ? '/' : path;
  }

  /** Sends a request. `path` is for errors. */
  ask<Body, Result>(
    operation: Operation<Body, Result>,
    path: string | undefined,
    body: Body,
    call?: CallOptions,
  ): Promise<Result> {
    return this.#submit({ operation, body, path }, call);
  }

  /** Sends a read of one path, and sets a watch with it. */
  read<Result>(
    operation: Operation<{ readonly path: string; readonly watch: boolean }, Result>,
    path: string,
    call?: CallOptions,
    watch?: WatchSpec,
  ): Promise<Result> {
    const fullPath = this.full(path);
    const body = { path: fullPath, watch: watch !== undefined };
    const registration: WatchRegistration | undefined = watch && { ...watch, path: fullPath };
    return this.#submit({ operation, body, path, registration }, call);
  }

  #submit<Result>(parts: RequestParts, call: CallOptions | undefined): Promise<Result> {
    if (call?.timeoutMs === undefined) return submit(this.driver, parts, call?.signal);
    const name = parts.path === undefined ? parts.operation.name : `${parts.operation.name} ${parts.path}`;
    const { signal: given, timeoutMs } = call;
    return withinTimeout(this, name, { signal: given, timeoutMs }, ({ signal }) => submit(this.driver, parts, signal));
  }
}
