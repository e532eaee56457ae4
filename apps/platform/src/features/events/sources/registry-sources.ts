import type { EventDraft } from '@corral/api/internal';
import type { Registry } from '@corral/registry';
import { availabilityIn, decodeInstance, decodeVanishedRecord, type Layout } from '@corral/registry/internal';
import type { Departures } from './departures.js';
import {
  type Health,
  type HealthFact,
  healthFactOf,
  healthOf,
  type InstanceFact,
  instanceFactOf,
  isHealthy,
} from './instance-facts.js';
import { type FactChange, type Facts, intact, type Source } from './source.js';

/** An event about one instance. Its text follows the words "Instance ID". */
type Step = Pick<EventDraft, 'author' | 'kind' | 'reason' | 'text'> & { readonly of: Partial<InstanceFact> };
type Availability = ReturnType<typeof availabilityIn>;

const UNREAD: InstanceFact = { registration: 0, status: 'UP' };

const ENDINGS = {
  left: 'left',
  lost: 'was lost',
  revoked: 'was removed: its token was revoked',
  replaced: 'was replaced by a new registration',
  gone: 'is gone; how and when it ended was not observed',
} as const;

const STATUSES = {
  UP: { kind: 'instance.up', text: 'is UP again' },
  DRAINING: { kind: 'instance.draining', text: 'is draining' },
  DOWN: { kind: 'instance.down', text: 'is DOWN' },
} as const;

const CHECKS = {
  failing: 'fails its check',
  warning: 'has a warning',
  passing: 'passes its checks again',
  unknown: 'no longer has a check result',
} as const;

/** Registrations, departures, drains, check results and self-preservation. */
export class RegistrySources {
  readonly instances: Source<InstanceFact>;
  readonly all: readonly Source[];
  readonly #layout: Layout;
  readonly #departures: Departures;
  /** The number of healthy instances of each service. Each term of a recorder has its own facts, so it counts again. */
  readonly #healthyCounts = new WeakMap<Facts, Map<string, number>>();

  constructor(registry: Registry, departures: Departures) {
    const layout = (this.#layout = registry.layout);
    this.#departures = departures;
    this.instances = {
      pattern: layout.instance('*', '*'),
      isShared: ([service]) => registry.isWatching(service!),
      unread: UNREAD,
      factOf: (znode, [service, id]) => instanceFactOf(decodeInstance(service!, id!, znode.data), znode),
      describe: (change, facts) => this.#instanceChanged(change, facts),
      describeFlapping,
    };
    const health: Source<HealthFact> = {
      pattern: layout.record('*', 'health', '*'),
      factOf: healthFactOf,
      describe: (change, facts) => this.#healthChanged(change, facts),
      describeFlapping,
    };
    const availability: Source = { pattern: layout.availability('*', '*'), factOf: ({ data }) => availabilityIn(data) };
    this.all = [this.instances, health, availability, preservationSource(layout)];
  }

  #instanceChanged(change: FactChange<InstanceFact>, facts: Facts): EventDraft[] {
    const { after, before, names } = change;
    const [service, id] = names as [string, string];
    const record = facts.get<HealthFact>(this.#layout.record(service, 'health', id));
    // A read may still arrive for a znode that was recorded as `UNREAD`. That is the same registration, not a replacement.
    const isSame =
      after !== undefined && [after.registration, UNREAD.registration].includes(before?.registration ?? NaN);
    const same = isSame ? before : undefined;
    const steps: Step[] = [];
    if (before !== undefined && same === undefined) {
      const ending = this.#endingOf(change);
      steps.push({ kind: `instance.${ending}`, text: ENDINGS[ending], of: before });
    }
    if (after !== undefined) {
      if (same === undefined) steps.push({ kind: 'instance.registered', text: registeredText(after), of: after });
      if (after.status !== (same?.status ?? 'UP')) {
        const set = facts.get<Availability>(this.#layout.availability(service, id));
        const isOperators = set?.status === after.status && set.process === (after.incarnation ?? set.process);
        steps.push({ ...STATUSES[after.status], author: isOperators ? set.by : undefined, of: after });
      }
      steps.push(...stepsOfCheckChange(after, same && healthOf(same, record), healthOf(after, record)));
    }
    return this.#counted(names, steps, Number(isHealthy(after, record)) - Number(isHealthy(before, record)), facts);
  }

  #endingOf({ after, isWitnessed, path, zxid }: FactChange<InstanceFact>): keyof typeof ENDINGS {
    if (!isWitnessed) return 'gone';
    return after === undefined ? (this.#departures.causeOf(path, zxid) ?? 'lost') : 'replaced';
  }

  #healthChanged({ after, before, names }: FactChange<HealthFact>, facts: Facts): EventDraft[] {
    const instance = facts.get<InstanceFact>(this.#layout.instance(names[0]!, names[1]!));
    if (instance === undefined) return [];
    const steps = stepsOfCheckChange(instance, healthOf(instance, before), healthOf(instance, after));
    return this.#counted(names, steps, Number(isHealthy(instance, after)) - Number(isHealthy(instance, before)), facts);
  }

  #counted(names: readonly string[], steps: readonly Step[], gain: number, facts: Facts): EventDraft[] {
    const counts = this.#healthyCounts.get(facts) ?? this.#countHealthy(facts);
    const healthyBefore = counts.get(names[0]!) ?? 0;
    const healthy = healthyBefore + gain;
    if (healthy === 0) counts.delete(names[0]!);
    else counts.set(names[0]!, healthy);
    return steps.map((step, index) => eventOf(names, step, index === 0 ? healthyBefore : healthy, healthy));
  }

  #countHealthy(facts: Facts): Map<string, number> {
    const counts = new Map<string, number>();
    const prefix = `${this.#layout.root}/`;
    for (const path of facts.paths()) {
      if (!path.startsWith(prefix)) continue;
      const [service, id] = path.slice(prefix.length).split('/') as [string, string];
      if (isHealthy(facts.get(path), facts.get(this.#layout.record(service, 'health', id))))
        counts.set(service, (counts.get(service) ?? 0) + 1);
    }
    this.#healthyCounts.set(facts, counts);
    return counts;
  }
}

function preservationSource(layout: Layout): Source<Partial<InstanceFact>> {
  return {
    pattern: layout.record('*', 'vanished', '*'),
    factOf({ data }, [service, id]) {
      const { instance, verdict } = intact(decodeVanishedRecord(service!, id!, data));
      const { address, host, incarnation } = instance;
      return verdict === 'dead' ? undefined : { address, host, incarnation };
    },
    describe({ after, before, names }) {
      if (after === undefined)
        return [
          eventOf(names, { kind: 'preservation.ended', text: 'is no longer kept by self-preservation', of: before! }),
        ];
      const text = 'vanished with many others, and self-preservation keeps it listed';
      return before === undefined ? [eventOf(names, { kind: 'preservation.started', text, of: after })] : [];
    },
  };
}

function describeFlapping(names: readonly string[]): EventDraft {
  const text = 'keeps changing; until it is stable, only some of its changes are recorded';
  return eventOf(names, { kind: 'check.flapping', text, of: {} });
}

/** Returns the event for a change of health. The first passing result is expected, so it causes no event. */
function stepsOfCheckChange(of: InstanceFact, before: Health | undefined, { health, reason }: Health): Step[] {
  const isNews = [before?.health, health].some((each) => each === 'failing' || each === 'warning');
  if (!isNews || before?.health === health) return [];
  return [{ kind: `check.${health}`, text: CHECKS[health] + (reason ? `: ${reason}` : ''), reason, of }];
}

function registeredText({ address, port, version }: InstanceFact): string {
  const place = address === undefined ? '' : ` at ${address}${port === undefined ? '' : `:${port}`}`;
  return `registered${place}${version === undefined ? '' : ` with version ${version}`}`;
}

function eventOf([service, id]: readonly string[], step: Step, healthyBefore?: number, healthy?: number): EventDraft {
  const { address, host, incarnation } = step.of;
  return {
    kind: step.kind,
    subject: { kind: 'service', name: service! },
    text: `Instance ${id} ${step.text}`,
    author: step.author,
    process: id,
    incarnation,
    host: host ?? address,
    address,
    reason: step.reason,
    healthyBefore,
    healthy,
  };
}
