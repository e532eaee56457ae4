import { KeyRing } from '@corral/live-config';
import type { PlatformConfig } from '../settings/load-platform-configuration.js';

/** The keys for values that are encrypted at rest: from the key file, else from the environment, and then the generated one. @throws KeyRingError */
export async function readKeys({
  generatedKeyFile,
  keyFile,
}: Pick<PlatformConfig, 'generatedKeyFile' | 'keyFile'>): Promise<KeyRing | undefined> {
  const configured = keyFile === undefined ? KeyRing.fromEnvironment(process.env) : await KeyRing.fromFile(keyFile);
  if (generatedKeyFile === undefined) return configured;
  const generated = await KeyRing.fromFile(generatedKeyFile);
  configured?.alsoDecryptWith(generated);
  return configured ?? generated;
}
