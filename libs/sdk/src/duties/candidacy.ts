import { onAbort, unlessAborted } from '@corral/client/internal';
import type { ActiveTerm, CandidateOptions } from '@corral/failover';
import type { Duty } from '../lifecycle/background-work.js';
import type { DutyContext } from './duty-context.js';

/** How this instance takes part in a failover group. */
export interface ActiveMethodOptions extends Omit<CandidateOptions, 'id' | 'incarnation' | 'host'> {
  /** Names this instance in the group; the name of the process by default. */
  readonly id?: string;
}

/** Calls the action whenever this process is the active one of a failover group. @throws InvalidOptionError */
export function candidacy(
  { coordination, log, registrar, role }: DutyContext,
  group: string,
  call: (term: ActiveTerm) => unknown,
  options: ActiveMethodOptions,
): Duty {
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
    failure: 'the work of the active candidate failed; another candidate takes over',
    facts: { group },
    stopMsMax: 10_000,
    stopFailure: 'failed to stop being active; another candidate takes over when this one times out',
  };
}

/** Returns the `HOST:PORT` at which clients reach this instance, or `undefined` if the instance registers no service or no port. */
async function registeredAddress(
  registrar: DutyContext['registrar'],
  signal: AbortSignal,
): Promise<string | undefined> {
  if (registrar === undefined || registrar.state === 'none') return undefined;
  const { instance } = await unlessAborted(registrar.whenRegistered, signal);
  const { address, sslPort, port = sslPort } = instance;
  return port === undefined ? undefined : `${address.includes(':') ? `[${address}]` : address}:${port}`;
}
