/** Says why one subscriber may use another value than the newest release has. Every statement rests on what the subscriber has reported. */
import type { ConfigStore, Scope, ScopeStatus, SubscriberInfo } from '@corral/live-config';
import { describeScope, restartTestOf } from '@corral/live-config/internal';
import { invalidField, ProblemError } from '../contract/problem.js';
import type { DirectCall } from './calls.js';

const NAMES_MAX = 5;

/** @throws ProblemError */
export async function findSubscriber(
  store: ConfigStore,
  scope: Scope,
  name: string,
  call: Pick<DirectCall, 'signal'>,
): Promise<SubscriberInfo> {
  if (scope.application === undefined) throw invalidField('instance', 'requires an application as the scope');
  const all = await store.subscribers(scope, call);
  const found = all.filter(({ instanceId }) => instanceId === name);
  if (found.length === 1) return found[0]!;
  if (found.length > 1)
    throw new ProblemError('conflict', `${found.length} processes have the name ${name}; give each its own`);
  const names = all.slice(0, NAMES_MAX).map(({ instanceId }) => instanceId);
  const others = names.length === 0 ? 'none is running' : `name one such as ${names.join(', ')}`;
  throw new ProblemError('not-found', `${describeScope(scope)} has no subscriber ${name}; ${others}`);
}

/** Returns why the subscriber does not run the release that is in force in one of its two scopes, or `undefined` if it does. */
export function releaseCaveatOf(running: number, { release, rollout, scope }: ScopeStatus): string | undefined {
  const name = describeScope(scope);
  if (running === rollout?.release) return `it runs release ${running} of ${name}, which is being rolled out`;
  if (running === 0 && release > 0) return `it has not reported a release of ${name} yet, as while it starts`;
  if (running !== release) return `it runs release ${running} of ${name}, although release ${release} is in force`;
  return rollout && `the rollout of release ${rollout.release} of ${name} has not reached it`;
}

/** Returns what keeps the process from using the value of the releases that it runs, or from taking newer ones. */
export function processCaveatsOf(subscriber: SubscriberInfo, key: string): string[] {
  const { failed, hiddenVariables = [], restartPending, unconfirmed, waitingKeys } = subscriber;
  const namesKey = (names: readonly string[]): boolean => restartTestOf([{ error: '', waitingKeys: names }])(key);
  const caveats: string[] = [];
  const hiding = hiddenVariables.find((name) => namesKey([name]));
  if (hiding !== undefined) caveats.push(`it does not use this value, because ${hiding} in its environment wins`);
  // With a prefix, the name of a variable does not show its key.
  else if (hiddenVariables.length > 0)
    caveats.push(`its environment wins over the release for ${hiddenVariables.join(', ')}`);
  if (failed !== undefined) caveats.push(`it has not applied release ${failed.release}: ${failed.error}`);
  if (namesKey(waitingKeys ?? [])) caveats.push('it uses the value from its start until it is restarted');
  else if (restartPending === true && waitingKeys === undefined && failed?.needsRestart !== true)
    caveats.push('some of its values wait for a restart');
  else if (unconfirmed === true && restartPending !== true)
    caveats.push('the release was delivered, but its program has given no evidence of loading it');
  return caveats;
}
