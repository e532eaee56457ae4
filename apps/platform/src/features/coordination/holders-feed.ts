import type { ContenderInfo, Holdable, HoldersState } from '@corral/api';
import { contenderLists, divideContenders, znodeOf } from '@corral/api/internal';
import type { Client } from '@corral/client';
import { childPath } from '@corral/model';
import { contenderNames, type ContenderView, readContender } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RefreshedFeed, RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';

const infoOf = ({ id, token }: ContenderView): ContenderInfo => ({ id, token });

/** Who holds something and who waits for it. */
export class HoldersFeed extends RefreshedFeed<Omit<HoldersState, 'revision'>> {
  readonly #client: Client;
  readonly #holdable: Holdable;
  /** By path: a contender does not change. */
  #known = new Map<string, ContenderView>();

  constructor(client: Client, holdable: Holdable) {
    super();
    this.#client = client;
    this.#holdable = holdable;
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return contenderLists(this.#holdable).map((path) => this.#client.watchChildren(path, { signal }));
  }

  protected async read(signal: AbortSignal): Promise<Omit<HoldersState, 'revision'>> {
    const { kind, name } = this.#holdable;
    await this.#client.sync(znodeOf(this.#holdable), { signal });
    const known = new Map<string, ContenderView>();
    const lists = await Promise.all(
      contenderLists(this.#holdable).map((list) => this.#contenders(list, known, signal)),
    );
    this.#known = known;
    const { holders, revoked, waiting } = divideContenders(kind, lists);
    return {
      name,
      holders: holders.map(infoOf),
      waiting: waiting.map(infoOf),
      ...(revoked && { revoked: revoked.map(infoOf) }),
    };
  }

  async #contenders(list: string, known: Map<string, ContenderView>, signal: AbortSignal): Promise<ContenderView[]> {
    const names = await contenderNames(this.#client, list, { signal });
    const contenders = await Promise.all(
      names.map(async (name) => {
        const path = childPath(list, name);
        const contender = this.#known.get(path) ?? (await readContender(this.#client, path, { signal }));
        if (contender !== undefined) known.set(path, contender);
        return contender;
      }),
    );
    return contenders.filter((contender) => contender !== undefined);
  }
}

/** The locks, semaphores and elections that clients of this platform read or watch. */
@Injectable()
export class HoldersFeeds extends RefreshedFeeds<HoldersFeed> {
  constructor(ensemble: Ensemble) {
    super(ensemble, (holdable) => new HoldersFeed(ensemble.client, JSON.parse(holdable) as Holdable));
  }

  duringHolders<T>({ kind, name }: Holdable, use: (feed: HoldersFeed) => Promise<T>): Promise<T> {
    return this.during(JSON.stringify({ kind, name }), use);
  }
}
