import type { Logger } from '@corral/primitives';
import type { ProcessReference } from '@corral/recipes';
import type { HostClock } from '@corral/timing';
import type { CorralUses } from '../corral-options.js';
import type { ProcessState } from '../lifecycle/process-state.js';
import type { Coordination } from '../ports/ports.js';
import type { Registrar } from '../registration/registrar.js';

/** What the elections, candidacies and shard workers of a process share. */
export interface DutyContext {
  readonly coordination: Coordination;
  readonly state: ProcessState;
  readonly clock: HostClock;
  readonly uses: CorralUses;
  readonly registrar: Pick<Registrar, 'isOnlyConsumer' | 'state' | 'whenRegistered'> | undefined;
  readonly processName: string;
  /** The id is that of the instance, because clients look up the owner of a shard among the instances by id. */
  readonly role: ProcessReference & { readonly id: string };
  readonly log: Logger;
}
