import { FastPath, INSTANCE_NAME, NameField, PartsField } from '@corral/api/internal';

/** Heartbeats that one request may carry. */
const HEARTBEATS_MAX = 10_000;

/** An instance whose lease is renewed. */
@FastPath()
export class HeartbeatDto {
  @NameField({ description: 'The service', example: 'pricing' }, INSTANCE_NAME)
  readonly service!: string;

  @NameField({ description: 'The instance', example: 'pricing-1' }, INSTANCE_NAME)
  readonly id!: string;

  @NameField({ description: 'Only the registration that got this lease', optional: true })
  readonly leaseId?: string;
}

/** The heartbeats of many instances, as an agent or a sidecar sends them. */
@FastPath()
export class HeartbeatsDto {
  @PartsField(() => HeartbeatDto, { description: 'The leases to renew', min: 1, max: HEARTBEATS_MAX })
  readonly heartbeats!: HeartbeatDto[];
}
