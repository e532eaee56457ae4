/** What the messages of sharding.proto must be, beyond their types. */
import { NameField, PartsField, SHARDS_MAX, ZNODE_NAME } from '@corral/api/internal';
import { GroupInput } from '../../../core/input/group.input.js';
import { HeldShardDto, JoinDto, ReportFieldsDto } from './worker.dto.js';

/** `JoinRequest` */
export class JoinInput extends JoinDto {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;
}

/** `WorkerRequest` */
export class WorkerInput extends GroupInput {
  @NameField({ description: 'lease_id' })
  readonly leaseId!: string;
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
