import { undefinedIfMissing } from '@corral/client/internal';
import { childPath, ownershipOf } from '@corral/model';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { ChildPage, ChildView } from '../responses.js';

/** Which children are asked for. */
export interface ChildRange {
  readonly offset: number;
  readonly limit: number;
  readonly contains?: string | undefined;
}

interface KnownNames {
  readonly childrenZxid: number;
  readonly names: readonly string[];
}

/** A list of 100,000 names takes about 5 MB. */
const KNOWN_MAX = 8;

/** Children page by page. The protocol has no pages, so the names of the last parents are kept as long as they are current. */
@Injectable()
export class ChildPages {
  readonly #known = new Map<string, KnownNames>();
  readonly #readings = new Map<string, Promise<readonly string[]>>();

  constructor(private readonly ensemble: Ensemble) {}

  /** Empty when there is no such znode: a list that is watched may lose its parent. */
  async page(path: string, { contains, limit, offset }: ChildRange): Promise<ChildPage> {
    const signal = this.ensemble.deadline();
    const all = await this.#names(path, signal);
    const names = contains === undefined ? all : all.filter((name) => name.includes(contains));
    const children = names.slice(offset, offset + limit).map((name) => this.#child(path, name, signal));
    return { total: names.length, children: (await Promise.all(children)).filter((child) => child !== undefined) };
  }

  async #names(path: string, signal: AbortSignal): Promise<readonly string[]> {
    const known = this.#known.get(path);
    if (known !== undefined) {
      const stat = await this.ensemble.client.exists(path, { signal });
      if (stat?.pzxid === known.childrenZxid) return known.names;
    }
    // Pages that are asked for together share one reading.
    const reading = this.#readings.get(path) ?? this.#read(path, signal);
    this.#readings.set(path, reading);
    return reading;
  }

  async #read(path: string, signal: AbortSignal): Promise<readonly string[]> {
    try {
      const list = await this.ensemble.client.childrenWithStat(path, { signal }).catch(undefinedIfMissing);
      if (list === undefined) return [];
      const { children, stat } = list;
      this.#known.delete(path);
      this.#known.set(path, { childrenZxid: stat.pzxid, names: children });
      const [oldest] = this.#known.keys();
      if (oldest !== undefined && this.#known.size > KNOWN_MAX) this.#known.delete(oldest);
      return children;
    } finally {
      this.#readings.delete(path);
    }
  }

  async #child(parent: string, name: string, signal: AbortSignal): Promise<ChildView | undefined> {
    const stat = await this.ensemble.client.exists(childPath(parent, name), { signal });
    if (stat === undefined) return undefined;
    const isEphemeral = ownershipOf(stat.ephemeralOwner).kind === 'ephemeral';
    return { name, childCount: stat.numChildren, sizeBytes: stat.dataLength, isEphemeral };
  }
}
