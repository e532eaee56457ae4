import { logWarnings } from '@corral/client/internal';
import type { ConfigSnapshot } from '@corral/live-config';
import { messageOf } from '@corral/primitives';
import { warnIfStale } from '../config/warn-if-stale.js';
import type { ConfigOptions } from '../corral-options.js';
import { openOwnConnection } from './own-connection.js';
import { Environment, type Variables, variablesOf } from './variables.js';
import { ownVariables } from './loaded-variables.js';

export type ReadResult = { readonly values: Variables } | { readonly error: string };

/** Reads the stable release without becoming a subscriber, because a migration command must not be chosen as a canary. */
export async function readVariables(): Promise<ReadResult> {
  try {
    const own = await openOwnConnection();
    const { current } = await own.subscribe({
      acknowledge: false,
      validators: [({ values }) => void variablesOf(values)],
    });
    warnIfStale(current, own.connection, logWarnings);
    await own.connection.close();
    checkIsReleased(current, own.config);
    const values = variablesOf(current.values);
    if (!process.env['CORRAL_LOCAL']) new Environment(ownVariables()).logHidden(values, logWarnings);
    return { values };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

/** With a mistyped name, the application would start on its defaults, such as another database. @throws Error */
export function checkIsReleased(
  { defaultsRelease, release }: ConfigSnapshot,
  { application, namespace }: ConfigOptions,
): void {
  if (release + defaultsRelease > 0 || process.env['CORRAL_LOCAL']) return;
  throw new Error(`${namespace}/${application} has no release; correct CORRAL_CONFIG, or publish its variables`);
}
