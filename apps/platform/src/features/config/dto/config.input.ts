import { FlagField, IntegerField, NameField, RELEASE_MAX, ReleaseNoteDto } from '@corral/api/internal';

/** `RolloutRequest` */
export class WatchRolloutInput {
  @NameField({ description: 'namespace' })
  readonly namespace!: string;

  @NameField({ description: 'application', optional: true })
  readonly application?: string;

  @IntegerField({ description: 'release', min: 1, max: RELEASE_MAX })
  readonly release!: number;
}

/** `PromoteRequest`, which counts stages from 1. */
export class PromoteInput extends WatchRolloutInput {
  @IntegerField({ description: 'stage', optional: true, min: 1, max: 16 })
  readonly stage?: number;
}

/** `RemoveRequest`. Unlike the query of the HTTP route, it can hold a fence. */
export class RemoveInput extends ReleaseNoteDto {
  @NameField({ description: 'namespace' })
  readonly namespace!: string;

  @NameField({ description: 'application', optional: true })
  readonly application?: string;

  @FlagField({ description: 'force', optional: true })
  readonly force?: boolean;
}
