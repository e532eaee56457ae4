/** These classes validate the messages of sharding.proto beyond their types. */
import { NameField, PartsField, SHARDS_MAX, TextField, ZNODE_NAME } from '@corral/api/internal';
import { HeldShardDto, ReportFieldsDto } from './worker.dto.js';

/** The gRPC message `OwnersRequest`. */
export class OwnersInput {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;

  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}

/** The gRPC message `ReportRequest`. */
export class ReportInput extends ReportFieldsDto {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;

  @NameField({ description: 'lease_id' })
  readonly leaseId!: string;

  /** The field is optional, because proto3 cannot tell an empty list from a missing one. */
  @PartsField(() => HeldShardDto, { description: 'shards', optional: true, max: SHARDS_MAX })
  readonly shards?: readonly HeldShardDto[];
}
