import type { InstanceDrain } from '@corral/registry';
import {
  ADDRESS_RULE,
  CHECK_METHODS,
  DRAIN_FIELDS,
  isAddress,
  isPortName,
  isServiceName,
  isTag,
  limits,
  PORT_NAME_RULE,
  TAG_RULE,
  SET_ASIDE_MAX,
} from '@corral/registry/internal';
import { FastPath } from '../input/fast-path.js';
import {
  allOf,
  ChoiceField,
  FlagField,
  IntegerField,
  IntegersField,
  MustBe,
  NameField,
  NumberField,
  PartField,
  PartsField,
  PortsField,
  TextField,
  TextMapField,
  TextsField,
} from '../input/fields.js';
import { Converted } from '../input/input-fields.js';
import { reportClass } from '../input/report-class.js';
import type { NameRule } from '../input/names.js';

/** The rule for the names of services and the ids of instances. */
export const INSTANCE_NAME: NameRule = {
  rule: `must be 1 to ${limits.textLengthMax} printable characters without a slash, and neither . nor ..`,
  accepts: (value) => typeof value === 'string' && isServiceName(value),
  lengthMax: limits.textLengthMax,
};

export const PORT_NAME: NameRule = { rule: PORT_NAME_RULE, accepts: isPortName, lengthMax: 62 };

/** The field is an address that consumers can connect to. */
export function Address(): PropertyDecorator {
  return MustBe((value) => typeof value === 'string' && isAddress(value), ADDRESS_RULE);
}

export function TagsField(description: string): PropertyDecorator {
  return allOf(
    TextsField({ description, optional: true, max: limits.tagsMax, lengthMax: limits.textLengthMax }),
    MustBe((tags) => (tags as unknown[]).every(isTag), `each ${TAG_RULE}`),
  );
}

export function MetadataField(description: string): PropertyDecorator {
  const bounds = { entriesMax: limits.metadataEntriesMax, valueLengthMax: limits.metadataValueLengthMax };
  return TextMapField({ description, optional: true, ...bounds });
}

const PORT = { min: 1, max: 65_535 };
const TEXT = { min: 1, max: limits.textLengthMax };

/** How platforms probe an instance. */
export class ProbeFieldsDto {
  @TextField({ description: 'http: request path', optional: true, ...TEXT, example: '/health' })
  readonly path?: string;

  @ChoiceField({ description: 'http: request method. Default: GET', optional: true, choices: CHECK_METHODS })
  readonly method?: 'GET' | 'HEAD' | 'OPTIONS' | 'POST';

  @TextMapField({
    description: 'http: request headers. Reads and watches show each value as `{hidden}`',
    optional: true,
    entriesMax: limits.checkHeadersMax,
    valueLengthMax: limits.checkHeaderLengthMax,
  })
  readonly headers?: Readonly<Record<string, string>>;

  @FlagField({ description: "http: follow redirects that stay on the instance's address", optional: true })
  readonly followsRedirects?: boolean;

  @IntegersField({
    description: 'http: the statuses that pass. Default: 2xx',
    optional: true,
    itemsMax: limits.checksInARowMax,
    min: 100,
    max: 599,
    example: [200, 429],
  })
  readonly statuses?: readonly number[];

  @IntegersField({
    description: 'http: the statuses that give a warning instead of a failure',
    optional: true,
    itemsMax: limits.checksInARowMax,
    min: 100,
    max: 599,
    example: [429],
  })
  readonly warningStatuses?: readonly number[];

  @TextField({ description: 'grpc: service name. Default: the whole server', optional: true, ...TEXT })
  readonly serviceName?: string;

  @IntegerField({ description: 'Port to check. Default: the port of the instance', optional: true, ...PORT })
  readonly port?: number;

  @NameField({ description: "One of the instance's named ports, in place of port", optional: true }, PORT_NAME)
  readonly portName?: string;

  @FlagField({ description: 'http and grpc: over TLS', optional: true })
  readonly tls?: boolean;

  @TextField({ description: 'http and grpc: the name to ask for in the TLS handshake', optional: true, ...TEXT })
  readonly tlsServerName?: string;

  @IntegerField({
    description: 'Interval between checks',
    optional: true,
    min: limits.checkIntervalMsMin,
    max: limits.checkIntervalMsMax,
    example: 10_000,
  })
  readonly intervalMs?: number;

  @IntegerField({
    description: 'Timeout of one check',
    optional: true,
    min: limits.checkTimeoutMsMin,
    max: limits.checkTimeoutMsMax,
    example: 2_000,
  })
  readonly timeoutMs?: number;

  @IntegerField({
    description: 'Consecutive successes to become passing',
    optional: true,
    min: 1,
    max: limits.checksInARowMax,
  })
  readonly rise?: number;

  @IntegerField({
    description: 'Consecutive failures to become failing',
    optional: true,
    min: 1,
    max: limits.checksInARowMax,
  })
  readonly fall?: number;

  @IntegerField({
    description: 'Consecutive failures to become a warning, until fall is reached',
    optional: true,
    min: 1,
    max: limits.checksInARowMax,
  })
  readonly warnAfter?: number;
}

/** An active check that platforms run. */
export class CheckDto extends ProbeFieldsDto {
  @ChoiceField({ description: 'Kind of check', choices: ['http', 'tcp', 'grpc'] })
  readonly kind!: 'http' | 'tcp' | 'grpc';
}

/** One of the named health checks of an instance. */
export class NamedCheckDto extends ProbeFieldsDto {
  @NameField({ description: 'Unique in the instance', example: 'database' }, INSTANCE_NAME)
  readonly name!: string;

  @ChoiceField({
    description: 'Kind of check. The instance reports a ttl check itself',
    choices: ['http', 'tcp', 'grpc', 'ttl'],
  })
  readonly kind!: 'http' | 'tcp' | 'grpc' | 'ttl';

  @IntegerField({
    description: 'ttl: how long a report counts. Default: 30000',
    optional: true,
    min: limits.checkTtlMsMin,
    max: limits.checkTtlMsMax,
  })
  readonly ttlMs?: number;
}

/** The result that an instance reports for one of its TTL checks. */
@FastPath()
export class CheckReportDto {
  @ChoiceField({
    description: 'An instance with a warning still gets calls',
    choices: ['passing', 'warning', 'failing'],
  })
  readonly health!: 'passing' | 'warning' | 'failing';

  @TextField({
    description: `Why it warns or fails; the first ${limits.reasonLengthMax} characters are kept`,
    optional: true,
    max: 4096,
  })
  readonly reason?: string;

  @NameField({ description: 'Reports only while the instance has this lease', optional: true })
  readonly leaseId?: string;
}

/** How long an instance needs to finish its calls. */
export class InstanceDrainDto extends reportClass<InstanceDrain>(DRAIN_FIELDS) {}

/** The fields that an instance registers with, and may change later. */
@FastPath()
export class InstanceFieldsDto {
  @IntegerField({ description: 'Port', optional: true, ...PORT, example: 8080 })
  readonly port?: number;

  @IntegerField({ description: 'TLS port', optional: true, ...PORT })
  readonly sslPort?: number;

  @PortsField(
    { description: 'Ports by name', optional: true, entriesMax: limits.portsMax, example: { grpc: 50_051 } },
    PORT_NAME,
  )
  readonly ports?: Readonly<Record<string, number>>;

  @MetadataField('Metadata for consumers')
  readonly metadata?: Readonly<Record<string, string>>;

  @TagsField('Labels by which consumers select instances')
  readonly tags?: readonly string[];

  @TextField({ description: 'Zone', optional: true, ...TEXT, example: 'eu-1' })
  readonly zone?: string;

  @NumberField({
    description: 'Relative share of the load. Default: 1',
    optional: true,
    min: 0,
    max: limits.weightMax,
  })
  readonly weight?: number;

  @TextField({ description: 'Application version', optional: true, ...TEXT, example: '1.4.0' })
  readonly version?: string;

  @NameField({ description: 'Identifies one run of its process', optional: true, example: '9c7bc6c7d1e04f52' })
  readonly incarnation?: string;

  @TextField({ description: 'The machine that it runs on, for evacuations', optional: true, ...TEXT, example: 'web-7' })
  readonly host?: string;

  @TextsField({
    description: 'Further addresses of that machine',
    optional: true,
    max: limits.hostAddressesMax,
    lengthMax: limits.textLengthMax,
  })
  readonly hostAddresses?: readonly string[];

  @ChoiceField({
    description:
      "What the process says of itself. With an incarnation, it is kept apart from an operator's override. Default: UP",
    optional: true,
    choices: ['UP', 'DOWN', 'DRAINING'],
  })
  readonly status?: 'UP' | 'DOWN' | 'DRAINING';

  @PartField(() => InstanceDrainDto, { description: 'What an evacuation must wait for', optional: true })
  readonly drain?: InstanceDrainDto;

  @PartField(() => CheckDto, { description: 'A check that platforms run', optional: true })
  readonly check?: CheckDto;

  @PartsField(() => NamedCheckDto, {
    description: 'Further checks; the worst result counts',
    optional: true,
    max: limits.checksMax,
  })
  readonly checks?: readonly NamedCheckDto[];
}

/** A request to register an instance that stays as long as its lease is renewed. */
export class RegisterDto extends InstanceFieldsDto {
  @NameField({ description: 'Unique in the service. Default: a random one', optional: true }, INSTANCE_NAME)
  readonly id?: string;

  @Address()
  @TextField({ description: 'Host name or IP address that consumers connect to', ...TEXT, example: '10.0.0.7' })
  readonly address!: string;

  @IntegerField({
    description: 'How long it stays after its last heartbeat',
    optional: true,
    min: limits.leaseTtlMsMin,
    max: limits.leaseTtlMsMax,
    example: 15_000,
  })
  readonly ttlMs?: number;
}

/** A request to register an instance that sends no heartbeats. */
export class StaticInstanceDto extends InstanceFieldsDto {
  @Address()
  @TextField({ description: 'Host name or IP address that consumers connect to', ...TEXT, example: 'db.example.com' })
  readonly address!: string;
}

/** The fields of an instance to change. Omitted fields stay unchanged. */
export class UpdateInstanceDto extends InstanceFieldsDto {
  @Address()
  @TextField({ description: 'Host name or IP address', optional: true, ...TEXT })
  readonly address?: string;
}

/** An operator's override of the status or weight of an instance. It works for every kind of registration. */
export class OperatorChangeDto {
  @ChoiceField({ description: 'Availability of the instance', optional: true, choices: ['UP', 'DOWN', 'DRAINING'] })
  readonly status?: 'UP' | 'DOWN' | 'DRAINING';

  @NumberField({
    description: 'Relative share of the load',
    optional: true,
    min: 0,
    max: limits.weightMax,
  })
  readonly weight?: number;
}

/** A request to drain an instance before it is deregistered. */
export class DrainDto {
  @IntegerField({
    description: 'How long it is shown as DRAINING before it leaves',
    min: 0,
    max: 3_600_000,
    example: 10_000,
  })
  readonly graceMs!: number;
}

/** A filter for the instances of a service. */
@FastPath()
export class WatchFilterDto {
  @TagsField('Only instances with all of these tags')
  readonly tags?: readonly string[];

  @MetadataField('Only instances with all of these metadata entries')
  readonly metadata?: Readonly<Record<string, string>>;

  @FlagField({ description: 'true: only instances that are UP and not failing their check', optional: true })
  readonly healthy?: boolean;
}

export const RELEASED_MAX = 1000;

/** An instance that a caller avoids because its calls have failed there. */
@FastPath()
export class SetAsideDto {
  @TextField({ description: 'The id of the instance', min: 1, max: limits.textLengthMax, example: 'pricing-1' })
  readonly id!: string;

  @TextField({ description: 'Why it is avoided', min: 1, max: 100, example: '5 calls in a row failed' })
  readonly reason!: string;

  @IntegerField({ description: 'Since when, in milliseconds since 1970', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly sinceMs!: number;

  @IntegerField({ description: 'When this entry lapses', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly untilMs!: number;
}

/**
 * What the reader of a stream has applied. Send this report when the stream opens, after each change, and every 5 s while `released` has
 * entries.
 */
@FastPath()
export class CallerReportDto {
  @IntegerField({ description: 'Grows with each report; the highest counts', min: 0, max: Number.MAX_SAFE_INTEGER })
  readonly sequence!: number;

  @TextField({ description: 'The revision that is in effect', optional: true, min: 1, max: 64 })
  readonly revision?: string;

  @TextsField({
    description: 'Ids of the listed instances that are not UP, and that it no longer calls',
    optional: true,
    max: RELEASED_MAX,
    lengthMax: limits.textLengthMax,
  })
  readonly released?: readonly string[];

  @Converted({ mayBeEmpty: true })
  @FlagField({ description: 'false: it cannot tell, and needs the fixed wait. Default: true', optional: true })
  readonly confirms?: boolean;

  @PartsField(() => SetAsideDto, {
    description: 'The instances that it has set aside',
    optional: true,
    max: SET_ASIDE_MAX,
  })
  readonly setAside?: readonly SetAsideDto[];

  @IntegerField({
    description: 'Says that all its recent calls have failed. It lapses at this time, in milliseconds since 1970',
    optional: true,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
  })
  readonly failingUntilMs?: number;
}
