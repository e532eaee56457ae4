import { type Client, NoAuthError, type WatchEvent, type Znode } from '@corral/client';
import { describeError, type Logger } from '@corral/primitives';
import { type HostClock, inBatches } from '@corral/timing';
import type { Departures } from '../sources/departures.js';
import type { Source } from '../sources/source.js';
import { Backlog, copyOf, hasFact, type Observation, type SourcePath } from './backlog.js';
import type { InstanceObservation } from './instance-observation.js';
import { SourcePaths } from './source-paths.js';

/** The number of immediate reads that `budgeted` sources may cause between two calls of `refill`. A large znode counts as several reads. */
const BUDGET = 64;
const BYTES_PER_READ = 2048;

/** Turns notifications into observations, with as few reads as possible. */
export class FactReader {
  readonly backlog = new Backlog();
  /** Whether notifications arrive without interruption. */
  isWitness = false;
  /** The newest transaction that a notification or a read has shown. */
  highestZxid = 0;
  #highestReadZxid = 0;
  #budget = BUDGET;
  readonly #clock: HostClock;
  readonly #paths: SourcePaths;
  /** The paths that have changed and whose read is deferred, each with the zxid of the change. Only the elected recorder reads them. */
  readonly #deferred = new Map<string, number>();
  /** The paths that have changed and have not been read since, for sources that have a `lastChange`. */
  readonly #unreadChanges = new Map<string, number>();
  /** The paths that were created and have not been read since. */
  readonly #unread = new Map<string, number>();
  readonly #reads = new Set<Promise<unknown>>();

  constructor(
    private readonly client: Client,
    sources: readonly Source[],
    private readonly departures: Departures,
    private readonly logger: Logger,
  ) {
    this.#clock = client.lifetime.host.clock;
    this.#paths = new SourcePaths(sources);
  }

  get hasWork(): boolean {
    return this.backlog.size + this.#deferred.size > 0;
  }

  refill(): void {
    this.#budget = BUDGET;
  }

  notice({ path, type, zxid }: WatchEvent): void {
    const sourcePath = this.#paths.resolve(path);
    if (sourcePath === undefined || type === 'children') return;
    const { names, source } = sourcePath;
    if (type === 'changed' && source.reading === 'once') return;
    this.highestZxid = Math.max(this.highestZxid, zxid ?? 0);
    if (type === 'deleted') {
      // Without a zxid, a read puts the deletion in order with the other reads.
      if (zxid === undefined) void this.#track(sourcePath, this.#verify(sourcePath, true));
      else this.#deleted(sourcePath, zxid);
      return;
    }
    if (zxid !== undefined) {
      const known = this.backlog.latest.get(path);
      if (known !== undefined && hasFact(known) && known.zxid >= zxid) return;
      if (type === 'created' && source.unread !== undefined) this.#unread.set(path, zxid);
      if (type === 'changed' && source.lastChange !== undefined) this.#unreadChanges.set(path, zxid);
    }
    const isDeferred = source.reading === 'budgeted' ? --this.#budget < 0 : source.isShared?.(names) === true;
    if (isDeferred) this.#deferred.set(path, zxid ?? 0);
    else void this.#track(sourcePath, this.#read(sourcePath));
  }

  /** Adds an instance that the registry's cache has read to the backlog. */
  offer(observation: InstanceObservation): void {
    observation.seenAtMs = this.#clock.nowMs();
    observation.isWitnessed = this.isWitness;
    this.#addRead(observation);
  }

  #addZnode(sourcePath: SourcePath, { stat }: Znode, fact: unknown): void {
    const { source } = sourcePath;
    const [zxid, atMs] = source.reading === 'once' ? [stat.czxid, stat.ctimeMs] : [stat.mzxid, stat.mtimeMs];
    this.#addRead(this.#observation(sourcePath, fact, zxid, this.isWitness, atMs));
  }

  #addRead(observation: Observation): void {
    const { path, zxid } = observation;
    this.#highestReadZxid = Math.max(this.#highestReadZxid, zxid);
    this.highestZxid = Math.max(this.highestZxid, zxid);
    if (zxid >= (this.#deferred.get(path) ?? Infinity)) this.#deferred.delete(path);
    if (zxid >= (this.#unreadChanges.get(path) ?? Infinity)) this.#unreadChanges.delete(path);
    this.#unread.delete(path);
    this.backlog.add(observation);
  }

  /** Finds what changed while no notifications arrived. */
  async scan(): Promise<void> {
    this.#unread.clear();
    this.#unreadChanges.clear();
    const { latest } = this.backlog;
    const listed = new Set(await this.#paths.list(this.client));
    await inBatches([...new Set([...listed, ...latest.keys()])], async (path) => {
      const sourcePath = this.#paths.resolve(path)!;
      const { names, source } = sourcePath;
      const isLazy = source.isShared !== undefined || source.reading === 'budgeted';
      if (!isLazy || !listed.has(path)) await this.#verify(sourcePath, false);
      else if (!hasFact(latest.get(path)) || source.isShared?.(names) !== true) this.#deferred.set(path, 0);
    });
  }

  /** Completes all pending and deferred reads. @returns the transaction up to which the backlog is complete */
  async settle(): Promise<number> {
    const zxid = this.highestZxid;
    // The notifications of all earlier changes arrive before the reply to `sync`.
    await this.client.sync('/');
    await this.#clock.nextTurn();
    await Promise.all(this.#reads);
    await inBatches([...this.#deferred.keys()], async (path) => {
      const sourcePath = this.#paths.resolve(path)!;
      if (this.#deferred.delete(path)) await this.#track(sourcePath, this.#read(sourcePath));
    });
    return zxid;
  }

  /** Leaves exactly those changes in the backlog that lead from the recorded facts to the present ones. */
  async reconcile(recorded: ReadonlyMap<string, string>, throughZxid: number): Promise<void> {
    await this.settle();
    const { latest } = this.backlog;
    const differs = (path: string): boolean => latest.get(path)?.fact !== recorded.get(path);
    const changing = this.backlog.dropThrough(throughZxid);
    const sourcePaths = [...new Set([...recorded.keys(), ...latest.keys()])]
      .filter((path) => differs(path) && !changing.has(path))
      .flatMap((path) => this.#paths.resolve(path) ?? []);
    // The znodes are read again, because a shared cache may still be catching up, so the log can be newer than the observation.
    await inBatches(sourcePaths, (sourcePath) => this.#verify(sourcePath, false));
    const pending = this.backlog.dropThrough(throughZxid);
    for (const sourcePath of sourcePaths) {
      if (pending.has(sourcePath.path) || !differs(sourcePath.path)) continue;
      const known = latest.get(sourcePath.path);
      if (known !== undefined) this.backlog.requeue({ ...copyOf(known), seenAtMs: this.#clock.nowMs() });
      else if (!sourcePath.source.outlivesZnode)
        this.backlog.requeue(this.#observation(sourcePath, undefined, throughZxid, false));
    }
  }

  #deleted(sourcePath: SourcePath, zxid: number): void {
    const { path, source } = sourcePath;
    const createdZxid = this.#unread.get(path);
    this.#deferred.delete(path);
    this.#unread.delete(path);
    const [changedZxid, before] = [this.#unreadChanges.get(path), this.backlog.latest.get(path)?.fact];
    this.#unreadChanges.delete(path);
    if (source.outlivesZnode) return;
    if (changedZxid !== undefined && before !== undefined)
      this.backlog.add(this.#observation(sourcePath, source.lastChange?.(JSON.parse(before)), changedZxid, true));
    if (createdZxid !== undefined) this.backlog.add(this.#observation(sourcePath, source.unread, createdZxid, true));
    if (source.isShared !== undefined || this.backlog.latest.get(path)?.fact !== undefined)
      this.backlog.add(this.#observation(sourcePath, undefined, zxid, true), true);
  }

  /** Tracks a read, so that `settle` can wait for it. A read that fails is deferred to the elected recorder. */
  #track({ path }: SourcePath, reading: Promise<unknown>): Promise<unknown> {
    const read: Promise<unknown> = reading
      .catch(() => this.#deferred.set(path, 0))
      .then(() => this.#reads.delete(read));
    this.#reads.add(read);
    return read;
  }

  /**
   * Works like `#read`, but also observes a missing znode as deleted. It is used where no notification with a zxid will report the
   * deletion.
   */
  async #verify(sourcePath: SourcePath, isWitnessed: boolean): Promise<void> {
    const askedZxid = this.highestZxid;
    const exists = await this.#read(sourcePath);
    const zxid = Math.max(askedZxid, this.#highestReadZxid);
    this.departures.pin(sourcePath.path, zxid);
    if (!exists && !sourcePath.source.outlivesZnode)
      this.backlog.add(this.#observation(sourcePath, undefined, zxid, isWitnessed));
  }

  /** @returns whether the znode exists */
  async #read(sourcePath: SourcePath): Promise<boolean> {
    const { names, path, source } = sourcePath;
    let znode: Znode | undefined;
    try {
      znode = await this.client.getOrUndefined(path);
      if (znode === undefined) return false;
      if (source.reading === 'budgeted') this.#budget -= Math.floor(znode.data.length / BYTES_PER_READ);
      this.#addZnode(sourcePath, znode, source.factOf(znode, names));
    } catch (error) {
      if (znode === undefined && !(error instanceof NoAuthError)) throw error;
      this.#unread.delete(path);
      this.logger('debug', 'failed to read znode for the timeline', { path, cause: describeError(error) });
    }
    return true;
  }

  #observation(
    { names, path, source }: SourcePath,
    value: unknown,
    zxid: number,
    isWitnessed: boolean,
    atMs = this.#clock.wallClockMs(),
  ): Observation {
    return { path, names, source, fact: JSON.stringify(value), zxid, atMs, seenAtMs: this.#clock.nowMs(), isWitnessed };
  }
}
