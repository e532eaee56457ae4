/** This entry point is for Corral's own packages only, and may change in any release. It does not load NestJS. */
import type * as recorder from './features/events/recorder/index.js';
import type { startPlatformOn as start } from './platform.js';

export { EVERYTHING } from '@corral/serving';
export type { Host } from './core/host/host.js';
export { parseWholeTokenFile, readTokenFile, TokenFileStore } from './core/security/token-file-store.js';
export { hashToken, makeToken } from './core/security/token-hash.js';
export { TokenFileError } from './core/security/token-store.js';
export { checkPlatformFiles } from './core/settings/check-files.js';
export { loadPlatformConfiguration } from './core/settings/load-platform-configuration.js';
export { settings } from './core/settings/platform-settings.js';
export { readBackupRecord, recordBackup } from './features/admin/backup-record.js';
export { memberAddresses } from './features/admin/members/member-addresses.js';
export type { Listeners } from './listeners.js';

/** Loads NestJS, and the function that starts a platform on any host, for `TestPlatform`. */
export const loadPlatformStart = async (): Promise<typeof start> => (await import('./platform.js')).startPlatformOn;

/** Loads the event recorder, for the simulation of the timeline. */
export const loadRecorder = (): Promise<typeof recorder> => import('./features/events/recorder/index.js');
