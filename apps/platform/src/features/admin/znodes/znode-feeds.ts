import { ProblemError } from '@corral/api';
import { type Client, NoAuthError, NoNodeError, type Stat, type Znode } from '@corral/client';
import { type Acl, formatAcl, ownershipOf } from '@corral/model';
import { formatSessionId, formatZxid } from '@corral/primitives';
import { Injectable } from '@nestjs/common';
import { isUtf8 } from 'node:buffer';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RefreshedFeed, RefreshedFeeds } from '../../../core/feeds/refreshed-feeds.js';
import type { ZnodeStat, ZnodeState } from '../responses.js';

/** Follows one path, whether or not a znode exists there. */
export class ZnodeFeed extends RefreshedFeed<ZnodeState> {
  readonly #client: Client;
  readonly #path: string;
  #isThere = false;

  constructor(client: Client, path: string) {
    super();
    this.#client = client;
    this.#path = path;
  }

  /** @throws ProblemError not-found */
  throwIfMissing(): void {
    if (!this.#isThere) throw new ProblemError('not-found', `there is no znode ${this.#path}`);
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [this.#client.watchEvents(this.#path, { signal })];
  }

  protected async read(signal: AbortSignal): Promise<ZnodeState> {
    await this.#client.sync(this.#path, { signal });
    const [znode, acl] = await Promise.all([
      this.#client.getOrUndefined(this.#path, { signal }),
      this.#client.getAcl(this.#path, { signal }).catch(unlessHidden),
    ]);
    this.#isThere = znode !== undefined;
    return stateOf(this.#path, znode, acl?.acl);
  }
}

function unlessHidden(error: unknown): undefined {
  if (error instanceof NoAuthError || error instanceof NoNodeError) return undefined;
  throw error;
}

function stateOf(path: string, znode: Znode | undefined, acl: readonly Acl[] | undefined): ZnodeState {
  if (znode === undefined) return { path };
  const encoding = isUtf8(znode.data) ? 'utf8' : 'base64';
  const state = { path, stat: statOf(znode.stat), encoding, data: znode.data.toString(encoding) } as const;
  return acl === undefined ? state : { ...state, acl: acl.map(formatAcl) };
}

function statOf(stat: Stat): ZnodeStat {
  const isEphemeral = ownershipOf(stat.ephemeralOwner).kind === 'ephemeral';
  return {
    version: stat.version,
    childrenVersion: stat.cversion,
    aclVersion: stat.aversion,
    createdAtMs: stat.ctimeMs,
    changedAtMs: stat.mtimeMs,
    createdZxid: formatZxid(stat.czxid),
    changedZxid: formatZxid(stat.mzxid),
    childrenZxid: formatZxid(stat.pzxid),
    sizeBytes: stat.dataLength,
    childCount: stat.numChildren,
    ...(isEphemeral ? { session: formatSessionId(stat.ephemeralOwner) } : {}),
  };
}

/** The number of feeds is limited, because each keeps the data of its znode, which may be a megabyte. */
const FEEDS_MAX = 200;

/** The znodes that callers of this platform look at. */
@Injectable()
export class ZnodeFeeds extends RefreshedFeeds<ZnodeFeed> {
  constructor(ensemble: Ensemble) {
    super(ensemble, (path) => new ZnodeFeed(ensemble.client, path), FEEDS_MAX);
  }
}
