import type { Server } from '../../microservices/types.js';
import { requireMembers } from '../library-members.js';
import type { AdaptedSource } from '../work-source.js';
import type { WorkSources } from '../work-sources.js';

/** Returns the source of one of Nest's servers, which does not listen yet. `trackMessages` waits for its handlers. */
export type TransportAdapter = (server: Server, sources: Pick<WorkSources, 'afterOpen' | 'isOpen'>) => AdaptedSource;

export function membersOf<Members>(server: Server, members: readonly (keyof Members & string)[]): Members {
  return requireMembers<Members>('@nestjs/microservices', server, members);
}
