import type { CallOptions, Client, FencedCallOptions, Znode } from '@corral/client';
import { unlessAborted } from '@corral/client/internal';
import { TreeCache } from '@corral/recipes';
import { isOvertaken } from '@corral/recipes/internal';
import { encodeRecord, Listeners, type NewerRecordError, newerRecordError } from '@corral/primitives';
import type { Contender, GroupRecord, GroupState } from '../decision/group-state.js';
import { NEW_GROUP } from '../decision/transitions.js';
import type { Layout } from './layout.js';
import {
  readCandidate,
  readMaintenance,
  readPause,
  readRecord,
  readRequest,
  readStandbyRequest,
} from './znode-data.js';
import { covers, EVACUATED } from './evacuated.js';

/** The znodes of a group, kept current. The last known state remains while the ensemble is not reachable. */
export class GroupView {
  readonly layout: Layout;
  readonly #client: Client;
  readonly #cache: TreeCache;
  readonly #listeners = new Listeners();
  /** The newest record that could be read: an operator may delete or damage the znode. */
  #lastRecord: GroupRecord | undefined;
  /** Set while a later release owns the record: this one can neither decide by it nor replace it. */
  #newerRecord: NewerRecordError | undefined;
  #isFilled = false;

  constructor(client: Client, layout: Layout) {
    this.#client = client;
    this.layout = layout;
    this.#cache = new TreeCache(client, layout.group);
    this.#cache.onChange((change) => {
      if (change.path === layout.record) {
        const znode = change.type === 'removed' ? undefined : change.node;
        this.#lastRecord = (znode && readRecord(znode)) ?? this.#lastRecord;
        this.#newerRecord = znode && newerRecordError(change.path, znode.data.toString('utf8'));
      }
      this.#tell();
    });
    this.#cache.onState((state) => {
      this.#isFilled ||= state === 'current';
      this.#tell();
    });
  }

  readonly #tell = (): void => {
    this.#listeners.emit();
  };

  /** Calls the listener when the group may have changed. The returned function removes it. */
  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  get isStale(): boolean {
    return this.#cache.isStale;
  }

  /** Whether the group was read at least once. */
  get isFilled(): boolean {
    return this.#isFilled;
  }

  /** Why the view ended, when it was not by its owner. */
  get failure(): Error | undefined {
    return this.#cache.failure ?? this.#newerRecord;
  }

  /** Whether the record is missing or cannot be read, although it was there. */
  get isRecordDamaged(): boolean {
    const znode = this.#cache.get(this.layout.record);
    return this.#lastRecord !== undefined && (znode === undefined || readRecord(znode) === undefined);
  }

  /** A znode of the group as it was last read. */
  find(path: string): Znode | undefined {
    return this.#cache.get(path);
  }

  /** The last active is exempt until another one has taken over, so that a failed switchover can return to it. */
  isEvacuated({ host, id }: { readonly id: string; readonly host?: string | undefined }): boolean {
    const { evacuated } = this.layout;
    if (id === this.#lastRecord?.lastActive?.id) return false;
    return this.#cache.children(evacuated).some((name) => covers(this.find(`${evacuated}/${name}`)?.data, id, host));
  }

  get state(): GroupState {
    const { candidates, election, maintenance, pause, record, request, reseed, restart } = this.layout;
    const cache = this.#cache;
    const requestZnode = cache.get(request);
    const pauseZnode = cache.get(pause);
    const maintenanceZnode = cache.get(maintenance);
    return {
      candidates: cache.children(candidates).flatMap((id) => {
        const znode = cache.get(`${candidates}/${id}`);
        const candidate = znode && readCandidate(id, znode);
        if (candidate === undefined) return [];
        return this.isEvacuated(candidate) ? { ...candidate, problem: candidate.problem ?? EVACUATED } : candidate;
      }),
      contenders: cache
        .children(election)
        .flatMap((name): Contender[] => {
          const znode = cache.get(`${election}/${name}`);
          return znode === undefined ? [] : [{ id: znode.data.toString('utf8'), token: znode.stat.czxid }];
        })
        .sort((a, b) => a.token - b.token),
      record: this.#lastRecord ?? (cache.get(record) === undefined ? NEW_GROUP : 'damaged'),
      request: requestZnode && readRequest(requestZnode),
      reseed: readStandbyRequest(cache.get(reseed)),
      restart: readStandbyRequest(cache.get(restart)),
      paused: pauseZnode && readPause(pauseZnode),
      maintenance: maintenanceZnode && readMaintenance(maintenanceZnode),
    };
  }

  /** Resolves when the view has everything that was acknowledged to any client before the call. */
  async refresh({ signal }: Pick<CallOptions, 'signal'> = {}): Promise<void> {
    const { group, record } = this.layout;
    await this.#cache.ready({ signal });
    await this.#client.sync(group, { signal });
    // Events come before the reply to the sync. In the next turn the cache has asked for what they are about, and replies come in order.
    await new Promise<void>((resolve) => this.#client.lifetime.timers.defer(resolve));
    await this.#client.exists(group, { signal });
    await unlessAborted(this.#cache.caughtUp(record), signal);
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
    const path = this.layout.record;
    const znode = this.#cache.get(path);
    if (this.#newerRecord !== undefined) throw this.#newerRecord;
    const data = encodeRecord(record);
    try {
      if (znode === undefined) await this.#client.create(path, data, { ...options, createParents: true });
      else await this.#client.set(path, data, { ...options, version: znode.stat.version });
      return true;
    } catch (error) {
      if (!isOvertaken(error)) throw error;
      return false;
    }
  }

  close(): void {
    this.#listeners.clear();
    this.#cache.close();
  }
}
