/** Lists the lanes of all services, and removes them. */
import { type CallOptions, type Client, NoNodeError } from '@corral/client';
import { claimIdOf, isClaim, ordinaryServiceOf, parseLaneId } from '@corral/primitives';
import { isOvertaken } from '@corral/recipes/internal';
import { servingOf } from '@corral/probes';
import { inBatches } from '@corral/timing';
import type { ServiceInstance } from '../instance/instance.js';
import type { Registry } from '../registry.js';
import { readServices } from '../watch/watch-services.js';

const DAY_MS = 86_400_000;
/** A lane whose processes have all crashed is removed after this time. */
export const LANE_RETAINED_MS = 7 * DAY_MS;

/** A process that serves a service in a lane, or has done so and has not left. */
export interface LaneMember {
  readonly lane: string;
  readonly service: string;
  /** The name of the process. */
  readonly id: string;
  /** A `missing` process has crashed, or is still starting. Only a `serving` one gets calls, and no state lets them fall back. */
  readonly state: 'serving' | 'not-serving' | 'missing';
  /** Why a registered process gets no calls. */
  readonly reason?: string | undefined;
  readonly address: string;
  readonly port?: number | undefined;
  readonly sinceMs: number;
}

async function readEntries(client: Client, registry: Registry, call: CallOptions): Promise<ServiceInstance[][]> {
  const { lanes } = registry.layout;
  await client.sync(lanes, call);
  const names = await readServices(client, lanes, call, 'lanes');
  return inBatches(names, async (name) => [...(await registry.instances(name, call))]);
}

/** Returns the members of all lanes, sorted by lane, service and name. */
export async function readLanes(client: Client, registry: Registry, call: CallOptions): Promise<LaneMember[]> {
  const keyOf = ({ id, lane, service }: LaneMember): string => [lane, service, id].join('\0');
  const members = (await readEntries(client, registry, call)).flatMap(membersIn);
  return members.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** The instances of a lane that has been removed are left out, because they get no calls. */
function membersIn(entries: readonly ServiceInstance[]): LaneMember[] {
  const claimed = new Set(entries.filter(isClaim).map(({ id }) => parseLaneId(id).lane));
  const running = entries.filter((each) => !isClaim(each) && claimed.has(parseLaneId(each.id).lane));
  return [...running, ...abandonedClaims(entries)].map((entry) => {
    const { address, port, registeredAtMs: sinceMs } = entry;
    const { isClaim: isMissing, lane, process: id } = parseLaneId(entry.id);
    const member = { lane, service: ordinaryServiceOf(entry.service), id, address, port, sinceMs };
    if (isMissing) return { ...member, state: 'missing' };
    const serving = servingOf(entry);
    return serving.isServing
      ? { ...member, state: 'serving' }
      : { ...member, state: 'not-serving', reason: serving.reason };
  });
}

/** Returns the claims among the entries of a hidden service whose instance is not registered. */
export function abandonedClaims(entries: readonly ServiceInstance[]): ServiceInstance[] {
  const held = new Set(entries.map(({ id }) => claimIdOf(id)));
  return entries.filter((each) => isClaim(each) && !held.has(each.id));
}

/** Returns the claims of a lane on all services. Removing them ends the lane. */
export async function readClaims(
  client: Client,
  registry: Registry,
  lane: string,
  call: CallOptions,
): Promise<ServiceInstance[]> {
  const entries = (await readEntries(client, registry, call)).flat();
  return entries.filter((each) => isClaim(each) && parseLaneId(each.id).lane === lane);
}

/**
 * Removes the claims of the lanes that have had no instance for a week. A crash writes nothing, so the claims of a lane that runs are
 * rewritten daily, and the time of that write tells when it was last seen.
 */
export async function removeUnusedLanes(
  client: Client,
  registry: Registry,
  nowMs: number,
  call: CallOptions,
): Promise<void> {
  for (const entries of await readEntries(client, registry, call)) {
    const running = new Set(entries.filter((each) => !isClaim(each)).map(({ id }) => parseLaneId(id).lane));
    for (const { id, service } of entries.filter(isClaim)) {
      const path = registry.layout.instance(service, id);
      const znode = await client.getOrUndefined(path, call);
      if (znode === undefined) continue;
      const ageMs = nowMs - znode.stat.mtimeMs;
      if (!running.has(parseLaneId(id).lane)) {
        if (ageMs >= LANE_RETAINED_MS + DAY_MS) await registry.deregisterStatic(service, id, call);
      } else if (ageMs >= DAY_MS) {
        await client.set(path, znode.data, { ...call, version: znode.stat.version }).catch((error: unknown) => {
          if (!(error instanceof NoNodeError) && !isOvertaken(error)) throw error;
        });
      }
    }
  }
}
