import type { CallOptions, Client, Timers } from '@corral/client';
import { isCurrent, noneIfMissing } from '@corral/client/internal';
import { isLanesService } from '@corral/primitives';
import { AsyncQueue, linkSignals } from '@corral/timing';
import { RejoinGrace } from '../self-preservation/rejoin-grace.js';
import type { ServicesUpdate } from './service-update.js';

/** Whether a list has the ordinary services, or the hidden ones that hold lanes. */
export type ServiceKind = 'ordinary' | 'lanes';

/** A platform of 0.7.0 stores a lane's instance among the ordinary services, where that name must not lead to the hidden service. */
const namesOfKind = (names: readonly string[], kind: ServiceKind): string[] =>
  names.filter((name) => isLanesService(name) === (kind === 'lanes'));

/** Where the names are, and how they are followed. */
export interface NamesParts {
  readonly client: Client;
  readonly root: string;
  readonly kind: ServiceKind;
  readonly timers: Timers;
  /** With a region, names outlast a long outage as its instances do: a service's znode is deleted after its last instance. */
  readonly region: string | undefined;
}

/** The names of all services, sorted. */
export async function readServices(
  client: Client,
  root: string,
  call?: CallOptions,
  kind: ServiceKind = 'ordinary',
): Promise<string[]> {
  return namesOfKind(await client.children(root, call).catch(noneIfMissing), kind);
}

/** The names of the znodes below the root, whenever they change or become stale or current again. `closed`: the registry is. */
export function watchServices(
  { client, kind, region, root, timers }: NamesParts,
  call: Pick<CallOptions, 'signal'>,
  closed: AbortSignal,
): AsyncQueue<ServicesUpdate> {
  const left = new AbortController();
  const hasNames = new AbortController();
  const wanted = linkSignals(closed, call.signal);
  const { signal, release } = linkSignals(left.signal, wanted.signal);
  const grace = new RejoinGrace<true>();
  let listed: readonly string[] | undefined;
  let told: ServicesUpdate | undefined;
  let timer: unknown;
  const tell = (): void => {
    if (listed === undefined || queue.isEnded) return;
    const nowMs = timers.nowMs();
    const stale = !isCurrent(client.state) || !hasNames.signal.aborted;
    if (!stale) grace.rejoined(nowMs);
    grace.expire(nowMs);
    const services = grace.kept.size === 0 ? listed : [...new Set([...listed, ...grace.kept.keys()])].sort();
    if (stale && region !== undefined) {
      const known = services.map((name) => [name, true] as const);
      const confirmed = new Set(listed);
      grace.cutOff(known, told === undefined ? -Infinity : nowMs, (name) => confirmed.has(name));
    }
    timers.clearTimeout(timer);
    if (grace.expiresAtMs !== undefined) timer = timers.setTimeout(tell, Math.ceil(grace.expiresAtMs - nowMs));
    // The root came into being, say: only names are news.
    if (told?.stale === stale && told.services.join('/') === services.join('/')) return;
    told = { services, stale };
    queue.push(told);
  };
  const stopListening = client.onState((state) => {
    if (state !== 'closed') tell();
  });
  const queue = new AsyncQueue<ServicesUpdate>({
    onEnd: () => {
      stopListening();
      timers.clearTimeout(timer);
      hasNames.abort();
      left.abort();
      release();
      wanted.release();
    },
  });
  const follow = async (): Promise<void> => {
    for await (const list of client.watchChildren(root, { signal })) {
      hasNames.abort();
      listed = namesOfKind(list?.children ?? [], kind);
      tell();
    }
  };
  const startStale = async (): Promise<void> => {
    const names = await client.readStale((reader) => readServices(reader, root, undefined, kind), {
      signal: hasNames.signal,
    });
    listed ??= names;
    tell();
  };
  // The watch reports the same error when the ensemble is back.
  startStale().catch(() => undefined);
  follow().then(
    () => {
      queue.end();
    },
    (error: unknown) => {
      queue.end(signal.aborted || !(error instanceof Error) ? undefined : error);
    },
  );
  return queue;
}
