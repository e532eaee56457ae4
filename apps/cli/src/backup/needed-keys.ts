/** A backup has no encryption key, so these functions keep it from being restored without one that its operator never chose. */
import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { KeyRing } from '@corral/live-config';
import { secretsPath } from '@corral/live-config/internal';
import { CommandFailedError } from '../command.js';
import { generatedKeysOf } from '../keys/generated-key.js';

export interface KeyOptions {
  readonly keyFile?: string | undefined;
  readonly withoutKey?: true | undefined;
}

/** Returns the generated keys that a running server has used. Such a server has a platform of its own, at the top of its tree. */
export async function generatedKeysInUse(client: Client): Promise<string[]> {
  const parent = secretsPath('/corral/config');
  const namespaces = await client.children(parent).catch(noneIfMissing);
  const paths = ['/corral/identity', ...namespaces.map((name) => `${parent}/${name}`)];
  const read = paths.map(async (path) => ({ path, data: (await client.getOrUndefined(path))?.data ?? null }));
  return generatedKeysOf(await Promise.all(read));
}

export const keysNote = (ids: readonly string[]): string[] =>
  ids.map(
    (id) =>
      `Its secrets need the key ${id}, which no backup has. Keep a copy of keys.txt from the server's data directory.`,
  );

/** @throws CommandFailedError unless the operator has each of the keys, or does without */
export async function requireKeys(ids: readonly string[], { keyFile, withoutKey }: KeyOptions): Promise<void> {
  const ring =
    keyFile === undefined
      ? undefined
      : await KeyRing.fromFile(keyFile).catch((cause: Error) => {
          throw new CommandFailedError(cause.message, { cause });
        });
  const missing = ids.filter((id) => ring?.key(id) === undefined);
  if (missing.length === 0 || withoutKey) return;
  throw new CommandFailedError(
    `the secrets in the backup need the key ${missing.join(' and ')}; pass --key-file with keys.txt from the data directory of the server that was backed up, or --without-key to restore everything else`,
  );
}
