/**
 * Not every instance of a service is meant for every caller. A loopback address leads to the instance only from its own machine, and
 * elsewhere to whatever listens there. And if the caller's namespace has its own application for the service, a replica with the configuration
 * of another namespace belongs to another environment. Without such an application it belongs to another team, and serves everyone.
 */
import type { Timers } from '@corral/client';
import { isLoopback, Listeners } from '@corral/primitives';
import { ownHostAddresses, ownHostName } from './process-identity.js';

/** The metadata that holds `NAMESPACE/APPLICATION` of an instance's configuration. Every release stores and passes on metadata. */
const CONFIG_KEY = 'corral-config';
/** An application may be created or removed, as when a service moves to another namespace. */
const ASK_AGAIN_MS = 5000;
const ANSWER_MS_MAX = 1000;

/** These are fields of the registry's instances. `corral run` needs this file without loading that package. */
interface Located {
  readonly service: string;
  readonly address: string;
  readonly host?: string | undefined;
  readonly hostAddresses?: readonly string[] | undefined;
  readonly metadata: Readonly<Record<string, string>>;
}

/** The configuration of a caller. */
export interface OwnConfig {
  readonly namespace: string;
  readonly application: string;
  /** Reads the status of an application. */
  readonly statusOf: (
    scope: { readonly namespace: string; readonly application: string },
    call: { readonly timeoutMs: number },
  ) => Promise<{ readonly release: number; readonly removal?: unknown }>;
}

interface Machine {
  readonly name: () => string;
  readonly addresses: () => readonly string[];
}

/** What a caller knows about the application that a service has in the caller's namespace. */
interface KnownApplication {
  /** This is the service's name until an instance of the namespace says otherwise. Another namespace's name for it, such as `api`, proves nothing. */
  application: string;
  /** This is `undefined` until the first answer, and other namespaces get no calls meanwhile. */
  isOwn?: boolean;
  askedAtMs: number;
  asking?: Promise<void> | undefined;
}

const scopeOf = ({ metadata }: Located): string[] => metadata[CONFIG_KEY]?.split('/') ?? [];

/** Adds the scope of its configuration to an instance's metadata. */
export function withConfigScope<T extends Partial<Pick<Located, 'metadata'>>>(
  spec: T,
  config: Pick<OwnConfig, 'application' | 'namespace'> | undefined,
): T {
  if (config === undefined) return spec;
  return { ...spec, metadata: { ...spec.metadata, [CONFIG_KEY]: `${config.namespace}/${config.application}` } };
}

/** Selects the instances that one process may call. */
export class Reach {
  /** Whether the process reaches Corral by loopback. A laptop's addresses change while it runs, so its name then identifies it. */
  isCorralLocal = true;
  readonly changes = new Listeners();
  readonly #timers: Pick<Timers, 'nowMs'>;
  readonly #machine: Machine;
  readonly #applications = new Map<string, KnownApplication>();
  #config: OwnConfig | undefined;
  #revision = 0;

  constructor(timers: Pick<Timers, 'nowMs'>, machine: Machine = { name: ownHostName, addresses: ownHostAddresses }) {
    this.#timers = timers;
    this.#machine = machine;
  }

  get config(): OwnConfig | undefined {
    return this.#config;
  }

  /** Sets the configuration of the process. The first one counts. */
  useConfig(config: OwnConfig): void {
    this.#config ??= config;
    this.#changed();
  }

  /** This number changes whenever `select` may have another result for the same instances. */
  get revision(): number {
    return this.#revision;
  }

  /** Returns the same array if every instance may be called. */
  select<T extends Located>(instances: readonly T[]): readonly T[] {
    let addresses: readonly string[] | undefined;
    const isElsewhere = ({ address, host, hostAddresses: [first] = [] }: Located): boolean =>
      // Only the first address counts, because later ones may be those of bridges, which many machines have in common.
      first !== undefined &&
      isLoopback(address) &&
      !(this.isCorralLocal && host === this.#machine.name()) &&
      !(addresses ??= this.#machine.addresses()).includes(first);
    const selected = this.selectByNamespace(instances).filter((each) => !isElsewhere(each));
    return selected.length === instances.length ? instances : selected;
  }

  /** Applies only the rule of namespaces. A platform selects for a sidecar in this way, because it does not know the sidecar's machine. */
  selectByNamespace<T extends Located>(instances: readonly T[]): T[] {
    const namespace = this.#config?.namespace;
    const hasOwn = namespace !== undefined && instances.some((each) => scopeOf(each)[0] === namespace);
    const isForeign = (instance: Located): boolean => {
      const [other, application] = scopeOf(instance);
      if (namespace === undefined || application === undefined) return false;
      // What was seen is remembered for a caller that may not read the configuration of its whole namespace.
      if (other === namespace) Object.assign(this.#knownOf(instance.service), { application, isOwn: true });
      return other !== namespace && (hasOwn || this.#isOwn(instance.service));
    };
    return instances.filter((each) => !isForeign(each));
  }

  /** The questions that `select` has raised, and that have had no first answer. */
  get openQuestions(): Promise<void>[] {
    return [...this.#applications.values()].flatMap(({ asking, isOwn }) => (isOwn === undefined && asking) || []);
  }

  /** Resolves when those questions are answered. */
  async settled(): Promise<void> {
    await Promise.all(this.openQuestions);
  }

  #knownOf(service: string): KnownApplication {
    const known = this.#applications.get(service) ?? { application: service, askedAtMs: -Infinity };
    this.#applications.set(service, known);
    return known;
  }

  #isOwn(service: string): boolean {
    const known = this.#knownOf(service);
    const nowMs = this.#timers.nowMs();
    // A service of another team is asked about once. It becomes the namespace's own when an instance of that namespace appears.
    if (known.asking === undefined && known.isOwn !== false && nowMs - known.askedAtMs >= ASK_AGAIN_MS) {
      known.askedAtMs = nowMs;
      const { namespace, statusOf } = this.#config!;
      known.asking = statusOf({ namespace, application: known.application }, { timeoutMs: ANSWER_MS_MAX })
        .then(({ release, removal }) => release > 0 && removal === undefined)
        .catch(() => known.isOwn ?? false)
        .then((isOwn) => {
          const isNews = isOwn !== known.isOwn;
          Object.assign(known, { isOwn, asking: undefined });
          if (isNews) this.#changed();
        });
    }
    return known.isOwn !== false;
  }

  #changed(): void {
    this.#revision += 1;
    this.changes.emit();
  }
}
