import { type Client, NoAuthError } from '@corral/client';
import { noneIfMissing, Survey } from '@corral/client/internal';
import { layoutOf } from '@corral/failover/internal';
import { formatSessionId } from '@corral/primitives';
import type { ServiceInstance } from '@corral/registry';
import { hostIn, type Layout, LOCAL_NAMES, type Located } from '@corral/registry/internal';
import { Layout as ShardLayout } from '@corral/sharding/internal';
import { unlessAborted } from '@corral/timing';
import { decodeLeaseRecord } from '../instances/lease-record.js';
import { EventLog } from '../timeline/event-log.js';
import type { Call } from './evacuation/records.js';
import type { Fleet } from './fleet.js';
import { hasUnknownName, knownPlaces } from './place.js';

/** Each lookup asks every member, so one observation makes at most this many. The remaining processes are reported as doubts. */
const LOOKUPS_MAX = 200;
/** A command observes the fleet several times a second, so it reuses an answer for this long. */
const ANSWER_MS = 5000;

/**
 * Finds out where the processes run that do not say so themselves, such as the clients of other libraries. The members know the
 * address from which each session is connected, and list it for the clients that watch a znode. The record of a lease has the address
 * from which its instance has registered.
 */
export class Origins {
  readonly #answers = new Map<string, { readonly address: Promise<string | undefined>; readonly atMs: number }>();

  constructor(
    private readonly client: Client,
    private readonly layout: Layout,
  ) {}

  /** Returns the fleet with an `origin` for each worker, candidate and instance whose own names do not tell its host. */
  async locate(fleet: Fleet, call: Call): Promise<Fleet> {
    const nowMs = this.client.lifetime.timers.nowMs();
    for (const [session, { atMs }] of this.#answers) if (nowMs - atMs >= ANSWER_MS) this.#answers.delete(session);
    const known = knownPlaces(fleet);
    const originOf = async (ownPath: string | undefined, watchedPath = ownPath): Promise<Located | undefined> => {
      if (ownPath === undefined || watchedPath === undefined) return undefined;
      const stat = await this.client.exists(ownPath, call);
      const session = stat && formatSessionId(stat.ephemeralOwner);
      // A platform holds the roles of its clients, which may run anywhere.
      if (session === undefined || fleet.platformSessions?.has(session) === true) return undefined;
      const address = await unlessAborted(this.#addressOf(session, watchedPath, nowMs), call.signal);
      return address === undefined ? undefined : placeAt(address, fleet);
    };
    let lookupCount = 0;
    const located = async <T extends Located>(role: T, find: () => Promise<Located | undefined>): Promise<T> => {
      const address = hostIn(role.address);
      const isNameless = role.host === undefined && (address === undefined || LOCAL_NAMES.has(address));
      if (!(isNameless || hasUnknownName(role, known)) || (lookupCount += 1) > LOOKUPS_MAX) return role;
      const origin = await find().catch(unlessDenied);
      return origin === undefined ? role : { ...role, ...(isNameless && origin), origin };
    };
    const workerOrigin = async (layout: ShardLayout, id: string): Promise<Located | undefined> => {
      const seats = await this.client.children(layout.worker(id), call).catch(noneIfMissing);
      // While a second process waits for the worker's id, either of them may be the worker by the time of the next step.
      return originOf(seats.length === 1 ? `${layout.worker(id)}/${seats[0]}` : undefined, layout.order(id));
    };
    const instanceOrigin = async ({ id, lease, service }: ServiceInstance): Promise<Located | undefined> => {
      if (lease === undefined) return originOf(this.layout.instance(service, id));
      const znode = await this.client.getOrUndefined(`${this.layout.leases}/${lease.leaseId}`, call);
      const address = znode && decodeLeaseRecord(znode.data)?.source;
      return address === undefined ? undefined : { address };
    };
    // The address of an instance is never replaced, because an evacuation drains instances by what they have registered.
    const locatedInstance = (each: ServiceInstance): Promise<ServiceInstance> | ServiceInstance =>
      each.host === undefined && each.serviceType !== 'PERMANENT' && hasUnknownName(each, known)
        ? located(each, () => instanceOrigin(each))
        : each;
    const [failoverGroups, shardGroups, services] = await Promise.all([
      mapAll(fleet.failoverGroups, async (status) => ({
        ...status,
        candidates: await mapAll(status.candidates, (each) =>
          located(each, () => originOf(layoutOf(status.group, {}).candidate(each.id))),
        ),
      })),
      mapAll(fleet.shardGroups, async (status) => ({
        ...status,
        workers: await mapAll(status.workers, (each) =>
          located(each, () => workerOrigin(new ShardLayout(status.group), each.id)),
        ),
      })),
      mapAll([...fleet.services], async ([name, all]) => [name, await mapAll(all, locatedInstance)] as const),
    ]);
    return { ...fleet, failoverGroups, shardGroups, services: new Map(services) };
  }

  #addressOf(session: string, subject: string, nowMs: number): Promise<string | undefined> {
    const ask = async (): Promise<string | undefined> => {
      // No client listens for questions under this root, so the members only list the watchers.
      const { others } = await new Survey(this.client, { root: subject, subject, question: '' }).poll();
      return others.find((each) => each.session === session)?.address.replace(/^::ffff:/, '');
    };
    const answer = this.#answers.get(session) ?? { address: ask(), atMs: nowMs };
    this.#answers.set(session, answer);
    return answer.address;
  }
}

/** A client that is connected from a local address runs on its member's host, which is known if all members have the same. */
function placeAt(address: string, { members }: Fleet): Located | undefined {
  if (!LOCAL_NAMES.has(address)) return { address };
  const hosts = new Set(members.map(({ host }) => host?.name));
  const [host] = hosts;
  return hosts.size === 1 && host !== undefined ? { host } : undefined;
}

function mapAll<T, U>(items: readonly T[], map: (item: T) => Promise<U> | U): Promise<U[]> {
  return Promise.all(items.map(map));
}

function unlessDenied(error: unknown): undefined {
  if (error instanceof NoAuthError) return undefined;
  throw error;
}

const PAGES_MAX = 10;

/**
 * Returns the addresses that the host's instances have had lately. It returns `undefined` if the timeline does not know the host, whose
 * name may then be mistyped.
 */
export async function formerAddressesOf(client: Client, host: string, call: Call): Promise<string[] | undefined> {
  const log = new EventLog(client);
  // Events of evacuations are left out, because even a refused evacuation has one, which does not prove that the host exists.
  const query = { host, order: 'newest', kinds: ['instance', 'failover', 'shards', 'server'] } as const;
  try {
    for (let count = 0, cursor: number | undefined; count < PAGES_MAX; count += 1) {
      const page = await log.page({ ...query, cursor }, call);
      const events = page.events.filter(({ kind }) => kind !== 'timeline.gap');
      if (events.length > 0) return events.flatMap(({ address }) => address ?? []);
      if (!page.hasMore) break;
      cursor = page.cursor;
    }
  } catch (error) {
    if (!(error instanceof NoAuthError)) throw error;
  }
  return undefined;
}
