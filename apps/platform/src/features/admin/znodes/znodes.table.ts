import {
  type CachedRead,
  ChoiceField,
  everything,
  type Feature,
  FlagField,
  FromDigits,
  IntegerField,
  MustBe,
  type Operation,
  type Stream,
  TextField,
} from '@corral/api/internal';
import { pathFault } from '@corral/model';
import type { ChildPage, DescendantCount, WrittenZnode, ZnodeView } from '../responses.js';

const PATH_LENGTH_MAX = 8_192;
/** Members accept requests of 1 MiB by default; in Base64 that is a third more. */
const DATA_LENGTH_MAX = 4_194_304;
const CHANGED_ZXID = {
  description:
    'Expected changedZxid; 409 if it differs. Unlike the version, it differs for a znode that was created again',
  optional: true,
  min: 1,
  max: 18,
};
const VERSION = { min: 0, max: 2_147_483_647 };

/** Names a znode. */
export class PathQuery {
  @MustBe((value) => pathFault(value as string) === undefined, 'must be the path of a znode, such as /shop/price')
  @TextField({ description: 'The path of the znode', min: 1, max: PATH_LENGTH_MAX, example: '/shop/price' })
  readonly path!: string;
}

/** Names a part of the children. */
class ChildrenQuery extends PathQuery {
  @FromDigits()
  @IntegerField({ description: 'Number of children to skip', optional: true, min: 0, max: 100_000_000 })
  readonly offset?: number;

  @FromDigits()
  @IntegerField({
    description: 'Maximum number of results. Default: 100',
    optional: true,
    min: 1,
    max: 1_000,
    example: 100,
  })
  readonly limit?: number;

  @TextField({ description: 'Only names that contain this', optional: true, min: 1, max: 256, example: 'pricing' })
  readonly contains?: string;
}

/** Names a znode, and what is known of what is below it. */
export class DeleteQuery extends PathQuery {
  @FromDigits()
  @IntegerField({
    description: 'Expected version; 409 if it differs',
    optional: true,
    ...VERSION,
  })
  readonly version?: number;

  @FromDigits()
  @IntegerField({
    description: 'Maximum number of descendants to delete; 409 if there are more. Default: 0',
    optional: true,
    min: 0,
    max: 1_000_000_000,
  })
  readonly descendants?: number;

  @TextField(CHANGED_ZXID)
  readonly changedZxid?: string;
}

/** Data for a znode. */
export class ZnodeDataDto extends PathQuery {
  @TextField({ description: 'The data of the znode', max: DATA_LENGTH_MAX, example: '10' })
  readonly data!: string;

  @ChoiceField({ description: 'Encoding of `data`. Default: utf8', optional: true, choices: ['utf8', 'base64'] })
  readonly encoding?: 'utf8' | 'base64';
}

/** A new znode. */
export class CreateZnodeDto extends ZnodeDataDto {
  @FlagField({ description: 'Whether the ensemble appends a number to the name', optional: true })
  readonly sequential?: boolean;

  @FlagField({ description: 'Whether missing parents are created', optional: true })
  readonly createParents?: boolean;
}

/** Other data for a znode. */
export class SetZnodeDto extends ZnodeDataDto {
  @IntegerField({ description: 'Expected version; 409 if it differs', ...VERSION })
  readonly version!: number;

  @TextField(CHANGED_ZXID)
  readonly changedZxid?: string;
}

/** A znode may belong to any team, so even reading the tree requires the admin role on everything. */
export interface ZnodeOperations {
  readonly read: CachedRead<PathQuery, ZnodeView>;
  readonly watch: Stream<PathQuery, ZnodeView>;
  readonly children: Operation<ChildrenQuery, ChildPage>;
  readonly count: Operation<PathQuery, DescendantCount>;
  readonly create: Operation<CreateZnodeDto, WrittenZnode>;
  readonly set: Operation<SetZnodeDto, WrittenZnode>;
  readonly delete: Operation<DeleteQuery, void>;
}

export const ZNODES: Feature<ZnodeOperations> = {
  name: 'znodes',
  operations: {
    read: {
      id: 'getZnode',
      summary: 'A znode: its data, its stat and its ACL',
      http: 'GET /v1/znodes',
      input: PathQuery,
      answer: 'state',
      role: 'admin',
      on: everything,
    },
    watch: {
      id: 'watchZnode',
      summary: 'Server-sent events: the znode now, and after every change of its data or its children',
      http: 'GET /v1/znodes/watch',
      input: PathQuery,
      events: ['full'],
      role: 'admin',
      on: everything,
    },
    children: {
      id: 'listChildren',
      summary: 'List the children of a znode, in pages; empty if it does not exist',
      http: 'GET /v1/znodes/children',
      input: ChildrenQuery,
      role: 'admin',
      on: everything,
    },
    count: {
      id: 'countDescendants',
      summary: 'Count the descendants of a znode',
      http: 'GET /v1/znodes/count',
      input: PathQuery,
      role: 'admin',
      on: everything,
    },
    create: {
      id: 'createZnode',
      summary: 'Create a znode',
      http: 'POST /v1/znodes',
      status: 201,
      input: CreateZnodeDto,
      role: 'admin',
      on: everything,
    },
    set: {
      id: 'setZnode',
      summary: 'Set the data of a znode if its version matches',
      http: 'PUT /v1/znodes/data',
      input: SetZnodeDto,
      role: 'admin',
      on: everything,
    },
    delete: {
      id: 'deleteZnode',
      summary: 'Delete a znode and up to the given number of descendants',
      http: 'DELETE /v1/znodes',
      status: 204,
      input: DeleteQuery,
      role: 'admin',
      on: everything,
    },
  },
};
