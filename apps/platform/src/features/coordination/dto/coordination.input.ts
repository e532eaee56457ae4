/** What the messages of coordination.proto must be, beyond their types. */
import type { HoldingKind } from '@corral/api';
import {
  AcquireDto,
  ChoiceField,
  FastPath,
  HOLDING_KINDS,
  IntegerField,
  NameField,
  PERMITS,
  TextField,
  ZNODE_NAME,
} from '@corral/api/internal';

/** `AcquireRequest` */
export class AcquireInput extends AcquireDto {
  @ChoiceField({ description: 'kind', choices: HOLDING_KINDS })
  readonly kind!: HoldingKind;

  @NameField({ description: 'name' }, ZNODE_NAME)
  readonly name!: string;

  @IntegerField({ description: 'permits', when: ({ kind }) => kind === 'semaphore', ...PERMITS })
  readonly permits?: number;
}

class HoldableInput {
  @ChoiceField({ description: 'kind', choices: HOLDING_KINDS })
  readonly kind!: HoldingKind;

  @NameField({ description: 'name' }, ZNODE_NAME)
  readonly name!: string;
}

/** `HoldersRequest` */
export class HoldersInput extends HoldableInput {
  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}

/** `LeaseRequest` */
@FastPath()
export class LeaseInput extends HoldableInput {
  @NameField({ description: 'lease_id' })
  readonly leaseId!: string;
}
