import { ChoiceField, FlagField, FromDigits, IntegerField, MustBe, TextField } from '@corral/api/internal';
import { pathFault } from '@corral/model';

const PATH_LENGTH_MAX = 8_192;
/** Members accept requests of 1 MiB by default; in Base64 that is a third more. */
const DATA_LENGTH_MAX = 4_194_304;
const VERSION = { min: 0, max: 2_147_483_647 };

/** Names a znode. */
export class PathQuery {
  @MustBe((value) => pathFault(value as string) === undefined, 'must be the path of a znode, such as /shop/price')
  @TextField({ description: 'The path of the znode', min: 1, max: PATH_LENGTH_MAX, example: '/shop/price' })
  readonly path!: string;
}

/** Names a part of the children. */
export class ChildrenQuery extends PathQuery {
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
}
