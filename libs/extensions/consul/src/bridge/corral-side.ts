import type { Registration, RegistryApi } from '@corral/api';
import { applyUpdate } from '@corral/api/internal';
import type { ServiceInstance } from '@corral/registry';
import { isServiceName } from '@corral/registry/internal';
import type { HostClock } from '@corral/timing';
import {
  consulExtrasOf,
  consulMetaOf,
  consulStatusOf,
  consulTagsOf,
  consulWeightOf,
  extrasMetadata,
  fromConsulLabels,
} from '../consul-fields.js';
import { BRIDGE_MARK, type BridgeSettings, type Original, type Side, type Write } from './mirror.js';

const CALL = { timeoutMs: 10_000 };
/** Only a check can carry a warning, so a copy has this one for as long as its original warns. */
const WARNING_CHECK = 'consul';

interface Copy {
  readonly registration: Registration;
  /** The original that the copy was last written from, as JSON. */
  text: string;
  warnedAtMs: number;
}

/** The instances of one service, as its watch has reported them. */
class FollowedService {
  readonly instances = new Map<string, ServiceInstance>();
  readonly ended = new AbortController();
  /** Settles with the first update, or with the failure before it. */
  readonly ready: Promise<void>;
  isStale = false;

  constructor(registry: RegistryApi, service: string) {
    this.ready = new Promise((resolve, reject) => {
      this.#follow(registry, service, resolve)
        .then(resolve, reject)
        .finally(() => this.ended.abort());
    });
  }

  async #follow(registry: RegistryApi, service: string, onUpdate: () => void): Promise<void> {
    for await (const update of registry.watch({ service }, { signal: this.ended.signal })) {
      applyUpdate(this.instances, update);
      this.isStale = update.stale;
      onUpdate();
    }
  }
}

function originalOf(instance: ServiceInstance): Original {
  const { address, id, port = instance.sslPort, service } = instance;
  const labels = { tags: consulTagsOf(instance), meta: consulMetaOf(instance), extras: consulExtrasOf(instance) };
  return { service, id, address, port, ...labels, weight: consulWeightOf(instance), status: consulStatusOf(instance) };
}

/** Reads Corral's registry, and keeps copies in it. The copies end with the bridge's leases or session. */
export class CorralSide implements Side {
  readonly name = 'Corral';
  readonly #followed = new Map<string, FollowedService>();
  readonly #copies = new Map<string, Copy>();

  /** `signal` ends the watches. */
  constructor(
    private readonly registry: RegistryApi,
    private readonly bridge: BridgeSettings,
    private readonly clock: HostClock,
    private readonly signal: AbortSignal,
  ) {
    signal.addEventListener('abort', () => this.#followed.forEach(({ ended }) => ended.abort()));
  }

  async originals(): Promise<Original[]> {
    const { services } = await this.registry.services({}, CALL);
    if (this.signal.aborted) return [];
    const names = new Set(services.filter((name) => isServiceName(name) && this.bridge.isSelected(name)));
    for (const [name, { ended, instances }] of this.#followed) {
      // Self-preservation may keep instances of a service that is no longer listed.
      if (!names.has(name) && instances.size === 0) ended.abort();
      if (ended.signal.aborted) this.#followed.delete(name);
    }
    for (const name of names)
      if (!this.#followed.has(name)) this.#followed.set(name, new FollowedService(this.registry, name));
    const followed = [...this.#followed.values()];
    await Promise.all(followed.map(({ ready }) => ready));
    if (followed.some(({ isStale }) => isStale)) throw new Error('the ensemble is unreachable');
    return followed
      .flatMap(({ instances }) => [...instances.values()])
      .filter(({ metadata }) => metadata[BRIDGE_MARK] === undefined)
      .map(originalOf);
  }

  async plan(originals: readonly Original[]): Promise<Write[]> {
    const wanted = new Map(originals.map((each) => [`${each.service}/${each.id}`, each]));
    const outdated = [...this.#copies].filter(([key]) => !wanted.has(key));
    // Each service that gets new copies is read only once.
    const lists = new Map<string, Promise<readonly ServiceInstance[]>>();
    const listOf = (service: string): Promise<readonly ServiceInstance[]> =>
      lists.get(service) ?? lists.set(service, this.registry.instances({ service }, CALL)).get(service)!;
    return [
      ...[...wanted].map(([key, original]) => ({
        what: `copy ${JSON.stringify(key)} to Corral`,
        run: async () => {
          const copy = await this.#copy(key, original, listOf);
          if (original.status === 'warning') await this.#warn(copy);
        },
      })),
      ...outdated.map(([key, { registration }]) => ({
        what: `remove ${JSON.stringify(key)} from Corral`,
        // The copy is forgotten even if the request fails, because its renewals have stopped.
        run: () => registration.leave(CALL).finally(() => this.#copies.delete(key)),
      })),
    ];
  }

  async #copy(
    key: string,
    original: Original,
    listOf: (service: string) => Promise<readonly ServiceInstance[]>,
  ): Promise<Copy> {
    const [copy, text] = [this.#copies.get(key), JSON.stringify(original)];
    if (copy?.text === text) return copy;
    const { name, ttlMs } = this.bridge;
    const { address, extras, meta, port, service, tags, weight } = original;
    const status = original.status === 'critical' ? ('DOWN' as const) : ('UP' as const);
    const labels = { tags: [], ...fromConsulLabels(tags, { ...meta, ...extrasMetadata(extras), [BRIDGE_MARK]: name }) };
    const checks = original.status === 'warning' ? [{ name: WARNING_CHECK, kind: 'ttl' as const, ttlMs }] : [];
    const fields = { address, port, weight, status, checks, ...labels };
    if (copy !== undefined) {
      // After a failed update, the copy may be old or new. Clearing the text makes the next round write it in any case.
      copy.text = '';
      await copy.registration.update(fields, CALL);
      return Object.assign(copy, { text, warnedAtMs: -Infinity });
    }
    const id = `${original.id}@${name}`;
    if ((await listOf(service)).some((each) => each.id === id && each.metadata[BRIDGE_MARK] !== name))
      throw new Error('another instance has this id');
    const registration = await this.registry.register({ service, id, ttlMs, ...fields }, CALL);
    const created = { registration, text, warnedAtMs: -Infinity };
    this.#copies.set(key, created);
    return created;
  }

  async #warn(copy: Copy): Promise<void> {
    const atMs = this.clock.nowMs();
    if (atMs - copy.warnedAtMs < this.bridge.ttlMs / 3) return;
    await copy.registration.report(WARNING_CHECK, { health: 'warning', reason: 'a check warns in Consul' }, CALL);
    copy.warnedAtMs = atMs;
  }
}
