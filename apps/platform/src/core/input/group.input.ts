import { NameField, TextField, ZNODE_NAME } from '@corral/api/internal';

/** A gRPC message about a failover group or a shard group. */
export class GroupInput {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;
}

/** `GroupRequest` of failover.proto, and `OwnersRequest` of sharding.proto. */
export class GroupStateInput extends GroupInput {
  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}
