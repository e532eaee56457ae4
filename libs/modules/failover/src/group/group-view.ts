import type { CallOptions, Client, FencedCallOptions } from '@corral/client';
import { encodeRecord, Listeners, type NewerRecordError, newerRecordError } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import type { Contender, GroupRecord, GroupState } from '../decision/group-state.js';
import { NEW_GROUP } from '../decision/transitions.js';
import { covers, EVACUATED } from './evacuated.js';
import { type GroupTree, type GroupZnode, SessionTree } from './group-tree.js';
import type { Layout } from './layout.js';
import {
  readCandidate,
  readMaintenance,
  readPause,
  readRecord,
  readRequest,
  readSightedPrimary,
  readStandbyRequest,
} from './znode-data.js';

/** A view that was stale for this long has been through an outage. An election among the members is shorter. */
const OUTAGE_MS = 3000;

/** The znodes of a group, kept current. The last known state remains while the ensemble is not reachable. */
export class GroupView {
  readonly layout: Layout;
  readonly #tree: GroupTree;
  readonly #listeners = new Listeners();
  /** The newest record that could be read. It is kept, because an operator may delete or damage the znode. */
  #lastRecord: GroupRecord | undefined;
  /** This error is set while a later release owns the record, because this release can then neither decide by the record nor replace it. */
  #newerRecord: NewerRecordError | undefined;
  #staleSinceMs: number | undefined;
  /** The transaction that created a request which an outage has made void. */
  #voidRequest: number | undefined;

  static of(client: Client, layout: Layout): GroupView {
    return new GroupView(new SessionTree(client, layout), layout);
  }

  /** A candidate passes its clock, so that it does not act on a request from before an outage. */
  constructor(tree: GroupTree, layout: Layout, wallClockMs?: () => number) {
    this.layout = layout;
    this.#tree = tree;
    tree.onChange((change) => {
      if (change?.path === layout.record) {
        const { path, znode } = change;
        this.#lastRecord = (znode && readRecord(znode)) ?? this.#lastRecord;
        this.#newerRecord = znode && newerRecordError(path, znode.data.toString('utf8'));
      }
      if (wallClockMs !== undefined) this.#noteOutage(wallClockMs());
      this.#listeners.emit();
    });
  }

  /**
   * An operator whose switchover meets an outage is told that it has failed, but the request can be withdrawn only after the outage, when
   * the candidates may see it first. So they ignore a request that is older than the end of an outage.
   */
  #noteOutage(nowMs: number): void {
    if (!this.isFilled) return;
    if (this.isStale) return void (this.#staleSinceMs ??= nowMs);
    const stat = this.find(this.layout.request)?.stat;
    const laterMs = Math.max(this.#staleSinceMs ?? nowMs, stat?.ctimeMs ?? nowMs);
    if (nowMs - laterMs >= OUTAGE_MS) this.#voidRequest = stat?.czxid;
    this.#staleSinceMs = undefined;
  }

  /** Calls the listener when the group may have changed. The returned function removes it. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  get isStale(): boolean {
    return this.#tree.isStale;
  }

  /** Whether the group was read at least once. */
  get isFilled(): boolean {
    return this.#tree.isFilled;
  }

  /** Why the view ended, unless its owner has closed it. */
  get failure(): Error | undefined {
    return this.#tree.failure ?? this.#newerRecord;
  }

  /** Whether a record that was readable before is now missing or unreadable. */
  get isRecordDamaged(): boolean {
    const znode = this.#tree.get(this.layout.record);
    return this.#lastRecord !== undefined && (znode === undefined || readRecord(znode) === undefined);
  }

  /** A znode of the group as it was last read. */
  find(path: string): GroupZnode | undefined {
    return this.#tree.get(path);
  }

  children(path: string): readonly string[] {
    return this.#tree.children(path);
  }

  /**
   * Whether an evacuation excludes the candidate. The last active is exempt until another one has taken over, so that a failed switchover
   * can return to it.
   */
  isEvacuated({ host, id }: { readonly id: string; readonly host?: string | undefined }): boolean {
    const { evacuated } = this.layout;
    if (id === this.#lastRecord?.lastActive?.id) return false;
    return this.#tree.children(evacuated).some((name) => covers(this.find(`${evacuated}/${name}`)?.data, id, host));
  }

  get state(): GroupState {
    const { candidates, election, maintenance, pause, record, request, reseed, restart, sightings } = this.layout;
    const tree = this.#tree;
    const requestZnode = tree.get(request);
    const pauseZnode = tree.get(pause);
    const maintenanceZnode = tree.get(maintenance);
    return {
      candidates: tree.children(candidates).flatMap((id) => {
        const znode = tree.get(`${candidates}/${id}`);
        const candidate = znode && readCandidate(id, znode);
        if (candidate === undefined) return [];
        return this.isEvacuated(candidate) ? { ...candidate, problem: candidate.problem ?? EVACUATED } : candidate;
      }),
      contenders: tree
        .children(election)
        .flatMap((name): Contender[] => {
          const znode = tree.get(`${election}/${name}`);
          return znode === undefined ? [] : [{ id: znode.data.toString('utf8'), token: znode.stat.czxid }];
        })
        .sort((a, b) => a.token - b.token),
      record: this.#lastRecord ?? (tree.get(record) === undefined ? NEW_GROUP : 'damaged'),
      request: requestZnode?.stat.czxid === this.#voidRequest ? undefined : requestZnode && readRequest(requestZnode),
      reseed: readStandbyRequest(tree.get(reseed)),
      restart: readStandbyRequest(tree.get(restart)),
      paused: pauseZnode && readPause(pauseZnode),
      maintenance: maintenanceZnode && readMaintenance(maintenanceZnode),
      sightedPrimaries:
        maintenanceZnode &&
        tree
          .children(sightings)
          .flatMap((id) => readSightedPrimary(id, tree.get(`${sightings}/${id}`), maintenanceZnode) ?? []),
    };
  }

  /** Resolves when the view has everything that was acknowledged to any client before the call. */
  refresh({ signal }: Pick<CallOptions, 'signal'> = {}): Promise<void> {
    return this.#tree.refresh(signal);
  }

  /** Resolves when the group is known to be in a wanted state. @throws the signal's reason */
  until(isWanted: (state: GroupState) => boolean, signal: AbortSignal | undefined): Promise<void> {
    let stop = (): void => undefined;
    const found = new Promise<void>((resolve) => {
      const look = (): void => {
        if (!this.isStale && isWanted(this.state)) resolve();
      };
      stop = this.onChange(look);
      look();
    });
    return unlessAborted(found, signal).finally(() => stop());
  }

  /**
   * Replaces the record, and says whether it did: nothing is written if the record has changed since it was read here. Then the caller decides again.
   * @throws FencedError if the grant of the fence has passed on
   */
  async writeRecord(record: GroupRecord, options: FencedCallOptions = {}): Promise<boolean> {
    if (this.#newerRecord !== undefined) throw this.#newerRecord;
    return this.#tree.writeRecord(encodeRecord(record), this.find(this.layout.record)?.stat.version, options);
  }

  close(): void {
    this.#listeners.clear();
    this.#tree.close();
  }
}
