/**
 * The stops that `may-stop` has approved. Every approval and every admission of an evacuation writes this znode with the version that it has
 * read, so that of two decisions which have not seen each other, one fails and is made again.
 */
import { type CallOptions, type Client, type MultiOperation, ops } from '@corral/client';
import type { EnsembleClock } from '../ensemble-clock.js';

/** This znode maps each instance id to the end of its approval, in milliseconds since 1970 by the ensemble's clock. */
const PATH = '/corral/stops';

/** An approval is also stored for each service that it has judged. No id contains a slash, because an id is the name of a znode. */
const idInService = (service: string, id: string): string => `${service}/${id}`;
/** While this key has the same end as the id, the approval holds in no other service. */
const limitOf = (id: string): string => `/${id}`;

export interface ApprovedStops {
  /** When the approval of each id ends. Those that have ended are left out. */
  readonly untilMs: ReadonlyMap<string, number>;
  readonly version: number;
}

interface Approval {
  readonly id: string;
  readonly untilMs: number;
  readonly services: readonly string[];
  /** Whether the id belongs to other processes in the other services. */
  readonly isLimited: boolean;
}

/** Returns the stops with one more approval. */
export function withApproval(stops: ApprovedStops, { id, isLimited, services, untilMs }: Approval): ApprovedStops {
  const ends = new Map(stops.untilMs).set(id, untilMs);
  for (const service of services) ends.set(idInService(service, id), untilMs);
  // A running approval without a limit may be another team's, and must go on.
  if (isLimited && !holdsEverywhere(stops, id)) ends.set(limitOf(id), untilMs);
  return { ...stops, untilMs: ends };
}

/** Whether the stop of an instance is approved. Candidates and workers have no `service`. */
export function isApproved(stops: ApprovedStops, id: string, service: string | undefined): boolean {
  if (service === undefined) return stops.untilMs.has(id);
  return stops.untilMs.has(idInService(service, id)) || holdsEverywhere(stops, id);
}

function holdsEverywhere({ untilMs }: ApprovedStops, id: string): boolean {
  return untilMs.has(id) && untilMs.get(id) !== untilMs.get(limitOf(id));
}

/** Reads the approved stops. Call it after a `sync`, and before reading the facts that a decision rests on. */
export async function readApprovedStops(
  client: Client,
  clock: EnsembleClock,
  call: CallOptions,
): Promise<ApprovedStops> {
  const znode = await client.getOrUndefined(PATH, call);
  const all = decode(znode?.data);
  if (all.length > 0) await clock.compare(call);
  const running = all.filter(([, untilMs]) => untilMs > clock.nowMs());
  return { untilMs: new Map(running), version: znode?.stat.version ?? 0 };
}

/** Creates the znode, without which `writeOfApprovedStops` fails. Idempotent. */
export async function prepareApprovedStops(client: Client, call: CallOptions): Promise<void> {
  await client.ensurePath(PATH, { mode: 'persistent', parents: 'persistent', ...call });
}

/** The write that fails if another decision was made since these stops were read. */
export function writeOfApprovedStops({ untilMs, version }: ApprovedStops): MultiOperation {
  return ops.set(PATH, JSON.stringify(Object.fromEntries(untilMs)), version);
}

/** Data that cannot be parsed counts as no approvals. */
function decode(data: Buffer | undefined): [string, number][] {
  try {
    const entries = Object.entries((JSON.parse(String(data)) ?? {}) as Record<string, unknown>);
    return entries.filter((entry): entry is [string, number] => typeof entry[1] === 'number');
  } catch {
    return [];
  }
}
