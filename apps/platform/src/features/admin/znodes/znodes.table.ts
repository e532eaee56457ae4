import { type CachedRead, everything, type Feature, type Operation, type Stream } from '@corral/api/internal';
import type { ChildPage, DescendantCount, WrittenZnode, ZnodeView } from '../responses.js';
import { ChildrenQuery, CreateZnodeDto, DeleteQuery, PathQuery, SetZnodeDto } from './dto/znode.dto.js';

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
