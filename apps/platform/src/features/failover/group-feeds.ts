import type { GroupZnodes } from '@corral/api';
import { existingGroup } from '@corral/api/internal';
import { Failover, type GroupStatus } from '@corral/failover';
import { GroupView, layoutOf, SessionTree } from '@corral/failover/internal';
import { AsyncQueue, onAbort } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RefreshedFeed, RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';

type GroupState = Omit<GroupStatus, 'stale'>;

/** One failover group. */
export class GroupFeed extends RefreshedFeed<GroupState> {
  readonly #failover: Failover;
  readonly #group: string;
  #state!: GroupState;

  constructor(failover: Failover, group: string) {
    super();
    this.#failover = failover;
    this.#group = group;
  }

  /** @throws ProblemError not-found */
  throwIfMissing(): void {
    existingGroup(this.#state);
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [this.#failover.watch(this.#group, { signal })];
  }

  protected async read(signal: AbortSignal): Promise<GroupState> {
    const { stale: _stale, ...state } = await this.#failover.status(this.#group, { signal });
    return (this.#state = state);
  }
}

/** The failover groups that clients of this platform read or watch. */
@Injectable()
export class GroupFeeds extends RefreshedFeeds<GroupFeed> {
  constructor(ensemble: Ensemble, failover: Failover) {
    super(ensemble, (group) => new GroupFeed(failover, group));
  }
}

/** Follows the znodes on which the candidates of one group base their decisions. */
class ZnodeFeed extends RefreshedFeed<Omit<GroupZnodes, 'revision'>> {
  readonly #tree: SessionTree;
  readonly #view: GroupView;

  constructor({ client }: Ensemble, group: string) {
    super();
    const layout = layoutOf(group, {});
    this.#tree = new SessionTree(client, layout);
    this.#view = new GroupView(this.#tree, layout);
  }

  /** Whether the group has, or has had, candidates that replicate a database. */
  get hasDatabases(): boolean {
    const { candidates, record } = this.#view.state;
    return [...candidates, record].some((each) => each !== 'damaged' && each.replication !== undefined);
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [changesOf(this.#view, signal)];
  }

  protected async read(signal: AbortSignal): Promise<Omit<GroupZnodes, 'revision'>> {
    const tree = this.#tree;
    const { candidates, election, evacuated, maintenance, pause, record, request } = this.#view.layout;
    await tree.refresh(signal);
    const below = (folder: string): string[] => tree.children(folder).map((name) => `${folder}/${name}`);
    const paths = [record, request, pause, maintenance, ...[candidates, election, evacuated].flatMap(below)];
    const znodes = paths.flatMap((path) => {
      const znode = tree.get(path);
      if (znode === undefined) return [];
      const { ctimeMs, czxid, mtimeMs, version } = znode.stat;
      return { path, data: znode.data.toString('utf8'), version, czxid, ctimeMs, mtimeMs };
    });
    return { znodes };
  }
}

/** Yields after changes of the view, and closes it when the signal aborts. */
async function* changesOf(view: GroupView, signal: AbortSignal): AsyncIterable<unknown> {
  const queue = new AsyncQueue<true>({});
  view.onChange(() => (view.failure === undefined ? queue.push(true) : queue.end(view.failure)));
  onAbort(signal, () => {
    view.close();
    queue.end();
  });
  while ((await queue.next()).done !== true) yield;
}

/** The groups whose candidates call this platform. */
@Injectable()
export class ZnodeFeeds extends RefreshedFeeds<ZnodeFeed> {
  constructor(ensemble: Ensemble) {
    super(ensemble, (group) => new ZnodeFeed(ensemble, group));
  }
}
