/** What the messages of registry.proto must be, beyond their types. */
import { limits } from '@corral/registry/internal';
import { FastPath } from '../../../core/input/fast-path.js';
import { ChoiceField, FlagField, IntegerField, NameField, PartField, TextField } from '../../../core/input/fields.js';
import { Address, PathPart } from '../registry-name.pipes.js';
import { MetadataField, TagsField } from './filter-fields.js';
import { InstanceFieldsDto } from './register.dto.js';

const TEXT = { min: 1, max: limits.textLengthMax };

/** `Instance` of a registration. */
export class InstanceInput extends InstanceFieldsDto {
  @PathPart()
  @TextField({ description: 'service', ...TEXT })
  readonly service!: string;

  @PathPart()
  @TextField({ description: 'id', optional: true, ...TEXT })
  readonly id?: string;

  @Address()
  @TextField({ description: 'address', ...TEXT })
  readonly address!: string;
}

/** `RegisterRequest` */
@FastPath()
export class RegisterInput {
  @PartField(() => InstanceInput, { description: 'instance' })
  readonly instance!: InstanceInput;

  @IntegerField({ description: 'ttl_ms', optional: true, min: limits.leaseTtlMsMin, max: limits.leaseTtlMsMax })
  readonly ttlMs?: number;

  @NameField({ description: 'lease_id', optional: true })
  readonly leaseId?: string;

  @FlagField({ description: 'clear_metadata', optional: true })
  readonly clearMetadata?: boolean;

  @FlagField({ description: 'clear_tags', optional: true })
  readonly clearTags?: boolean;
}

/** `RegisterStaticRequest` */
export class RegisterStaticInput {
  @PartField(() => InstanceInput, { description: 'instance' })
  readonly instance!: InstanceInput;
}

/** `DeregisterStaticRequest` */
export class DeregisterStaticInput {
  @PathPart()
  @TextField({ description: 'service', ...TEXT })
  readonly service!: string;

  @PathPart()
  @TextField({ description: 'id', ...TEXT })
  readonly id!: string;
}

/** `ListRequest` */
@FastPath()
export class ListInput {
  @PathPart()
  @TextField({ description: 'service', ...TEXT })
  readonly service!: string;

  @ChoiceField({ description: 'status', optional: true, choices: ['UP', 'DOWN', 'DRAINING'] })
  readonly status?: string;

  @TextField({ description: 'zone', optional: true, ...TEXT })
  readonly zone?: string;

  @TextField({ description: 'version', optional: true, ...TEXT })
  readonly version?: string;

  @FlagField({ description: 'healthy', optional: true })
  readonly healthy?: boolean;

  @TagsField('tags')
  readonly tags?: readonly string[];

  @MetadataField('metadata')
  readonly metadata?: Readonly<Record<string, string>>;
}

/** `WatchRequest` of the registry */
export class ServiceWatchInput {
  @PathPart()
  @TextField({ description: 'service', ...TEXT })
  readonly service!: string;

  @TextField({ description: 'revision', optional: true, ...TEXT })
  readonly revision?: string;

  @TagsField('tags')
  readonly tags?: readonly string[];

  @MetadataField('metadata')
  readonly metadata?: Readonly<Record<string, string>>;
}
