import { readFileSync } from 'node:fs';
import type { AuthInfo } from '@corral/client';
import { parseCredentials } from '@corral/client/internal';
import { ConfigurationError, decodeText } from '@corral/primitives';
import type { PlatformConfig } from '../settings/load-platform-configuration.js';

/** What the platform authenticates to the ensemble with: from the file, else from `CORRAL_AUTH`. @throws ConfigurationError, which does not repeat the file's text */
export function readCredentials(config: Pick<PlatformConfig, 'credentialFile'>): readonly AuthInfo[] {
  try {
    return parseConfiguredCredentials(config);
  } catch (cause) {
    const place = config.credentialFile === undefined ? 'environment' : 'platform.auth.credentialFile';
    throw new ConfigurationError(place, [{ key: '', sentence: (cause as Error).message }], { cause });
  }
}

/** The same, with errors that name the file alone and not its setting. */
export function parseConfiguredCredentials({
  credentialFile,
}: Pick<PlatformConfig, 'credentialFile'>): readonly AuthInfo[] {
  if (credentialFile !== undefined) return parseCredentials(credentialFile, readText(credentialFile));
  const text = process.env['CORRAL_AUTH'] ?? '';
  return text === '' ? [] : parseCredentials('CORRAL_AUTH', text);
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (cause) {
    // Node's error for a directory does not name it.
    if ((cause as NodeJS.ErrnoException).path !== undefined) throw cause;
    throw new Error(`failed to read ${file}: ${(cause as Error).message}`, { cause });
  }
}
