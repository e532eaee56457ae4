/** Imported through a file of its own, so that the bundle leaves out the rest of the package. */
export { KeyRing } from '@corral/live-config';
