export { changeAvailability } from '@corral/api/internal';
export * from './platforms.js';
export * from './test-host.js';
