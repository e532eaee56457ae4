import {
  ChoiceField,
  FastPath,
  FlagField,
  FromCommas,
  FromDigits,
  FromWord,
  IntegerField,
  LabelsField,
  LongPollQuery,
  NameField,
  NamesField,
  ObjectField,
  PartField,
  PartsField,
  reportClass,
  RevisionField,
  TextField,
  TextMapField,
} from '@corral/api/internal';
import {
  FLAG_COUNTS_MAX,
  FLAG_TEXT_LENGTH_MAX,
  limits,
  SUBSCRIBER_REPORT_FIELDS,
  type SubscriberReport,
} from '@corral/live-config/internal';

/** The query that describes the instance whose configuration is read. */
export class EffectiveQuery extends LongPollQuery {
  @FromCommas()
  @NamesField({
    description: 'Comma-separated profiles; the last one wins',
    optional: true,
    max: limits.profilesMax,
  })
  readonly profiles?: string[];

  @NameField({ description: 'Instance id, used to select rollout stages', optional: true, example: 'pricing-1' })
  readonly instance?: string;

  @FromCommas()
  @LabelsField({
    description: 'Instance labels, as comma-separated key:value pairs',
    optional: true,
    example: ['zone:eu'],
  })
  readonly labels?: Readonly<Record<string, string>>;

  @FromWord()
  @FlagField({
    description:
      'true: count as a subscriber that releases wait for, and report to POST …/subscribers/{instance}/acknowledgement. Requires instance',
    optional: true,
  })
  readonly acknowledge?: boolean;

  @ChoiceField({
    description: 'masked: {encrypted} in the place of every secret, as viewers always get',
    optional: true,
    choices: ['masked'],
  })
  readonly secrets?: 'masked';

  @NameField({
    description: 'With acknowledge: identifies this run of the process; a restart must use a new one',
    optional: true,
    example: 'k3x9f2qa',
  })
  readonly incarnation?: string;

  @TextField({
    description: 'With acknowledge: where the process runs',
    optional: true,
    min: 0,
    max: limits.hostLengthMax,
  })
  readonly host?: string;

  @FromWord()
  @FlagField({
    description:
      'true: the subscriber calls POST …/subscribers/{instance}/heartbeat every 12 s, and is lost without that',
    optional: true,
  })
  readonly heartbeats?: boolean;
}

/** The query of a subscriber that confirms soak times and answers preflights. */
@FastPath()
export class SubscriptionQuery {
  @FromCommas()
  @NamesField({ description: 'Comma-separated profiles; the last one wins', optional: true, max: limits.profilesMax })
  readonly profiles?: string[];

  @FromCommas()
  @LabelsField({
    description: 'Instance labels, as comma-separated key:value pairs',
    optional: true,
    example: ['zone:eu'],
  })
  readonly labels?: Readonly<Record<string, string>>;

  @NameField({ description: 'Identifies this run of the process; a restart must use a new one', example: 'k3x9f2qa' })
  readonly incarnation!: string;

  @TextField({ description: 'Where the process runs', optional: true, min: 0, max: limits.hostLengthMax })
  readonly host?: string;

  @FromWord()
  @FlagField({
    description:
      'true: the subscriber calls POST …/subscribers/{instance}/heartbeat every 12 s, and is lost without that',
    optional: true,
  })
  readonly heartbeats?: boolean;
}

/** The query that selects one process among the subscribers with the same name. */
@FastPath()
export class SubscriberQuery {
  @FromCommas()
  @NamesField({ description: 'The profiles of the watch, in its order', optional: true, max: limits.profilesMax })
  readonly profiles?: string[];

  @NameField({ description: 'The incarnation of the watch, if it has one', optional: true, example: 'k3x9f2qa' })
  readonly incarnation?: string;
}

/** The query with which a subscriber leaves. */
export class LeaveQuery extends SubscriberQuery {
  @FromWord()
  @FlagField({ description: 'true: the process ends because it has failed, and is recorded as lost', optional: true })
  readonly failed?: boolean;
}

export class DeclarationDto {
  @ObjectField({
    description:
      'keys: a list of those that it reads, as `declared` of listKeys shows them. isPartial: true if it may read others too',
    example: { keys: [{ name: 'discount.percent', type: 'integer', defaultText: '0', maximum: 90 }] },
  })
  readonly declaration!: Readonly<Record<string, unknown>>;
}

/** How often a process has evaluated one definition of a flag. */
export class FlagCountDto {
  @TextField({ description: 'The name of the flag', min: 1, max: FLAG_TEXT_LENGTH_MAX, example: 'new-checkout' })
  readonly name!: string;

  @TextField({ description: 'The fingerprint of its definition', min: 1, max: FLAG_TEXT_LENGTH_MAX, example: 'true' })
  readonly revision!: string;

  @ObjectField({ description: 'The number of evaluations by variant', example: { on: 12 } })
  readonly variants!: Readonly<Record<string, unknown>>;
}

export class FlagCountsDto {
  @PartsField(() => FlagCountDto, { description: 'The evaluations since the last report', max: FLAG_COUNTS_MAX })
  readonly flags!: readonly FlagCountDto[];
}

/** The query of a single read, which may also ask for an earlier release. */
export class EffectiveReadQuery extends EffectiveQuery {
  @FromDigits()
  @IntegerField({
    description:
      'What was in force this many releases ago, for a start that rejects the newer ones. Not with index or acknowledge',
    optional: true,
    min: 1,
    max: limits.earlierReleasesMax,
  })
  readonly earlier?: number;
}

/** A subscriber's report that it has applied or rejected a release. */
export class AcknowledgementDto extends reportClass<SubscriberReport>(SUBSCRIBER_REPORT_FIELDS) {
  @RevisionField({
    description: 'The revision, as it was read: the id of the event, X-Corral-Index, or `revision` of the document',
    example: '12.3',
  })
  readonly revision!: string;

  @NamesField({ description: 'The profiles of the watch, in its order', optional: true, max: limits.profilesMax })
  readonly profiles?: string[];

  @NameField({
    description: 'The incarnation of the watch. The answer is 404 once another has replaced it',
    optional: true,
  })
  readonly incarnation?: string;

  @RevisionField({
    description: 'With error: the revision that it runs instead. Default: the last acknowledged one',
    optional: true,
  })
  readonly running?: string;

  @FlagField({
    description: 'With error: the release failed in the process, and not only in its validation',
    optional: true,
  })
  readonly harmful?: boolean;
}

/** The gRPC message `Target`. */
@FastPath()
export class TargetInput {
  @NameField({ description: 'namespace' })
  readonly namespace!: string;

  @NameField({ description: 'application' })
  readonly application!: string;

  @NamesField({ description: 'profiles', optional: true, max: limits.profilesMax })
  readonly profiles?: string[];

  @TextField({ description: 'instance', optional: true, min: 1, max: 128 })
  readonly instance?: string;

  @TextMapField({ description: 'labels', optional: true, entriesMax: 32, valueLengthMax: 128 })
  readonly labels?: Readonly<Record<string, string>>;
}

/** The gRPC message `WatchRequest`. */
export class ConfigWatchInput {
  @PartField(() => TargetInput, { description: 'target' })
  readonly target!: TargetInput;

  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}

/** The first `SubscribeRequest` of a stream. */
export class SubscribeInput extends ConfigWatchInput {
  @NameField({ description: 'incarnation', optional: true })
  readonly incarnation?: string;

  @TextField({ description: 'host', optional: true, min: 0, max: limits.hostLengthMax })
  readonly host?: string;

  @FlagField({ description: 'answers_questions', optional: true })
  readonly answersQuestions?: boolean;
}

/** Each `SubscribeRequest` of a stream after the first. */
@FastPath()
export class AppliedInput {
  @PartField(() => AcknowledgementDto, { description: 'applied' })
  readonly applied!: AcknowledgementDto;
}
