import {
  ApprovalRequiredError,
  ConfigStore,
  type DocumentKey,
  KeyRing,
  LiveConfigError,
  NotFoundError,
} from '@corral/live-config';
import type { StoredDocument } from '@corral/live-config/internal';
import { trafficTargetValidators } from '@corral/live-config/internal';
import { Registry } from '@corral/registry';
import { CommandFailedError, ExitCode, UsageError } from '../../command.js';
import { type PlatformOptions, platformUrlsOf } from '../../platform/platform-options.js';
import { localAuthor, withEither } from '../../platform/with-either.js';
import type { ConfigPort } from './config-port.js';
import { platformConfig } from './platform-config.js';

/** How commands about configuration reach it. */
export interface StoreOptions extends PlatformOptions {
  readonly keyFile?: string | undefined;
}

/** Runs with the configuration of the ensemble or of a platform. What is wrong with it is complete for a user. */
export async function withStore<T>(
  { keyFile, ...options }: StoreOptions,
  run: (store: ConfigPort) => Promise<T>,
): Promise<T> {
  try {
    const isDirect = platformUrlsOf(options) === undefined;
    if (!isDirect && keyFile !== undefined)
      throw new UsageError('--key-file requires --server: a platform has its own keys');
    const keys = isDirect ? await keysOf(keyFile) : undefined;
    return await withEither(options, {
      platform: (platform) => run(platformConfig(platform, options.readOnly)),
      ensemble: async (client) => {
        const registry = new Registry(client);
        // Platforms check the same.
        const applicationValidators = trafficTargetValidators(registry);
        try {
          return await run(new ConfigStore(client, { author: localAuthor(), applicationValidators, keys }));
        } finally {
          await registry.close();
        }
      },
    });
  } catch (error) {
    if (!(error instanceof LiveConfigError)) throw error;
    const exitCode = error instanceof ApprovalRequiredError ? ExitCode.awaitsApproval : ExitCode.failure;
    throw new CommandFailedError(error.message, { cause: error, exitCode });
  }
}

const keysOf = async (file: string | undefined): Promise<KeyRing | undefined> =>
  file === undefined ? KeyRing.fromEnvironment(process.env) : KeyRing.fromFile(file);

/** For lists that are empty: a scope without releases is rather a misspelt one. @throws CommandFailedError */
export async function requireReleases(store: ConfigPort, scope: string): Promise<void> {
  if ((await store.status(scope)).lastRelease > 0) return;
  throw new CommandFailedError(`${scope} has no configuration; "corral config list" shows what there is`);
}

/** The document as it is now, or `undefined` if there is none. */
export function documentIfAny(
  store: ConfigPort,
  scope: string,
  key: { readonly name: string; readonly profile?: string | undefined },
): Promise<StoredDocument | undefined> {
  return store.getDocument(scope, key).catch((error: unknown) => {
    if (error instanceof NotFoundError) return undefined;
    throw error;
  });
}

/** The same for editing: a document that is encrypted whole is decrypted. Publishing it encrypts it again. */
export async function editableDocument(
  store: ConfigPort,
  scope: string,
  key: DocumentKey,
): Promise<StoredDocument | undefined> {
  const document = await documentIfAny(store, scope, key);
  return document?.encrypted === true ? store.getDocument(scope, key, { decrypt: 'marked' }) : document;
}
