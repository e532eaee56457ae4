import { checkWait } from '@corral/live-config/internal';
import type { PublishDto } from '../../contract/config/release-inputs.js';

/** Platforms of release 0.1.0 have no defaults for `wait`, and require the admin role for empty `schemas` too. */
export function forEarlierPlatforms({ schemas, wait, ...input }: Pick<PublishDto, 'schemas' | 'wait'>): object {
  return {
    ...input,
    schemas: Object.keys(schemas ?? {}).length === 0 ? undefined : schemas,
    wait: wait && checkWait(wait),
  };
}
