/** For Corral's own packages only; it may change in any release. Loads no NestJS. */
export type * from './answers.js';
export { checkPlatformFiles } from './core/settings/check-files.js';
export { settings } from './core/settings/platform-settings.js';
export type { Setting } from './core/settings/setting.js';
export { loadPlatformConfiguration } from './core/settings/load-platform-configuration.js';
export { type MemberAddress, memberAddresses } from './features/admin/members/member-addresses.js';
export { parseTokenFile } from './core/security/token-file.js';
export { readTokenFile, TokenFileStore } from './core/security/token-file-store.js';
export { TokenFileError } from './core/security/token-store.js';
export { EVERYTHING } from './core/security/access.js';
export { hashToken, makeToken } from './core/security/token-hash.js';
export { mayStop, type StopAnswer } from './features/stops/may-stop.js';
