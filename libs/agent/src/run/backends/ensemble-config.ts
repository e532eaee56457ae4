export { subscribeDirect } from '@corral/api/internal';
export { KeyRing } from '@corral/live-config';
