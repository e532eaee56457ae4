import { isLoopback } from '@corral/primitives';
import { variablesOf } from '../ensemble/connection-options.js';
import { hostOf } from '../host/system-host.js';
import type { PlatformOptions } from './platform-options.js';

const LOCAL_URL = 'http://127.0.0.1:8181';
const ANSWER_MS_MAX = 2000;
/** Each of these names a server, or gives credentials or keys that mean something only to a certain one. */
const VARIABLES = ['URL', 'SERVER', 'AUTH', 'CA_FILE', 'CERT_FILE', 'CONFIG_KEYS', 'TOKEN', 'TOKEN_FILE'];

/** Whether the URL names the platform that `corral serve` starts on this machine without a file. */
export function isDefaultPlatform(url: string): boolean {
  if (!URL.canParse(url)) return false;
  const { hostname, port } = new URL(url);
  return port === new URL(LOCAL_URL).port && isLoopback(hostname.replace(/^\[|\]$/g, ''));
}

/**
 * Returns the URL of this machine's platform if a command was told nothing about its server, and the platform answers without a token.
 * The platform has the encryption keys and the gates, which a command that talks to the member would bypass.
 */
export async function localPlatformUrl(options: PlatformOptions): Promise<string | undefined> {
  const { authFile, caFile, certFile, chosenContext, readOnly, server, tokenFile, url } = options;
  const variables = variablesOf(options);
  const given = [authFile, caFile, certFile, chosenContext, readOnly, server, tokenFile, url];
  if (given.some((each) => each !== undefined) || VARIABLES.some((name) => variables[`CORRAL_${name}`]))
    return undefined;
  const { clock, httpGet } = hostOf(options);
  try {
    const answer = await httpGet(`${LOCAL_URL}/v1/config/namespaces`, clock.timeout(ANSWER_MS_MAX));
    // Another program may have the port.
    return Array.isArray((JSON.parse(answer) as { namespaces?: unknown }).namespaces) ? LOCAL_URL : undefined;
  } catch {
    return undefined;
  }
}
