/** For Corral's own packages only; it may change in any release. Loads no NestJS. */
import type * as recorder from './features/events/recorder/index.js';
import type { startPlatformOn as start } from './platform.js';

export type * from './answers.js';
export { checkPlatformFiles } from './core/settings/check-files.js';
export { settings } from './core/settings/platform-settings.js';
export { loadPlatformConfiguration } from './core/settings/load-platform-configuration.js';
export { memberAddresses } from './features/admin/members/member-addresses.js';
export { parseTokenFile } from './core/security/token-file.js';
export { readTokenFile, TokenFileStore } from './core/security/token-file-store.js';
export { TokenFileError } from './core/security/token-store.js';
export { EVERYTHING } from './core/security/access.js';
export { hashToken, makeToken } from './core/security/token-hash.js';
export type { Host } from './core/host/host.js';
export type { Listeners } from './listeners.js';

/** For `TestPlatform`. NestJS is loaded by the first call. */
export const startPlatformOn: typeof start = async (...args) =>
  (await import('./platform.js')).startPlatformOn(...args);

/** For the simulation of the timeline. */
export const loadRecorder = (): Promise<typeof recorder> => import('./features/events/recorder/index.js');
