import { type Client, NoAuthError } from '@corral/client';
import { decodeLease, LEASES_PATH } from '@corral/presence';
import { isLeasedPath, jobLockPathOf, JOBS_PATH, readContenders } from '@corral/recipes/internal';
import type { Located } from '@corral/registry/internal';
import { HOLDING_KINDS, type HoldingKind, pluralOf } from '../../contract/coordination/coordination.js';
import { contenderLists, divideContenders } from '../coordination.js';
import { namesBelow } from '../names-below.js';
import type { Call } from './evacuation/records.js';
import type { Fleet, Holding } from './fleet.js';

/** A contender's default id is `HOST:PID`, and the default name of a process without a port is `HOST-PID-SUFFIX`. */
const DEFAULT_ID = /^(.+)(?::\d+|-\d+-[a-z\d]{6})$/;

/**
 * Finds the running jobs, the held locks and permits, and the leaderships, with the hosts of their holders. A contender's znode has only
 * an id, because its layout is Curator's. So the host is that of the instance with this id, or the one that the lease records, or the one
 * in a default id.
 */
export class Holdings {
  /** The host of a lease never changes, so each record is read once. */
  #leases = new Map<string, ReturnType<typeof decodeLease>>();

  constructor(private readonly client: Client) {}

  async read({ services }: Fleet, call: Call): Promise<Holding[]> {
    const kinds = ['job', ...HOLDING_KINDS] as const;
    const found = (await Promise.all(kinds.map((kind) => this.#readKind(kind, call)))).flat();
    const hasLeases = found.some(({ holders }) => holders.some(({ path }) => isLeasedPath(path)));
    const hosts = hasLeases ? await this.#hostsByPath(call) : undefined;
    const instances = new Map([...services.values()].flat().map((each) => [each.id, each]));
    const placeOf = (id: string, path: string): Located => {
      const { address, host = hosts?.get(path) } = instances.get(id) ?? {};
      return (address ?? host) === undefined ? { host: DEFAULT_ID.exec(id)?.[1] } : { address, host };
    };
    return found.map(({ holders, ...holding }) => ({
      ...holding,
      holders: holders.map(({ id, path }) => ({ id, ...placeOf(id, path) })),
    }));
  }

  async #readKind(kind: Holding['kind'], call: Call): Promise<Found[]> {
    const names = await namesBelow(this.client, kind === 'job' ? JOBS_PATH : `/${pluralOf(kind)}`, call.signal);
    const holdableOf = (name: string): { kind: HoldingKind; name: string } =>
      kind === 'job' ? { kind: 'lock', name: jobLockPathOf(name) } : { kind, name };
    const read = async (name: string): Promise<Found> => {
      const holdable = holdableOf(name);
      const lists = contenderLists(holdable).map((path) => readContenders(this.client, path, call).catch(unlessDenied));
      const { holders, waiting } = divideContenders(holdable.kind, await Promise.all(lists));
      return { kind, name, holders, waitingCount: waiting.length };
    };
    return Promise.all(names.map(read));
  }

  async #hostsByPath(call: Call): Promise<Map<string, string | undefined>> {
    const read = async (leaseId: string): Promise<[string, ReturnType<typeof decodeLease>]> => {
      if (this.#leases.has(leaseId)) return [leaseId, this.#leases.get(leaseId)];
      const znode = await this.client.getOrUndefined(`${LEASES_PATH}/${leaseId}`, call);
      return [leaseId, znode && decodeLease(znode.data)];
    };
    const leaseIds = await namesBelow(this.client, LEASES_PATH, call.signal).catch(unlessDenied);
    this.#leases = new Map(await Promise.all(leaseIds.map(read)));
    return new Map([...this.#leases.values()].flatMap((lease) => (lease ? [[lease.fence.path, lease.host]] : [])));
  }
}

type Found = Omit<Holding, 'holders'> & { readonly holders: readonly { id: string; path: string }[] };

/** A program with a session may have closed its own lock to everyone else. */
function unlessDenied(error: unknown): never[] {
  if (error instanceof NoAuthError) return [];
  throw error;
}
