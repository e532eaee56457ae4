import { limits } from '@corral/live-config/internal';
import { IntegerField, PartsField } from '../../../core/input/fields.js';
import { ChangeDto, CheckReleaseDto } from './publish.dto.js';

export class PreflightDto extends CheckReleaseDto {
  @IntegerField({ description: 'How long answers are waited for. Default: 5000', optional: true, min: 0, max: 60_000 })
  readonly timeoutMs?: number;

  @PartsField(() => ChangeDto, {
    description:
      "Changes of the namespace's defaults, which instances validate together with these. Schemas are then not checked",
    optional: true,
    max: limits.changesMax,
  })
  readonly defaults?: ChangeDto[];
}
