import { Option } from '@commander-js/extra-typings';
import type { ConfigApi, RequestOf } from '@corral/api';
import type { ReleasePlan, ReleaseResult } from '@corral/live-config';
import { checkScope, describeScope } from '@corral/live-config/internal';
import { CommandFailedError, ExitCode } from '../../command.js';
import { hostOf } from '../../host/system-host.js';
import { show } from '../../output/output-option.js';
import { printRelease, type ReleaseOptions, rolloutOf } from './document-options.js';
import { scheduledLines, type TimeFlags } from './schedule.js';
import { type StoreOptions, targetFlagOf, withStore } from './with-store.js';

type Request = RequestOf<ConfigApi['publish']>;

export interface ChangeFlags extends ReleaseOptions, StoreOptions, TimeFlags {
  readonly dryRun?: boolean | undefined;
  readonly emergency?: string | undefined;
}

export const dryRunOption = () => new Option('--dry-run', 'only show the plan: changed values, stages and canaries');

/** Publishes a change, or with `--dry-run` asks for its plan. */
export function publishOrPlan(
  store: ConfigApi,
  { dryRun }: Pick<ChangeFlags, 'dryRun'>,
  request: Request,
): Promise<ReleasePlan | ReleaseResult> {
  if (dryRun !== true) return store.publish(request);
  const {
    allowRefusals: _refusals,
    allowSlower: _slower,
    comment: _comment,
    forMs: _forMs,
    promotedFrom: _origin,
    watchMs: _watchMs,
    ...change
  } = request;
  return store.planRelease(change);
}

/** Completes a change with what the flags of its command say. */
export function requestOf(scope: string, flags: ChangeFlags, change: Partial<Request>): Request {
  const { comment, emergency } = flags;
  return { ...checkScope(scope), changes: [], comment, emergency, forMs: flags.for, ...rolloutOf(flags), ...change };
}

/** Publishes, plans or schedules a change, and prints the outcome. */
export async function releaseChange(scope: string, flags: ChangeFlags, change: Partial<Request>): Promise<void> {
  // `withStore` reports the library's errors, so the scope and the stages are parsed inside it.
  const request = (): Request => requestOf(scope, flags, change);
  if (!scope.includes('/') && flags.force !== true)
    await withStore(flags, (store) => checkIsNoApplication(store, scope));
  const atMs = flags.at === undefined ? undefined : await dueTimeOf(flags.at, flags);
  if (atMs !== undefined && flags.dryRun !== true) return schedule(flags, request, atMs);
  const result = await withStore(flags, (store) => publishOrPlan(store, flags, request()));
  await printRelease(flags, scope, result);
}

/**
 * `cart` in place of `shop/cart` would create a namespace, and its release would succeed without reaching anyone. A caller who may not list
 * scopes is left to the checks of the release. @throws CommandFailedError
 */
async function checkIsNoApplication(store: ConfigApi, name: string): Promise<void> {
  const { namespaces } = await store.namespaces({}).catch(() => ({ namespaces: [name] }));
  if (namespaces.includes(name)) return;
  const { scopes } = await store.scopes({}).catch(() => ({ scopes: [] }));
  const meant = scopes.find(({ scope }) => scope.application === name)?.scope;
  if (meant === undefined) return;
  throw new CommandFailedError(
    `there is no namespace ${name}; for the application, write ${describeScope(meant)}, or create the namespace with --force`,
  );
}

/** The library for time zones is loaded only here, because every other command would start later for it. */
async function dueTimeOf(text: string, flags: StoreOptions): Promise<number> {
  const { confirmedDueTime } = await import('./due-time.js');
  return confirmedDueTime(text, hostOf(flags).clock.wallClockMs());
}

async function schedule(flags: ChangeFlags, request: () => Request, atMs: number): Promise<void> {
  const change = await withStore(flags, (store) => {
    const { emergency: _none, ...ordinary } = request();
    return store.schedule({ ...ordinary, atMs });
  });
  await show(flags, change, () => scheduledLines(change));
  if (change.status !== 'pending') return;
  const approving = `corral config approve ${change.scope.namespace} ${change.id}${targetFlagOf(flags)}`;
  throw new CommandFailedError(`a second identity must approve the change before its time: ${approving}`, {
    exitCode: ExitCode.awaitsApproval,
  });
}
