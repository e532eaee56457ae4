/** The ways in which a release is bad. Each affects one kind of process, so the canary of the other kind vouches for the release. */
export const FAULTS = [
  'replica-refuses-to-start',
  'replica-crashes-later',
  'replica-exits-with-0-later',
  'replica-turns-unhealthy',
  'replica-kills-its-supervisor',
  'replica-fails-validation',
  'nest-fails-validation',
  'nest-crashes',
  'nest-crashes-later',
  'nest-handler-throws',
] as const;

export type Fault = (typeof FAULTS)[number] | 'none';

/** After the release is acknowledged, and within the soak time. */
export const LATER_MS = 2500;
export const SOAK_MS = 5000;

/** A replica prints this, and the fleet kills its `corral run`, as the kernel would for a container that is out of memory. */
export const OUT_OF_MEMORY = 'out of memory';
