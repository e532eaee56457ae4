import type { ContenderInfo, HoldersState } from '@corral/api';
import type { Client } from '@corral/client';
import { childPath } from '@corral/model';
import { contenderNames, readContender } from '@corral/recipes/internal';
import { RefreshedFeed } from '../../core/feeds/refreshed-feed.js';
import type { Holdable } from './holdable.js';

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

  get #lists(): string[] {
    const { kind, path } = this.#holdable;
    return kind.lists.map((list) => path + list);
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return this.#lists.map((path) => this.#client.watchChildren(path, { signal }));
  }

  protected async read(signal: AbortSignal): Promise<Omit<HoldersState, 'revision'>> {
    const { kind, name, path } = this.#holdable;
    await this.#client.sync(path, { signal });
    const known = new Map<string, ContenderInfo>();
    const lists = await Promise.all(this.#lists.map((list) => this.#contenders(list, known, signal)));
    this.#known = known;
    return { name, ...kind.divide(...lists) };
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
