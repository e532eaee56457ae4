import { logWarnings } from '@corral/client/internal';
import type { ConfigSnapshot } from '@corral/live-config';
import type { ReleaseNumbers } from '@corral/live-config/internal';
import { messageOf } from '@corral/primitives';
import { warnIfStale } from '../config/warn-if-stale.js';
import { isGuest } from '../connection/guest.js';
import type { ConfigOptions } from '../corral-options.js';
import { openOwnConnection } from './own-connection.js';
import { Environment, type Variables, variablesOf } from './variables.js';
import { ownVariables } from './loaded-variables.js';
import { visit, watchesOfVariables } from './watched-variables.js';

export interface ReadVariables {
  readonly values: Variables;
  /** The releases of the values, if a watch may hold a failed start against them. */
  readonly watched?: ReleaseNumbers | undefined;
  /** Whether the watch has sent this process back to an earlier release. */
  readonly isBack: boolean;
}

export type ReadResult = ReadVariables | { readonly error: string };

/** Reads the stable release, unless a watch tries an earlier one. A migration command must not be chosen as a canary, so no rollout sees it. */
export async function readVariables(): Promise<ReadResult> {
  try {
    const own = await openOwnConnection();
    const { current: stable } = await own.subscribe({
      acknowledge: false,
      validators: [({ values }) => void variablesOf(values)],
    });
    warnIfStale(stable, own.connection, logWarnings);
    const isReplica = stable.source === 'ensemble' && !isGuest() && !process.env['CORRAL_LOCAL'];
    const watches = isReplica ? await watchesOfVariables(own) : [];
    const goesBack = watches.some(({ goingBack }) => goingBack?.staying?.includes(own.identity.name) === false);
    const current = goesBack ? await visit(own).catch(() => stable) : stable;
    await own.connection.close();
    checkIsReleased(current, own.config);
    const values = variablesOf(current.values);
    if (!process.env['CORRAL_LOCAL']) new Environment(ownVariables()).logHidden(values, logWarnings);
    const { defaultsRelease, release } = current;
    return {
      values,
      isBack: current !== stable,
      watched: watches.length > 0 ? { release, defaultsRelease } : undefined,
    };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

/** Reports a process that has failed on these releases, unless a rollout has begun since, whose seat the report could take. */
export async function reportFailedStart(releases: ReleaseNumbers): Promise<void> {
  const own = await openOwnConnection();
  if ((await watchesOfVariables(own)).length > 0) await visit(own, releases);
  await own.connection.close();
}

/** With a mistyped name, the application would start on its defaults, such as another database. @throws Error */
export function checkIsReleased(
  { defaultsRelease, release }: ConfigSnapshot,
  { application, namespace }: ConfigOptions,
): void {
  if (release + defaultsRelease > 0 || process.env['CORRAL_LOCAL']) return;
  throw new Error(`${namespace}/${application} has no release; correct CORRAL_CONFIG, or publish its variables`);
}
