import { ProblemError } from '@corral/api';
import { invalidField, Journal } from '@corral/api/internal';
import { BadVersionError, type Client, NodeExistsError, NoNodeError, NotEmptyError } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { childPath } from '@corral/model';
import { formatZxid } from '@corral/primitives';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served, type ServedCall } from '../../../core/operations/api.service.js';
import { checkDeletable, checkReadable } from '../../../core/security/private-paths.js';
import type { DescendantCount, WrittenZnode } from '../responses.js';
import { ChildPages } from './child-pages.js';
import { ZnodeFeeds } from './znode-feeds.js';
import {
  type CreateZnodeDto,
  type DeleteQuery,
  type PathQuery,
  type SetZnodeDto,
  type ZnodeDataDto,
  type ZnodeOperations,
  ZNODES,
} from './znodes.table.js';

/** The deadline for counting and deleting, which may involve many znodes. */
const LONG_MS_MAX = 60_000;

const LIMIT_DEFAULT = 100;

/** Serves the operations on raw znodes. */
@Injectable()
export class ZnodeService extends ApiService<ZnodeOperations> {
  protected readonly operations: Served<ZnodeOperations> = {
    read: ({ path }) => {
      checkReadable(path);
      return this.feeds.during(path, (feed) => {
        feed.throwIfMissing();
        return this.stateOf(feed, undefined);
      });
    },
    watch: ({ path }, _served, { follow }) => {
      checkReadable(path);
      return this.feeds.during(path, follow);
    },
    children: ({ contains, limit = LIMIT_DEFAULT, offset = 0, path }) => {
      checkReadable(path);
      return this.pages.page(path, { offset, limit, contains });
    },
    count: ({ path }) => this.#count(path),
    create: (request, served) => this.#recorded(this.#create(request), request, served, 'created the znode'),
    set: (request, served) => this.#recorded(this.#set(request), request, served, 'changed the data'),
    delete: (request, served) =>
      this.#recorded(this.#delete(request), request, served, 'deleted the znode and what was below it'),
  };

  constructor(
    ensemble: Ensemble,
    private readonly feeds: ZnodeFeeds,
    private readonly pages: ChildPages,
    private readonly journal: Journal,
  ) {
    super(ZNODES, ensemble);
  }

  /** Makes the journal entry of a change once it has succeeded. */
  async #recorded<T>(change: Promise<T>, { path }: PathQuery, { actor }: ServedCall, text: string): Promise<T> {
    const result = await change;
    this.journal.record({ kind: 'znode', name: path, text }, actor.name);
    return result;
  }

  /** @throws ProblemError */
  async #create({ createParents = false, path, sequential = false, ...input }: CreateZnodeDto): Promise<WrittenZnode> {
    checkReadable(path);
    const mode = sequential ? 'persistent-sequential' : 'persistent';
    const options = { mode, createParents, signal: this.ensemble.deadline() } as const;
    const created = await this.ensemble.client.createWithStat(path, bytesOf(input), options).catch(asProblem(path));
    return { path: created.path, version: created.stat.version };
  }

  /** @throws ProblemError, of the kind `conflict` if the znode has another version */
  async #set({ changedZxid, path, version, ...input }: SetZnodeDto): Promise<WrittenZnode> {
    checkReadable(path);
    await this.#checkIsSame(path, changedZxid);
    const options = { version, signal: this.ensemble.deadline() };
    const stat = await this.ensemble.client.set(path, bytesOf(input), options).catch(asProblem(path));
    return { path, version: stat.version };
  }

  /** @throws ProblemError unless the znode is the one that the caller has seen */
  async #checkIsSame(path: string, changedZxid: string | undefined): Promise<void> {
    if (changedZxid === undefined) return;
    const { client } = this.ensemble;
    const call = { signal: this.ensemble.deadline() };
    const [, stat] = await Promise.all([client.sync(path, call), client.exists(path, call)]);
    if (stat === undefined) throw missing(path);
    if (formatZxid(stat.mzxid) !== changedZxid) throw outdated(path);
  }

  /** Counts the znodes below a path. @throws ProblemError */
  async #count(path: string): Promise<DescendantCount> {
    checkReadable(path);
    return { descendants: await countBelow(this.ensemble.client, path, this.ensemble.deadline(LONG_MS_MAX)) };
  }

  /** Deletes a znode with its descendants, unless there are more of them than the caller has stated. @throws ProblemError */
  async #delete({ changedZxid, descendants = 0, path, version }: DeleteQuery): Promise<void> {
    checkDeletable(path);
    await this.#checkIsSame(path, changedZxid);
    const { client } = this.ensemble;
    const signal = this.ensemble.deadline(LONG_MS_MAX);
    if (descendants === 0)
      return client.delete(path, { signal, ...(version === undefined ? {} : { version }) }).catch(asProblem(path));
    const stat = await client.exists(path, { signal });
    if (stat === undefined) throw missing(path);
    if (version !== undefined && version !== stat.version) throw outdated(path);
    const { descendants: count } = await this.#count(path);
    if (count > descendants) {
      const detail = `${count} znodes are below ${path}, and not ${descendants}; nothing was deleted`;
      throw new ProblemError('conflict', detail, { members: { descendants: count } });
    }
    await client.deleteRecursive(path, { signal });
  }
}

const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

function bytesOf({ data, encoding = 'utf8' }: Pick<ZnodeDataDto, 'data' | 'encoding'>): Buffer {
  if (encoding === 'base64' && !BASE64.test(data)) throw invalidField('data', 'must be Base64');
  return Buffer.from(data, encoding);
}

const missing = (path: string, cause?: unknown): ProblemError =>
  new ProblemError('not-found', `there is no znode ${path}`, { cause });

const outdated = (path: string, cause?: unknown): ProblemError =>
  new ProblemError('conflict', `${path} was changed since; read it again`, { cause });

/** Returns an error handler that converts the ensemble's errors about `path` to problems of the API. */
function asProblem(path: string): (error: unknown) => never {
  return (error) => {
    if (error instanceof NoNodeError) throw missing(path, error);
    if (error instanceof BadVersionError) throw outdated(path, error);
    if (error instanceof NodeExistsError)
      throw new ProblemError('conflict', `${path} exists already`, { cause: error });
    if (error instanceof NotEmptyError) {
      throw new ProblemError('conflict', `${path} has children; count them and say so with descendants`, {
        cause: error,
      });
    }
    throw error;
  };
}

/** Other clients get their turn between so many requests. */
const UNDER_WAY_MAX = 200;

/**
 * How many znodes are below a path. The protocol has a request for it, but that keeps a member from everything else while it counts: with 100,000
 * znodes for a second.
 */
async function countBelow(client: Client, path: string, signal: AbortSignal): Promise<number> {
  let count = 0;
  const open = (await client.children(path, { signal }).catch(noneIfMissing)).map((name) => childPath(path, name));
  while (open.length > 0) {
    const parents = open.splice(-UNDER_WAY_MAX);
    count += parents.length;
    const lists = await Promise.all(parents.map((parent) => client.children(parent, { signal }).catch(noneIfMissing)));
    lists.forEach((names, i) => {
      for (const name of names) open.push(childPath(parents[i]!, name));
    });
  }
  return count;
}
