import { NameField, TextField, ZNODE_NAME } from '@corral/api/internal';

/** `GroupRequest` */
export class GroupInput {
  @NameField({ description: 'group' }, ZNODE_NAME)
  readonly group!: string;

  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}
