import { InstanceFormatError } from '../errors.js';
import { decodeInstance, objectIn, withSpringStatus } from './curator-json.js';
import type { InstanceStatus } from './instance.js';

/** What an operator can change of an instance that another process has registered. */
export interface OperatorChange {
  readonly status?: InstanceStatus | undefined;
  readonly weight?: number | undefined;
}

/**
 * Applies an operator's change to the data of an instance's znode, whichever program wrote it, and leaves all other fields as they are. The
 * change is in force until that program writes the znode again.
 * @throws InstanceFormatError
 */
export function applyOperatorChange(
  data: Uint8Array,
  { ownStatus, status, weight }: OperatorChange & { readonly ownStatus?: InstanceStatus | undefined },
): string {
  const root = objectIn(data);
  if (root === undefined) throw new InstanceFormatError('not a JSON object');
  const known = decodeInstance('', '', data);
  const corral = root['corral'] ?? { metadata: known.metadata };
  const next = {
    ...corral,
    ...(status !== undefined && { ownStatus }),
    status: status ?? known.status,
    weight: weight ?? known.weight,
  };
  // Spring's load balancer ignores `enabled`.
  const payload = status === undefined ? root['payload'] : withSpringStatus(root['payload'], status);
  return JSON.stringify({ ...root, payload, enabled: next.status === 'UP', corral: next });
}
