import { onAbort } from '@corral/client/internal';
import type { DiscoveryService } from '@nestjs/core';
import type { CorralUses } from '../corral-options.js';
import type { Duty } from '../lifecycle/background-work.js';
import { fullNameOf } from '../names/job-scope.js';
import { log } from '../nest-logging.js';
import type { Coordination } from '../ports/coordination.js';
import { leaderMethods, type Leadership } from './leader.decorator.js';

/** One election for each name that `@Leader` is used with. @throws ConfigUsageError */
export function elections(
  discovery: DiscoveryService,
  coordination: Coordination,
  uses: CorralUses,
  processName: string,
): Duty[] {
  const methods = leaderMethods.in(discovery).map(({ call, mark }) => ({ call, election: fullNameOf(mark, uses) }));
  return [...new Set(methods.map(({ election }) => election))].map((name) => {
    const lead = async (leadership: Leadership): Promise<void> => {
      log('info', 'became leader', { election: name });
      await Promise.all(methods.filter(({ election }) => election === name).map(async ({ call }) => call(leadership)));
      // Resigning now would let the next instance run the methods too.
      await new Promise<void>((resolve) => onAbort(leadership.signal, resolve));
    };
    return {
      run: (signal) => coordination.lead(name, processName, lead, { signal }),
      failure: 'method with @Leader failed; resigned',
      facts: { election: name },
      stopMsMax: 5000,
      stopFailure: 'failed to resign; the leadership expires by itself',
    };
  });
}
