import type { SourceFormat } from '@corral/live-config';
import { limits, SOURCE_FORMATS, WATCH_MS_MAX, WATCH_MS_MIN } from '@corral/live-config/internal';
import { pathFault } from '@corral/model';
import { FastPath } from '../input/fast-path.js';
import {
  ChoiceField,
  FlagField,
  FromDigits,
  FromWord,
  IntegerField,
  MustBe,
  NameField,
  NumberField,
  ObjectField,
  PartField,
  PartsField,
  TextField,
  TextsField,
} from '../input/fields.js';
import { WAIT_MS_MAX } from '../operation.js';
import { KeyEditDto } from './keys.js';
import { RolloutDto } from './rollouts.js';
import { RELEASE_MAX } from './scope.js';

const PATH_LENGTH_MAX = 1024;
const ROLLOUT = { description: 'Staged rollout. By default, all instances get the release at once', optional: true };
const STRATEGY = {
  description: "Staged rollout by a strategy: canary, or one of the namespace's policy",
  optional: true,
  example: 'canary',
};
const ALLOW_REFUSALS = {
  description: 'The release is meant to refuse more requests, so the gates do not compare refusals',
  optional: true,
};
const ALLOW_SLOWER = {
  description: 'The release is meant to be slower, so the gates do not compare durations',
  optional: true,
};
export const WATCH = {
  description:
    'For how long a release is watched after its rollout, and rolled back if it does harm. Default: 10 minutes',
  optional: true,
  min: WATCH_MS_MIN,
  max: WATCH_MS_MAX,
  example: 600_000,
};
export const FORCE = {
  description: 'Accepts a change that seems unable to take effect, such as one that running replicas reject',
  optional: true,
};
export const REAPPLY = {
  description: 'Makes the values equal to those of the file or folder, also where they were changed elsewhere',
  optional: true,
};
export const RENAMED_FROM = {
  description: 'The earlier name of the file or folder, whose keys it takes over',
  optional: true,
  min: 1,
  max: limits.commentLengthMax,
};
const KEYS = { optional: true, max: limits.keysMax, lengthMax: limits.keyLengthMax, example: ['admins'] };
export const TAKE = { ...KEYS, description: 'Keys whose conflicts are resolved with the value of the file or folder' };
export const KEEP = { ...KEYS, description: 'Keys whose conflicts are resolved with the present value' };
export const FOLDER_NAME = {
  description: 'The name of the folder. Default: folder',
  optional: true,
  example: 'billing',
};
const REVERT = {
  description: 'Gives the keys that this release has changed their earlier values. Refused if one has changed since',
  optional: true,
  min: 1,
  max: RELEASE_MAX,
};
const WITH_SECRETS = { description: 'Also restore the secrets that were changed after that release', optional: true };
const FILE = {
  description:
    'The name of the file that the changes come from, in which directories do not count. Only what has changed in that file is then released',
  optional: true,
  min: 1,
  max: limits.hostLengthMax,
};
const UNDOES = { description: 'Also undo the emergency of another author', optional: true };
const EDITS = {
  description: 'Changes of single keys, which apply after the changes of documents',
  optional: true,
  max: limits.keysMax,
};
const SCHEMAS = {
  description:
    'JSON Schemas that the same release binds, by document or * for the merged tree; null removes one. Requires the admin role',
  optional: true,
};

const isWritten = (change: Readonly<Record<string, unknown>>): boolean => change['delete'] !== true;

/** The fence of a lock, a permit or a leadership, as it is returned with the lease. */
export class FenceDto {
  @MustBe((path) => pathFault(path as string) === undefined, 'must be the path of a fence, as a lease has it')
  @TextField({
    description: 'The znode of the holder',
    min: 1,
    max: PATH_LENGTH_MAX,
    example: '/locks/report/lock-0000000001',
  })
  readonly path!: string;

  @IntegerField({ description: 'The fencing token', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly token!: number;
}

/** How long a release waits for its subscribers. */
export class WaitDto {
  @NumberField({
    description: 'The share of the subscribers, present or lost, that must have applied it. Default: 0.95',
    optional: true,
    min: 0,
    max: 1,
    example: 0.95,
  })
  readonly share?: number;

  @IntegerField({
    description: 'How long to wait for them. Default: 30000',
    optional: true,
    min: 0,
    max: WAIT_MS_MAX,
    example: 30_000,
  })
  readonly timeoutMs?: number;

  @FlagField({ description: 'Does not count subscribers to which the release is only delivered', optional: true })
  readonly confirmed?: boolean;
}

/** The fields that every request for a release has: its author, its reason and its preconditions. */
export class ReleaseNoteDto {
  @TextField({
    description: 'Author, recorded in addition to the token name',
    optional: true,
    min: 1,
    max: limits.commentLengthMax,
    example: 'ada',
  })
  readonly author?: string;

  @TextField({ description: 'Reason', optional: true, max: limits.commentLengthMax, example: 'Autumn sale' })
  readonly comment?: string;

  @IntegerField({
    description: 'Expected current release; 409 if it differs',
    optional: true,
    min: 0,
    max: RELEASE_MAX,
  })
  readonly expectedRelease?: number;

  @PartField(() => FenceDto, {
    description: 'The fence of a lease; when that has ended, nothing is written and the answer is 409',
    optional: true,
  })
  readonly fence?: FenceDto;
}

/** A change that writes or deletes one document. */
@FastPath()
export class ChangeDto {
  @NameField({ description: 'Only for this profile', optional: true, example: 'production' })
  readonly profile?: string;

  @NameField({ description: 'The document', example: 'discount' })
  readonly name!: string;

  @ChoiceField({
    description: 'Format of the content; env and toml are stored as JSON',
    choices: SOURCE_FORMATS,
    when: isWritten,
  })
  readonly format?: SourceFormat;

  @TextField({
    description:
      'The whole document. A string value that begins with {encrypt} is encrypted at rest, and so is one that replaces or overrides a secret, unless it begins with {unencrypted}. The value {encrypted} keeps the secret',
    max: limits.documentBytesMax,
    when: isWritten,
    example: 'percent: 10',
  })
  readonly content?: string;

  @FlagField({
    description: 'Encrypts the whole document at rest. Default: as the document that it replaces',
    optional: true,
  })
  readonly encrypted?: boolean;

  @FlagField({ description: 'Deletes the document', optional: true })
  readonly delete?: boolean;
}

/** A request to validate changes without publishing them. */
export class CheckReleaseDto {
  @PartsField(() => ChangeDto, { description: 'What would change', max: limits.changesMax })
  readonly changes!: readonly ChangeDto[];

  @ObjectField(SCHEMAS)
  readonly schemas?: Readonly<Record<string, unknown>>;

  @FlagField(FORCE)
  readonly force?: boolean;
}

export class SourceDto {
  @NameField({ description: 'The hash of the plan' })
  readonly plan!: string;

  @TextField({ description: 'The commit of the folder', optional: true, min: 1, max: limits.nameLengthMax })
  readonly commit?: string;

  @NameField(FOLDER_NAME)
  readonly name?: string;
}

/** What a release changes, and how it is rolled out. */
export class ReleaseChangeDto extends ReleaseNoteDto {
  @PartsField(() => ChangeDto, {
    description: 'What changes; may be empty only with edits, schemas, a source or revert',
    max: limits.changesMax,
  })
  readonly changes!: readonly ChangeDto[];

  @PartsField(() => KeyEditDto, EDITS)
  readonly edits?: readonly KeyEditDto[];

  @IntegerField(REVERT)
  readonly revert?: number;

  @TextField(FILE)
  readonly file?: string;

  @FlagField(REAPPLY)
  readonly reapply?: boolean;

  @TextField(RENAMED_FROM)
  readonly renamedFrom?: string;

  @TextsField(TAKE)
  readonly take?: readonly string[];

  @TextsField(KEEP)
  readonly keep?: readonly string[];

  @FlagField(FORCE)
  readonly force?: boolean;

  @TextField({
    description: 'Where promoted values come from, for the history',
    optional: true,
    min: 1,
    max: limits.commentLengthMax,
    example: 'staging:shop/cart release 7',
  })
  readonly promotedFrom?: string;

  @ObjectField(SCHEMAS)
  readonly schemas?: Readonly<Record<string, unknown>>;

  @NameField(STRATEGY)
  readonly strategy?: string;

  @FlagField(ALLOW_REFUSALS)
  readonly allowRefusals?: boolean;

  @FlagField(ALLOW_SLOWER)
  readonly allowSlower?: boolean;

  @IntegerField(WATCH)
  readonly watchMs?: number;

  @PartField(() => RolloutDto, ROLLOUT)
  readonly rollout?: RolloutDto;

  @IntegerField({
    description: 'Gives the keys their earlier values after this time, unless someone has changed them since',
    optional: true,
    min: 1000,
    max: limits.aheadMsMax,
  })
  readonly forMs?: number;
}

/** A request to store a change, which is released when it is due. */
export class ScheduleDto extends ReleaseChangeDto {
  @IntegerField({ description: 'When it is due, as Unix time in milliseconds', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly atMs!: number;
}

/** A request to publish a release. Either all of its changes are applied, or none. */
@FastPath()
export class PublishDto extends ReleaseChangeDto {
  @PartField(() => SourceDto, {
    description: 'Says that the changes come from a folder, which is remembered as a file is',
    optional: true,
  })
  readonly source?: SourceDto;

  @TextField({
    description:
      'The reason for releasing at once, without the required approval or strategy; it aborts a running rollout. Not with comment, rollout or strategy',
    optional: true,
    min: 1,
    max: limits.commentLengthMax,
  })
  readonly emergency?: string;

  @PartField(() => WaitDto, { description: 'Waits until subscribers have applied it', optional: true })
  readonly wait?: WaitDto;
}

export class PlannedRollbackDto {
  @IntegerField({ description: 'Default: the previous release', optional: true, min: 0, max: RELEASE_MAX })
  readonly release?: number;

  @FlagField({ description: 'Also restore the schemas of that release', optional: true })
  readonly withSchemas?: boolean;

  @FlagField(WITH_SECRETS)
  readonly withSecrets?: boolean;
}

/** A request for the plan of a release or a rollback. */
export class PlanReleaseDto {
  @PartsField(() => ChangeDto, { description: 'What would change', optional: true, max: limits.changesMax })
  readonly changes?: readonly ChangeDto[];

  @PartsField(() => KeyEditDto, EDITS)
  readonly edits?: readonly KeyEditDto[];

  @IntegerField(REVERT)
  readonly revert?: number;

  @TextField(FILE)
  readonly file?: string;

  @FlagField(REAPPLY)
  readonly reapply?: boolean;

  @TextField(RENAMED_FROM)
  readonly renamedFrom?: string;

  @TextsField(TAKE)
  readonly take?: readonly string[];

  @TextsField(KEEP)
  readonly keep?: readonly string[];

  @FlagField(FORCE)
  readonly force?: boolean;

  @ObjectField(SCHEMAS)
  readonly schemas?: Readonly<Record<string, unknown>>;

  @PartField(() => PlannedRollbackDto, { description: 'Plans a rollback instead of changes', optional: true })
  readonly rollback?: PlannedRollbackDto;

  @NameField(STRATEGY)
  readonly strategy?: string;

  @PartField(() => RolloutDto, ROLLOUT)
  readonly rollout?: RolloutDto;

  @TextField({
    description: 'Plans an emergency release or rollback with this reason',
    optional: true,
    min: 1,
    max: limits.commentLengthMax,
  })
  readonly emergency?: string;
}

export class PreflightDto extends CheckReleaseDto {
  @IntegerField({ description: 'Timeout for the answers. Default: 5000', optional: true, min: 0, max: 60_000 })
  readonly timeoutMs?: number;

  @PartsField(() => ChangeDto, {
    description:
      "Changes of the namespace's defaults, which instances validate together with these. Schemas are then not checked",
    optional: true,
    max: limits.changesMax,
  })
  readonly defaults?: readonly ChangeDto[];

  @PartField(() => SourceDto, { description: 'Says that the changes come from a folder', optional: true })
  readonly source?: SourceDto;

  @FlagField(REAPPLY)
  readonly reapply?: boolean;

  @TextField(RENAMED_FROM)
  readonly renamedFrom?: string;

  @TextsField(TAKE)
  readonly take?: readonly string[];

  @TextsField(KEEP)
  readonly keep?: readonly string[];
}

/** A request to publish the content of an earlier release again. */
export class RollbackDto extends ReleaseNoteDto {
  @FlagField(UNDOES)
  readonly force?: boolean;

  @FlagField(WITH_SECRETS)
  readonly withSecrets?: boolean;

  @PartField(() => RolloutDto, ROLLOUT)
  readonly rollout?: RolloutDto;

  @FlagField({
    description: 'Also restore the schemas of that release. Requires the admin role',
    optional: true,
  })
  readonly withSchemas?: boolean;

  @NameField(STRATEGY)
  readonly strategy?: string;

  @FlagField(ALLOW_REFUSALS)
  readonly allowRefusals?: boolean;

  @FlagField(ALLOW_SLOWER)
  readonly allowSlower?: boolean;

  @IntegerField(WATCH)
  readonly watchMs?: number;

  @PartField(() => WaitDto, { description: 'Waits until subscribers have applied it', optional: true })
  readonly wait?: WaitDto;
}

export class EmergencyRollbackDto {
  @FlagField(UNDOES)
  readonly force?: boolean;

  @FlagField(WITH_SECRETS)
  readonly withSecrets?: boolean;

  @TextField({
    description: 'Reason, kept in the history',
    min: 1,
    max: limits.commentLengthMax,
    example: 'checkout is down',
  })
  readonly reason!: string;

  @TextField({
    description: 'Author, recorded in addition to the token name',
    optional: true,
    min: 1,
    max: limits.commentLengthMax,
  })
  readonly author?: string;

  @PartField(() => WaitDto, { description: 'Waits until subscribers have applied it', optional: true })
  readonly wait?: WaitDto;
}

/** A request to remove a configuration. */
export class RemovalQuery {
  @TextField({
    description: 'Author, recorded in addition to the token name',
    optional: true,
    min: 1,
    max: limits.commentLengthMax,
    example: 'ada',
  })
  readonly author?: string;

  @TextField({ description: 'Reason', optional: true, max: limits.commentLengthMax, example: 'Replaced by pricing-2' })
  readonly comment?: string;

  @FromDigits()
  @IntegerField({
    description: 'Expected current release; 409 if it differs',
    optional: true,
    min: 0,
    max: RELEASE_MAX,
  })
  readonly expectedRelease?: number;

  @FromWord()
  @FlagField({ description: 'true: remove it although it has live subscribers', optional: true })
  readonly force?: boolean;
}

/** A query that selects a page of the release history. */
export class HistoryQuery {
  @FromDigits()
  @IntegerField({ description: 'Maximum number of releases', optional: true, min: 1, max: 200 })
  readonly limit?: number;

  @FromDigits()
  @IntegerField({ description: 'Only releases before this one', optional: true, min: 1, max: RELEASE_MAX })
  readonly before?: number;
}

/** Two releases to compare. */
export class DiffQuery {
  @FromDigits()
  @IntegerField({ description: 'The older release; 0 for before the first', min: 0, max: RELEASE_MAX })
  readonly from!: number;

  @FromDigits()
  @IntegerField({ description: 'The newer release', min: 0, max: RELEASE_MAX })
  readonly to!: number;
}
