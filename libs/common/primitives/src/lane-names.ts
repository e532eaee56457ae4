/**
 * A lane is a preview of some services, which gets only the requests that name it.
 *
 * The instances of all lanes of `pricing` are stored as one hidden service, `pricing@corral-lanes`, outside Curator's base path. Leases,
 * checks, drains and watches therefore work as for any service, while nothing that asks for `pricing`, or lists services, can get them.
 *
 * Beside each instance lies its *claim*, a static instance that is never UP. A process removes its claim only when it leaves in order. A
 * lane has a service for as long as it has a claim there, so a crash makes calls fail instead of sending them to the old code.
 *
 * In the registry, `current-lane.ts` knows the lane of the running code, `baggage.ts` the header, `lane-pool.ts` makes the choice, and `stored-lanes.ts`
 * lists and removes lanes.
 */

const SERVICE_SUFFIX = '@corral-lanes';
const CLAIM_SUFFIX = ':claim';
/** The name is also that of a profile. It has no colon, which ends it in an id. */
const LANE_NAME = /^[a-z\d][\w.-]{0,62}$/i;

export const LANE_RULE = 'must be 1 to 63 of A-Z a-z 0-9 . _ - and begin with a letter or digit';

export const isLaneName = (name: unknown): name is string => typeof name === 'string' && LANE_NAME.test(name);

/** Returns the name of the hidden service that holds the lanes of a service. */
export const lanesServiceOf = (service: string): string => service + SERVICE_SUFFIX;

export const isLanesService = (name: string): boolean => name.endsWith(SERVICE_SUFFIX);

/** Reverses `lanesServiceOf`, and returns any other name unchanged. */
export const ordinaryServiceOf = (name: string): string =>
  isLanesService(name) ? name.slice(0, -SERVICE_SUFFIX.length) : name;

/** Returns the names under which an instance of a lane is stored. Two lanes may have processes of the same name. */
export function placeInLane<Spec extends { readonly service: string; readonly id: string }>(
  spec: Spec,
  lane: string,
): Spec {
  return { ...spec, service: lanesServiceOf(spec.service), id: `${lane}:${spec.id}` };
}

export const claimIdOf = (instanceId: string): string => instanceId + CLAIM_SUFFIX;

/** Returns the static instance that stands for the claim of an instance. A claim may precede its process, and then has no address. */
export function claimOf({
  address = 'unknown',
  id,
  service,
}: ClaimedInstance): Required<ClaimedInstance> & { status: 'DOWN' } {
  return { address, id: claimIdOf(id), service, status: 'DOWN' };
}

/** An instance with the names that `placeInLane` has given it. */
export interface ClaimedInstance {
  readonly service: string;
  readonly id: string;
  readonly address?: string;
}

/** What the id of an entry in a hidden service says. */
export interface LaneEntry {
  readonly lane: string;
  /** The id that the instance would have outside a lane. */
  readonly process: string;
  readonly isClaim: boolean;
}

export function parseLaneId(id: string): LaneEntry {
  const isClaim = id.endsWith(CLAIM_SUFFIX);
  const colon = id.indexOf(':');
  const process = id.slice(colon + 1, isClaim ? -CLAIM_SUFFIX.length : undefined);
  return { lane: id.slice(0, Math.max(0, colon)), process, isClaim };
}

export const isClaim = ({ id, service }: { readonly service: string; readonly id: string }): boolean =>
  isLanesService(service) && id.endsWith(CLAIM_SUFFIX);
