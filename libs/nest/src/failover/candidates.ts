import { onAbort, unlessAborted } from '@corral/client/internal';
import type { ActiveTerm } from '@corral/failover';
import type { ProcessReference } from '@corral/recipes';
import type { DiscoveryService } from '@nestjs/core';
import type { Duty } from '../lifecycle/background-work.js';
import { log } from '../nest-logging.js';
import type { Coordination } from '../ports/coordination.js';
import type { ServiceRegistrar } from '../registration/service-registrar.js';
import { activeMethods } from './run-while-active.decorator.js';

/** One candidate for each method with `@RunWhileActive`. @throws InvalidOptionError, ConfigUsageError */
export function candidates(
  discovery: DiscoveryService,
  coordination: Coordination,
  registrar: ServiceRegistrar,
  role: ProcessReference & { readonly id: string },
): Duty[] {
  return activeMethods.onePerGroup(discovery).map(({ call, mark: { group, options } }) => {
    const candidate = { logger: log, ...role, ...options, id: options.id ?? role.id };
    // This call only checks the options, at a time when a mistake still fails the start.
    coordination.candidate(group, candidate);
    const act = async (term: ActiveTerm): Promise<void> => {
      await call(term);
      // Returning now would let another candidate run its method too.
      await new Promise<void>((resolve) => onAbort(term.signal, resolve));
    };
    return {
      run: async (signal) => {
        const address = options.address ?? (await registeredAddress(registrar, signal));
        const reachable = { ...candidate, ...(address !== undefined && { address }) };
        await coordination.candidate(group, reachable).run(act, { signal });
      },
      failure: 'method with @RunWhileActive failed; another candidate takes over',
      facts: { group },
      stopMsMax: 10_000,
      stopFailure: 'failed to stop being active; another candidate takes over when this one times out',
    };
  });
}

/** Returns the `HOST:PORT` at which clients reach this instance, or `undefined` if the instance registers no service or no port. */
async function registeredAddress(registrar: ServiceRegistrar, signal: AbortSignal): Promise<string | undefined> {
  if (registrar.state === 'none') return undefined;
  const { instance } = await unlessAborted(registrar.whenRegistered, signal);
  const { address, sslPort, port = sslPort } = instance;
  return port === undefined ? undefined : `${address.includes(':') ? `[${address}]` : address}:${port}`;
}
