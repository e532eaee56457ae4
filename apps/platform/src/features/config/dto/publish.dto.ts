import type { SourceFormat } from '@corral/live-config';
import { limits, SOURCE_FORMATS } from '@corral/live-config/internal';
import { FastPath } from '../../../core/input/fast-path.js';
import {
  ChoiceField,
  FlagField,
  NameField,
  ObjectField,
  PartField,
  PartsField,
  TextField,
} from '../../../core/input/fields.js';
import { ReleaseNoteDto } from './release-note.dto.js';
import { RolloutDto } from './rollout.dto.js';
import { WaitDto } from './wait.dto.js';

const isWritten = (change: Readonly<Record<string, unknown>>): boolean => change['delete'] !== true;

/** One document written or deleted. */
@FastPath()
export class ChangeDto {
  @NameField({ description: 'Only for this profile', optional: true, example: 'production' })
  readonly profile?: string;

  @NameField({ description: 'The document', example: 'discount' })
  readonly name!: string;

  @ChoiceField({
    description: 'How the content is written; env and toml are stored as JSON',
    choices: SOURCE_FORMATS,
    when: isWritten,
  })
  readonly format?: SourceFormat;

  @TextField({
    description: 'The whole document. A string value that begins with {encrypt} is encrypted at rest',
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

const SCHEMAS = {
  description:
    'JSON Schemas that the same release binds, by document or * for the merged tree; null removes one. Requires the admin role',
  optional: true,
};

/** Changes that are only looked at. */
export class CheckReleaseDto {
  @PartsField(() => ChangeDto, { description: 'What would change', max: limits.changesMax })
  readonly changes!: ChangeDto[];

  @ObjectField(SCHEMAS)
  readonly schemas?: Readonly<Record<string, unknown>>;
}

export class SourceDto {
  @NameField({ description: 'The hash of the plan' })
  readonly plan!: string;

  @TextField({ description: 'The commit of the folder', optional: true, min: 1, max: limits.nameLengthMax })
  readonly commit?: string;
}

/** What a release is over HTTP and gRPC alike. */
@FastPath()
export class ReleaseDto extends ReleaseNoteDto {
  @PartsField(() => ChangeDto, { description: 'What changes; may be empty only with schemas', max: limits.changesMax })
  readonly changes!: ChangeDto[];

  @ObjectField(SCHEMAS)
  readonly schemas?: Readonly<Record<string, unknown>>;

  @NameField({
    description: "Staged rollout by a strategy of the namespace's policy",
    optional: true,
    example: 'canary',
  })
  readonly strategy?: string;

  @PartField(() => SourceDto, { description: 'Marks a release that was applied from a folder', optional: true })
  readonly source?: SourceDto;

  @PartField(() => WaitDto, { description: 'Waits until subscribers have applied it', optional: true })
  readonly wait?: WaitDto;
}

/** A release: all of its changes, or none. */
export class PublishDto extends ReleaseDto {
  @PartField(() => RolloutDto, {
    description: 'Staged rollout. By default, all instances get the release at once',
    optional: true,
  })
  readonly rollout?: RolloutDto;
}
