import { ChoiceField, FlagField, FromWord, TextField } from '@corral/api/internal';
import { limits } from '@corral/registry/internal';
import { LongPollQuery } from '../../../core/input/long-poll.query.js';
import { MetadataParameter, TagsParameter } from './filter-fields.js';

/** Which instances of a service are watched. */
export class ServiceWatchQuery extends LongPollQuery {
  @TagsParameter()
  readonly tags?: readonly string[];

  @MetadataParameter()
  readonly metadata?: readonly string[];

  @FromWord()
  @FlagField({
    description: 'true: only healthy instances, which are UP and not failing their check',
    optional: true,
  })
  readonly healthy?: boolean;
}

/** Which instances of a service. */
export class InstancesQuery extends ServiceWatchQuery {
  @ChoiceField({ description: 'Only of this status', optional: true, choices: ['UP', 'DOWN', 'DRAINING'] })
  readonly status?: 'UP' | 'DOWN' | 'DRAINING';

  @TextField({ description: 'Only in this zone', optional: true, min: 1, max: limits.textLengthMax })
  readonly zone?: string;

  @TextField({ description: 'Only of this version', optional: true, min: 1, max: limits.textLengthMax })
  readonly version?: string;
}
