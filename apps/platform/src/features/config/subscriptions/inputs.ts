import {
  ChoiceField,
  Converted,
  FastPath,
  FlagField,
  FromCommas,
  FromDigits,
  FromWord,
  IntegerField,
  IntegersField,
  LabelsField,
  LongPollQuery,
  NameField,
  NamesField,
  ObjectField,
  PartField,
  PartsField,
  RevisionField,
  TextField,
  TextMapField,
  TextsField,
} from '@corral/api/internal';
import { CLASS_COUNT, limits, ROUTE_LENGTH_MAX, ROUTES_MAX, WAITING_KEYS } from '@corral/live-config/internal';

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

/** The answer to a `preflight` event. */
@FastPath()
export class PreflightAnswerDto {
  @TextField({ description: 'The id of the event', min: 1, max: 128, example: 'p1' })
  readonly id!: string;

  @TextField({ description: 'Why the configuration would be rejected', optional: true, min: 1, max: 1000 })
  readonly error?: string;
}

@FastPath()
export class RequestCountsDto {
  @IntegerField({ description: 'Requests that it has served', min: 0, max: Number.MAX_SAFE_INTEGER, example: 500 })
  readonly total!: number;

  @IntegerField({ description: 'Those of them that failed', min: 0, max: Number.MAX_SAFE_INTEGER, example: 2 })
  readonly failed!: number;

  @IntegerField({
    description: 'Those of the others that it refused, as with a status of 4xx',
    optional: true,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
  })
  readonly refused?: number;
}

/** What a subscriber can tell about a release. */
@FastPath()
export class AbilitiesDto {
  @Converted({ mayBeEmpty: true })
  @FlagField({ description: 'It counts its requests for the gates' })
  readonly countsRequests!: boolean;

  @TextField({ description: 'Why it cannot count them, although it should', optional: true, min: 1, max: 1000 })
  readonly countProblem?: string;

  @Converted({ mayBeEmpty: true })
  @FlagField({ description: 'false: it finds a bad value only by running it, so preflights list it as unknown' })
  readonly validates!: boolean;

  @NameField({ description: 'The id of the declaration of its keys', optional: true })
  readonly declaration?: string;
}

export class DeclarationDto {
  @ObjectField({
    description:
      'keys: a list of those that it reads, as `declared` of listKeys shows them. isPartial: true if it may read others too',
    example: { keys: [{ name: 'discount.percent', type: 'integer', defaultText: '0', maximum: 90 }] },
  })
  readonly declaration!: Readonly<Record<string, unknown>>;
}

/** The requests of one route. */
@FastPath()
export class RouteCountsDto {
  @TextField({ description: 'The method and the template', min: 1, max: ROUTE_LENGTH_MAX, example: 'GET /orders/:id' })
  readonly route!: string;

  @IntegersField({
    description:
      'How many failed, were refused, and were served in each of 12 classes of duration, and how many hang after 14 s. The first class ends at 33 ms, each further one at √3 times the one before, and the last has no end. Trailing zeros may be left out',
    itemsMax: CLASS_COUNT,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    example: [1, 0, 40, 2],
  })
  readonly counts!: number[];
}

/** The requests that a subscriber has served since it took its release, or between two rounds of a gate. */
@FastPath()
export class CountAnswerDto extends RequestCountsDto {
  @TextField({ description: 'The key in the soak event', min: 1, max: 64, example: 'own:12' })
  readonly key!: string;

  @IntegerField({ description: 'The round that has ended the period', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly round!: number;

  @IntegerField({
    description:
      'If the question has isCumulative: for how long it has run its release. The counts are then those of that whole time',
    optional: true,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
  })
  readonly ageMs?: number;

  @PartField(() => RequestCountsDto, { description: 'Its requests on the previous release', optional: true })
  readonly before?: RequestCountsDto;

  @IntegerField({
    description: 'Its failures on this release, including the first 10 s, as long as it has served no request',
    optional: true,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
  })
  readonly failedInRow?: number;

  @PartsField(() => RouteCountsDto, {
    description: 'The same requests by route, if the question has byRoute',
    optional: true,
    max: ROUTES_MAX,
  })
  readonly routes?: RouteCountsDto[];

  @PartsField(() => RouteCountsDto, {
    description: 'Its recent requests before the release, by route',
    optional: true,
    max: ROUTES_MAX,
  })
  readonly past?: RouteCountsDto[];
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
@FastPath()
export class AcknowledgementDto {
  @RevisionField({
    description: 'The revision, as it was read: the id of the event, X-Corral-Index, or `revision` of the document',
    example: '12.3',
  })
  readonly revision!: string;

  @TextField({
    description: 'Reason for rejecting the release; omit it to acknowledge',
    optional: true,
    min: 1,
    max: 1000,
    example: 'discount.percent must be at most 50',
  })
  readonly error?: string;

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

  @FlagField({
    description: 'With error: the process cannot apply the release while it runs, which does not count against it',
    optional: true,
  })
  readonly needsRestart?: boolean;

  @TextsField({
    description: 'With needsRestart: the keys, sections or variables whose new values a restart would apply',
    optional: true,
    ...WAITING_KEYS,
  })
  readonly waitingKeys?: string[];

  @FlagField({ description: 'With error: the process lacks the key that has encrypted a value', optional: true })
  readonly keyMissing?: boolean;

  @FlagField({
    description: 'The release that it runs is only delivered: its program has given no evidence of loading it',
    optional: true,
  })
  readonly unconfirmed?: boolean;

  @FlagField({ description: 'A value of this release or an earlier one waits for a restart', optional: true })
  readonly restartPending?: boolean;

  @FlagField({ description: 'It is out of service while it restarts for a staged release', optional: true })
  readonly restarting?: boolean;

  @ChoiceField({
    description: 'Why its restart waits: it is drained, or it is the last to serve while another is drained',
    optional: true,
    choices: ['drained', 'last-serving'],
  })
  readonly putOff?: 'drained' | 'last-serving';

  @TextsField({
    description: 'The keys of the soak events whose time it has survived',
    optional: true,
    max: 2,
    lengthMax: 64,
  })
  readonly soaked?: string[];

  @PartsField(() => CountAnswerDto, {
    description: 'Its answers to the counts of the last soak event',
    optional: true,
    max: 2,
  })
  readonly counts?: CountAnswerDto[];

  @PartField(() => AbilitiesDto, { description: 'What it can tell about a release', optional: true })
  readonly abilities?: AbilitiesDto;

  @PartField(() => PreflightAnswerDto, { description: 'Its answer to the last preflight event', optional: true })
  readonly preflight?: PreflightAnswerDto;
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
