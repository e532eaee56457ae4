/**
 * Replicas exclude each other only if they store a job under the same name. In 0.6.0, a Nest service that named no scope stored its job
 * `cleanup` as `cleanup`, and now it stores it as `orders.cleanup`. So before a replica takes a role, it looks for replicas of its own
 * service that use the short name without having asked for it. Only those of 0.6.0 do, so the check passes once they are gone.
 */
import { isProblem } from '@corral/api';
import { NoAuthError } from '@corral/client';
import type { NameUser, UsedName } from '@corral/recipes/internal';
import { keepTrying } from '@corral/timing';
import { ConfigUsageError } from '../config/config-errors.js';
import type { DutyContext } from '../duties/duty-context.js';
import { serviceOf } from './job-scope.js';

/** Waits while Corral is unreachable. @throws ConfigUsageError if the job could run twice */
export async function checkDefaultScope(
  { clock, coordination, uses }: Pick<DutyContext, 'clock' | 'coordination' | 'uses'>,
  used: UsedName,
  signal: AbortSignal,
): Promise<void> {
  const service = serviceOf(uses);
  if (service === undefined) return;
  const own: NameUser = { service, namespace: uses.config?.namespace, isShared: true };
  let users: readonly NameUser[] = [];
  // Credentials that may not use the short name have never run the job under it.
  const isFinal = (error: unknown): boolean => error instanceof NoAuthError || isProblem(error, 'forbidden');
  await keepTrying({ timers: clock.background, signal, isFinal }, async () => {
    for await (users of coordination.useName(used, own, { signal })) break;
  });
  if (!users.some((user) => user.service === service && !user.isShared)) return;
  throw new ConfigUsageError(
    `replicas of ${service} from 0.6.0 run the ${used.kind} ${used.name}, and this one would run it too, as ${service}.${used.name}: ` +
      "stop them first, or set jobScope: 'cluster' in CorralModule, and no scope on the method, to keep the name",
  );
}
