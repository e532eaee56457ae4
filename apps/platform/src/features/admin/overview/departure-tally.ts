import type { TimelineEvent } from '@corral/api';
import type { ServiceDepartures } from '../responses.js';

/** So long a lost instance without a successor is a problem. */
const LOSS_MS = 900_000;
/** A supervisor restarts a process at once, while its loss is declared only when its lease has run out, about this much later. */
const DECLARED_AFTER_MS = 16_000;
const ARRIVALS_MAX = 100;
const SERVICES_MAX = 20_000;

interface Tally {
  /** By instance, the oldest first. */
  readonly losses: Map<string | undefined, TimelineEvent>;
  /** The recent registrations that have not taken the place of an instance yet. */
  arrivals: TimelineEvent[];
  lastKind: TimelineEvent['kind'];
}

export const TALLIED_KINDS = ['registered', 'left', 'lost', 'replaced', 'revoked', 'gone'].map(
  (what) => `instance.${what}`,
);

/** Tells services that were stopped from those that lost instances. Pure. */
export class DepartureTally {
  /** The one that changed last is last. */
  readonly #services = new Map<string, Tally>();

  take(event: TimelineEvent): void {
    const { kind, process, subject } = event;
    if (subject.kind !== 'service') return;
    const tally: Tally = this.#services.get(subject.name) ?? { losses: new Map(), arrivals: [], lastKind: kind };
    const { losses } = tally;
    forgetBefore(tally, event.atMs - LOSS_MS);
    const recent = tally.arrivals.filter(({ atMs }) => event.atMs - atMs < DECLARED_AFTER_MS).slice(-ARRIVALS_MAX);
    if (kind === 'instance.lost' || kind === 'instance.left') {
      // Instances that have started together with this one are its siblings, and no successors.
      const isYoung = recent.some((each) => each.process === process);
      const successor = recent.find((each) => !isYoung && (kind === 'instance.left' || each.host === event.host));
      if (kind === 'instance.lost' && successor === undefined) losses.set(process, event);
      tally.arrivals = recent.filter((each) => each !== successor && each.process !== process);
    } else if (kind === 'instance.registered' && tally.lastKind !== 'instance.replaced') {
      // A successor may have another id.
      if (!losses.delete(process) && !losses.delete(losses.keys().next().value)) tally.arrivals = [...recent, event];
    }
    tally.lastKind = kind;
    this.#services.delete(subject.name);
    this.#services.set(subject.name, tally);
    if (this.#services.size > SERVICES_MAX) this.#services.delete(this.#services.keys().next().value!);
  }

  at(nowMs: number): ServiceDepartures[] {
    return [...this.#services].flatMap(([service, tally]) => {
      forgetBefore(tally, nowMs - LOSS_MS);
      const lost = tally.losses.size;
      const isStopped = lost === 0 && tally.lastKind === 'instance.left';
      if (lost === 0 && !isStopped) return [];
      const hosts = new Set([...tally.losses.values()].flatMap(({ host }) => host ?? []));
      return [{ service, lost, hosts: [...hosts].sort(), isStopped }];
    });
  }
}

function forgetBefore({ losses }: Tally, sinceMs: number): void {
  for (const [id, { atMs }] of losses) {
    if (atMs >= sinceMs) return;
    losses.delete(id);
  }
}
