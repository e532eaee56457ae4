import { isLanesService, ordinaryServiceOf } from '@corral/primitives';

/** What a request is about. A token needs the role of an operation on its subject. */
export type Subject =
  /** Without an application, the request is about the whole namespace or its defaults. */
  | { readonly kind: 'namespace'; readonly namespace: string; readonly application?: string }
  /** A grant on any one application of the namespace covers this subject too. */
  | { readonly kind: 'neighbour'; readonly namespace: string }
  | { readonly kind: 'service'; readonly service: string }
  /** The lanes of a service. A grant on the service covers them too. */
  | { readonly kind: 'lanes'; readonly service: string }
  /** A lock, a semaphore or an election. */
  | { readonly kind: 'lock'; readonly lock: string }
  | { readonly kind: 'failover-group'; readonly group: string }
  | { readonly kind: 'shard-group'; readonly group: string }
  /** This subject covers the znodes and sessions of all teams, so the caller needs the role on everything. */
  | { readonly kind: 'everything' }
  /** This subject covers lists and metrics, which any grant allows. Lists show only what the caller may read. */
  | { readonly kind: 'anything' };

export const theNamespace = ({
  application,
  namespace,
}: {
  readonly namespace: string;
  readonly application?: string | undefined;
}): Subject => ({
  kind: 'namespace',
  namespace,
  ...(application !== undefined && { application }),
});

export const theNeighbour = ({ namespace }: { readonly namespace: string }): Subject => ({
  kind: 'neighbour',
  namespace,
});

export const theService = ({ service }: { readonly service: string }): Subject =>
  isLanesService(service) ? { kind: 'lanes', service: ordinaryServiceOf(service) } : { kind: 'service', service };

export const theLock = ({ name }: { readonly name: string }): Subject => ({ kind: 'lock', lock: name });

export const theFailoverGroup = ({ group }: { readonly group: string }): Subject => ({ kind: 'failover-group', group });

export const theShardGroup = ({ group }: { readonly group: string }): Subject => ({ kind: 'shard-group', group });

/** The subject of a list, which shows only what its caller may read, and of whatever is open to every token. */
export const anyGrant = (): Subject => ({ kind: 'anything' });

/** The subject of znodes, sessions and hosts, because they may belong to any team. */
export const everything = (): Subject => ({ kind: 'everything' });
