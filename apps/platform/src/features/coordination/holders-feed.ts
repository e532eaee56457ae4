import type { ContenderInfo, Holdable, HoldersState } from '@corral/api';
import { contenderLists, divideContenders, znodeOf } from '@corral/api/internal';
import type { Client } from '@corral/client';
import { childPath } from '@corral/model';
import { contenderNames, readContender } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { RefreshedFeed } from '../../core/feeds/refreshed-feed.js';
import { RefreshedFeeds } from '../../core/feeds/refreshed-feeds.js';

/** Who holds something and who waits for it. */
export class HoldersFeed extends RefreshedFeed<Omit<HoldersState, 'revision'>> {
  readonly #client: Client;
  readonly #holdable: Holdable;
  /** By path: a contender does not change. */
  #known = new Map<string, ContenderInfo>();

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
    const known = new Map<string, ContenderInfo>();
    const lists = await Promise.all(
      contenderLists(this.#holdable).map((list) => this.#contenders(list, known, signal)),
    );
    this.#known = known;
    return { name, ...divideContenders(kind, lists) };
  }

  async #contenders(list: string, known: Map<string, ContenderInfo>, signal: AbortSignal): Promise<ContenderInfo[]> {
    const names = await contenderNames(this.#client, list, { signal });
    const contenders = await Promise.all(
      names.map(async (name) => {
        const path = childPath(list, name);
        const contender = this.#known.get(path) ?? (await readContender(this.#client, path, { signal }));
        if (contender === undefined) return undefined;
        const { id, token } = contender;
        known.set(path, { id, token });
        return { id, token };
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
