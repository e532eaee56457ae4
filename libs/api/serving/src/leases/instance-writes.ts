import {
  changeLease,
  decodeLeaseRecord,
  encodeLeaseRecord,
  indexOf,
  type LeaseRecord,
  outcomeOf,
  tryMulti,
  type WriteError,
  type WriteOutcome,
} from '@corral/api/internal';
import {
  type Client,
  ConnectionLossError,
  MultiError,
  type MultiOperation,
  type MultiResult,
  NodeExistsError,
  NoNodeError,
  ops,
  type Znode,
} from '@corral/client';
import { NO_SESSION } from '@corral/primitives';
import { isOvertaken } from '@corral/recipes/internal';
import { InstanceExistsError, type PayloadStyle } from '@corral/registry';
import { decodeInstance, encodeInstance, type Layout, leaseIdIn, rejectIfStatic } from '@corral/registry/internal';
import type { LeaseOwners } from './lease-owners.js';

/** What a grant needs from its caller. */
interface GrantContext {
  /** Tells whether the grant may replace a registration whose lease still runs. */
  readonly mayReplace: () => boolean;
  /** Knows which leases are orphans, whose registration any caller may replace. */
  readonly owners: LeaseOwners;
  /** Gets the instance's znode when no registration was replaced. */
  readonly onCreated?: (znode: Znode) => void;
}

/** A container znode may vanish between two steps, so a write is tried this often before the error counts as real. */
const TRIES_MAX = 4;

/**
 * The writes of leases. Each changes the record and the instance in one multi that expects a version of the record: of two platforms
 * that write at once, one fails and has changed nothing.
 *
 * The instance is a persistent znode, so that it outlives the session of every platform.
 */
export class InstanceWrites {
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #payload: PayloadStyle;

  constructor(client: Client, layout: Layout, payload: PayloadStyle) {
    this.#client = client;
    this.#layout = layout;
    this.#payload = payload;
  }

  recordPath(leaseId: string): string {
    return `${this.#layout.leases}/${leaseId}`;
  }

  /** Returns the path of the lease's instance. */
  instancePath({ instance }: LeaseRecord): string {
    return this.#layout.instance(instance.service, instance.id);
  }

  /**
   * Creates a lease with its instance.
   * @returns the record as it was written. @throws InstanceExistsError
   */
  async grant(leaseId: string, record: LeaseRecord, context: GrantContext): Promise<LeaseRecord> {
    const { onCreated } = context;
    const { service, id } = record.instance;
    const json = this.#json(record);
    const data = Buffer.from(json);
    const leaseRecord = encodeLeaseRecord(record, this.#payload === 'none' ? json : undefined);
    const create = ops.create(this.instancePath(record), data, { withStat: onCreated !== undefined });
    const changes = [ops.create(this.recordPath(leaseId), leaseRecord), create];
    const onDone = ([, created]: readonly MultiResult[]): void => {
      if (created?.type === 'create' && created.stat !== undefined) onCreated?.({ data, stat: created.stat });
    };
    for (let tries = 1; ; tries += 1) {
      const error = await this.#multi(changes, record, onDone);
      if (error === undefined) return record;
      const isTaken = error.cause instanceof NodeExistsError;
      if (!isTaken && !(error instanceof ConnectionLossError)) throw error;
      const written = isTaken ? await this.#replace(leaseId, record, context) : undefined;
      if (written !== undefined) return written;
      if (tries < TRIES_MAX) continue;
      throw isTaken ? new InstanceExistsError(service, id, 'several processes register it at the same time') : error;
    }
  }

  /**
   * Ends the running lease of the same instance and puts the new one in its place, in one step. Returns `undefined` if the instance has
   * changed meanwhile.
   */
  async #replace(
    leaseId: string,
    record: LeaseRecord,
    { mayReplace, owners }: GrantContext,
  ): Promise<LeaseRecord | undefined> {
    const { service, id } = record.instance;
    const path = this.instancePath(record);
    await this.#client.sync(path);
    const znode = await this.#client.getOrUndefined(path);
    if (znode === undefined) return undefined;
    const runningId = leaseIdIn(record, znode.data);
    rejectIfStatic(record.instance, znode.data);
    if (runningId === undefined) throw new InstanceExistsError(service, id, 'it has a session of its own');
    const running = await this.#client.getOrUndefined(this.recordPath(runningId));
    const runningRecord = running && decodeLeaseRecord(running.data);
    // This lease is already in place, so an earlier write whose answer was lost has succeeded.
    if (runningId === leaseId) return runningRecord ?? record;
    if (!mayReplace()) throw new InstanceExistsError(service, id, 'another process has registered it meanwhile');
    const next = runningRecord === undefined ? record : replacing(runningRecord, record, owners);
    const { ephemeralOwner, version } = znode.stat;
    const changes = [
      ops.create(this.recordPath(leaseId), encodeLeaseRecord(next)),
      // The instance is changed in place, so that consumers always see one.
      ...(ephemeralOwner === NO_SESSION
        ? [ops.set(path, this.#json(next), version)]
        : [ops.delete(path, version), this.#create(next)]),
      ...(running === undefined ? [] : [ops.delete(this.recordPath(runningId))]),
    ];
    const error = await this.#multi(changes, record);
    if (error === undefined) return next;
    if (isOvertaken(error) || error instanceof ConnectionLossError) return undefined;
    throw error;
  }

  /** Writes the record, and the instance as a persistent znode if it is missing or ephemeral. */
  async hold(leaseId: string, record: LeaseRecord, version: number): Promise<WriteOutcome> {
    const recordWrite = ops.set(this.recordPath(leaseId), encodeLeaseRecord(record), version);
    const error = await this.#multi([recordWrite, this.#create(record)], record);
    if (indexOf(error) !== 1 || !(error?.cause instanceof NodeExistsError)) return outcomeOf(error);
    const znode = await this.#client.getOrUndefined(this.instancePath(record));
    if (znode !== undefined && leaseIdIn(record, znode.data) !== leaseId) {
      // A program with its own session has registered under this id. The instance belongs to that program, so the lease ends.
      const ended = outcomeOf(await this.#multi([ops.delete(this.recordPath(leaseId), version)], record));
      return ended === 'done' ? 'gone' : ended;
    }
    if (znode === undefined) return 'changed';
    if (znode.stat.ephemeralOwner === NO_SESSION) {
      return outcomeOf(
        await this.#multi([recordWrite, ops.check(this.instancePath(record), znode.stat.version)], record),
      );
    }
    // An earlier release wrote the instance as an ephemeral, which would vanish with the session of the stopped platform.
    const removed = ops.delete(this.instancePath(record));
    return outcomeOf(await this.#multi([recordWrite, removed, this.#create(record)], record));
  }

  /** Gives an instance that has no readable record a new one. @returns whether it was written */
  async rebuild(leaseId: string, service: string, id: string, keeper: string): Promise<boolean> {
    const [path, recordPath] = [this.#layout.instance(service, id), this.recordPath(leaseId)];
    const present = await this.#client.getOrUndefined(recordPath);
    if (present !== undefined && decodeLeaseRecord(present.data) !== undefined) return false;
    const znode = await this.#client.getOrUndefined(path);
    if (znode?.stat.ephemeralOwner !== NO_SESSION || leaseIdIn({ instance: { service, id } }, znode.data) !== leaseId)
      return false;
    const instance = decodeInstance(service, id, znode.data);
    const record = { instance, ttlMs: instance.lease!.ttlMs, keeper };
    const data = encodeLeaseRecord(record);
    const written = present ? ops.set(recordPath, data, present.stat.version) : ops.create(recordPath, data);
    return (await this.#multi([written, ops.check(path, znode.stat.version)], record)) === undefined;
  }

  /** Writes a changed instance together with its record. */
  change(leaseId: string, record: LeaseRecord, version: number): Promise<WriteOutcome> {
    return changeLease(this.#client, { layout: this.#layout, payload: this.#payload }, { leaseId, version }, record);
  }

  /** Stores a renewal. Any write of the record counts as one. */
  async touch(leaseId: string, record: LeaseRecord, version: number): Promise<WriteOutcome> {
    return outcomeOf(
      await this.#multi([ops.set(this.recordPath(leaseId), encodeLeaseRecord(record), version)], record),
    );
  }

  /**
   * Ends the lease and removes its instance. `isWanted` marks a deliberate deregistration, so that self-preservation does not keep the
   * instance.
   */
  async end(
    leaseId: string,
    record: LeaseRecord,
    version: number,
    isWanted: boolean,
    isRevoked = false,
  ): Promise<WriteOutcome> {
    const ended = ops.delete(this.recordPath(leaseId), version);
    const removed = ops.delete(this.instancePath(record));
    const outcome = isWanted ? await this.#depart(ended, removed, record, isRevoked) : undefined;
    if (outcome !== undefined) return outcome;
    const error = await this.#multi([ended, removed], record);
    if (indexOf(error) === 1) return outcomeOf(await this.#multi([ended], record));
    return outcomeOf(error);
  }

  /**
   * Ends a lease in one write that also signals the departure. Returns `undefined` if the signal cannot be written, or if the instance is
   * missing.
   */
  async #depart(
    ended: MultiOperation,
    removed: MultiOperation,
    record: LeaseRecord,
    isRevoked: boolean,
  ): Promise<WriteOutcome | undefined> {
    const { service, id } = record.instance;
    const departure = this.#layout.departure(service, id);
    // The timeline reads a change of the signal as a revocation.
    const mark = isRevoked ? [ops.set(departure, '')] : [];
    const changes = [ended, ops.create(departure), ...mark, removed, ops.delete(departure)];
    for (let tries = 1; tries <= TRIES_MAX; tries += 1) {
      const error = await this.#multi(changes, record);
      if ((indexOf(error) ?? 0) === 0) return outcomeOf(error);
      if (indexOf(error) !== 1) return undefined;
      const repair =
        error?.cause instanceof NodeExistsError
          ? this.#client.deleteRecursive(departure)
          : this.#client.ensurePath(this.#layout.departures(service));
      await repair.catch(() => undefined);
    }
    return undefined;
  }

  #create(record: LeaseRecord): MultiOperation {
    return ops.create(this.instancePath(record), this.#json(record));
  }

  #json({ instance }: LeaseRecord): string {
    return encodeInstance(instance, this.#payload);
  }

  /** Writes all changes or none, and creates missing parents. @returns the error that names the failed change, or a lost connection */
  async #multi(
    changes: readonly MultiOperation[],
    { instance }: LeaseRecord,
    onDone?: (results: readonly MultiResult[]) => void,
  ): Promise<WriteError | undefined> {
    for (let tries = 1; ; tries += 1) {
      const error = await tryMulti(this.#client, changes, onDone);
      if (!(error instanceof MultiError)) return error;
      // A multi that ends a lease creates only the departure signal, whose parent is not one of those created below.
      const isEnd = changes[0]?.type === 'delete';
      const isParentMissing = !isEnd && error.cause instanceof NoNodeError && changes[error.index]?.type === 'create';
      if (!isParentMissing || tries === TRIES_MAX) return error;
      await this.#client.ensurePath(this.#layout.leases, { mode: 'persistent', parents: 'persistent' });
      await this.#client.ensurePath(this.#layout.service(instance.service));
    }
  }
}

/**
 * The record of a registration that replaces one whose lease still runs, as that of a service that crashed and registers again. Another
 * caller may not replace it, unless the owner's token is gone. Of two live processes with the same id, the newer one stays. The process
 * that it has replaced cannot replace it in turn, and gets an error that says so.
 * @throws InstanceExistsError
 */
export function replacing(running: LeaseRecord, next: LeaseRecord, owners: LeaseOwners): LeaseRecord {
  const { service, id } = next.instance;
  if (
    running.owner !== undefined &&
    next.owner !== undefined &&
    running.owner !== next.owner &&
    !owners.isOrphan(running)
  ) {
    throw new InstanceExistsError(service, id, 'another caller has registered it');
  }
  const [there, here] = [placeOf(running), placeOf(next)];
  if (there !== here && running.replaced === here) {
    const advice = 'two processes use the same id; give each its own, or stop one';
    throw new InstanceExistsError(service, id, `${there} has replaced ${here}, and is alive: ${advice}`);
  }
  return { ...next, replaced: there };
}

function placeOf({ instance: { address, port, sslPort } }: LeaseRecord): string {
  return `${address}:${port ?? sslPort ?? ''}`;
}
