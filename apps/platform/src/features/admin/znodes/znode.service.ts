import { ProblemError } from '@corral/api';
import { invalidField } from '@corral/api/internal';
import { BadVersionError, NodeExistsError, NoNodeError, NotEmptyError } from '@corral/client';
import type { JournalAct } from '@corral/recipes/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import type { Call, FeedState, Follow } from '../../../core/operations/call.js';
import { everything, Operation } from '../../../core/operations/operation.decorator.js';
import { checkDeletable, checkReadable } from '../../../core/security/private-paths.js';
import type { ChildPage, DescendantCount, WrittenZnode } from '../responses.js';
import { ChildPages } from './child-pages.js';
import { countBelow } from './count-below.js';
import {
  ChildrenQuery,
  type CreateZnodeDto,
  type DeleteQuery,
  PathQuery,
  type SetZnodeDto,
  type ZnodeDataDto,
} from './dto/znode.dto.js';
import { ZnodeFeeds } from './znode-feeds.js';

/** Counting and deleting many znodes take their time. */
const LONG_MS_MAX = 60_000;

const LIMIT_DEFAULT = 100;

const READ = { role: 'admin', on: everything, rate: 'reads' } as const;
const act =
  (text: string) =>
  ({ path }: PathQuery): JournalAct => ({ kind: 'znode', name: path, text });

/** The operations on the tree as it is. */
@Injectable()
export class ZnodeService {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly feeds: ZnodeFeeds,
    private readonly pages: ChildPages,
  ) {}

  @Operation(READ)
  read(_call: Call, path: string): Promise<FeedState> {
    checkReadable(path);
    return this.feeds.during(path, async (feed) => {
      feed.throwIfMissing();
      return { event: feed.event!, isCurrent: this.ensemble.isConnected };
    });
  }

  @Operation(READ)
  watch(_call: Call, path: string, follow: Follow): Promise<void> {
    checkReadable(path);
    return this.feeds.during(path, follow);
  }

  @Operation(READ)
  children(_call: Call, { contains, limit = LIMIT_DEFAULT, offset = 0, path }: ChildrenQuery): Promise<ChildPage> {
    checkReadable(path);
    return this.pages.page(path, { offset, limit, contains });
  }

  /** @throws ProblemError */
  @Operation({ role: 'admin', on: everything, journal: act('created the znode') })
  async create(
    _call: Call,
    { createParents = false, path, sequential = false, ...input }: CreateZnodeDto,
  ): Promise<WrittenZnode> {
    checkReadable(path);
    const mode = sequential ? 'persistent-sequential' : 'persistent';
    const options = { mode, createParents, signal: this.ensemble.deadline() } as const;
    const created = await this.ensemble.client.createWithStat(path, bytesOf(input), options).catch(asProblem(path));
    return { path: created.path, version: created.stat.version };
  }

  /** @throws ProblemError, conflict when it has another version */
  @Operation({ role: 'admin', on: everything, journal: act('changed the data') })
  async set(_call: Call, { path, version, ...input }: SetZnodeDto): Promise<WrittenZnode> {
    checkReadable(path);
    const options = { version, signal: this.ensemble.deadline() };
    const stat = await this.ensemble.client.set(path, bytesOf(input), options).catch(asProblem(path));
    return { path, version: stat.version };
  }

  /** How many znodes are below a path. @throws ProblemError */
  @Operation(READ)
  async count(_call: Call, path: string): Promise<DescendantCount> {
    checkReadable(path);
    return { descendants: await countBelow(this.ensemble.client, path, this.ensemble.deadline(LONG_MS_MAX)) };
  }

  /** Deletes a znode, and what is below it if that is no more than the caller knows of. @throws ProblemError */
  @Operation({ role: 'admin', on: everything, journal: act('deleted the znode and what was below it') })
  async delete(call: Call, { descendants = 0, path, version }: DeleteQuery): Promise<void> {
    checkDeletable(path);
    const { client } = this.ensemble;
    const signal = this.ensemble.deadline(LONG_MS_MAX);
    if (descendants === 0)
      return client.delete(path, { signal, ...(version === undefined ? {} : { version }) }).catch(asProblem(path));
    const stat = await client.exists(path, { signal });
    if (stat === undefined) throw missing(path);
    if (version !== undefined && version !== stat.version) throw outdated(path);
    const { descendants: count } = await this.count(call, path);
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

/** Tells the caller of a refusal what it means here. */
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
