import type { PlatformConfig } from './load-platform-configuration.js';

/** DNS has no authentication, so a platform with tokens serves it only if the operator has asked for it. */
export function servesDns({ dnsEnabled, tokenFile }: PlatformConfig): boolean {
  return dnsEnabled ?? tokenFile === undefined;
}
