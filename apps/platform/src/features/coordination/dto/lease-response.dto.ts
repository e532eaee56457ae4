import type { HeldLease } from '@corral/api';
import type { Fence } from '@corral/client';
import { type Fields, part, record, text, timeMs, whole } from '../../../core/openapi/schema.js';

/** Its fields, for answers that say more. */
export const leaseFields: Fields<HeldLease> = {
  leaseId: text('Names the lease; needed to renew and to release it, and shown to the holder only'),
  ttlMs: whole(
    'How long it is held from now on without a heartbeat. Count from the moment of the request, to be sure',
    {
      example: 59_995,
    },
  ),
  heartbeatEveryMs: whole('Recommended heartbeat interval; tolerates two lost heartbeats', { example: 20_000 }),
  expiresAtMs: timeMs("The end of that time by the platform's clock, for people"),
  fence: part<Fence>('Goes along with writes, which are rejected once another process may hold it', {
    token: whole('Grows from holder to holder; other stores can reject writes with a lower one', {
      example: 4_294_967_310,
    }),
    path: text('The znode of the holder'),
  }),
};

export const heldLease = record('HeldLease', 'What the caller holds, and for how long', leaseFields);
