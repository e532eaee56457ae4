/** What the messages of sharding.proto must be, beyond their types. */
import { NameField, PartsField, SHARDS_MAX, TextField, ZNODE_NAME } from '@corral/api/internal';
import { HeldShardDto, ReportFieldsDto } from './worker.dto.js';

/** `OwnersRequest` */
export class OwnersInput {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;

  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}

/** `ReportRequest` */
export class ReportInput extends ReportFieldsDto {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;

  @NameField({ description: 'lease_id' })
  readonly leaseId!: string;

  /** Proto3 cannot tell an empty list from none. */
  @PartsField(() => HeldShardDto, { description: 'shards', optional: true, max: SHARDS_MAX })
  readonly shards?: readonly HeldShardDto[];
}
