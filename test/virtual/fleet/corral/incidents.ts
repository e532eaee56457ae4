import { type Api, directApi, type EventKind } from '@corral/api';
import { appendEvent } from '@corral/api/internal';
import type { Client } from '@corral/client';
import type { TestHost } from '@corral/client/testing';
import { FailoverGroup } from '@corral/failover';
import { silentLogger } from '@corral/primitives';
import { type Registration, Registry } from '@corral/registry';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import type { Dice } from '../world/dice.js';
import type { World } from '../world/world.js';

/** The session timeout of the platforms and the processes. It is short, because each loss of a process waits for it. */
export const SESSION_TIMEOUT_MS = 6000;
const SCOPE = { namespace: 'shop', application: 'cart' };
const POLL_MS = 500;

interface Instance {
  readonly service: string;
  readonly id: string;
  readonly host: TestHost;
  readonly registration: Registration;
  isFailing?: boolean;
  isDrained?: boolean;
}

/** Faults and changes of services. Each waits for its effect, so the order of `expected` is the order of commits. */
export class Incidents {
  /** The events that the timeline must have, in the form of `lineOf`. */
  readonly expected: string[] = [];
  readonly #client: Client;
  readonly #api: Api;
  readonly #instances: Instance[] = [];
  #active: TestHost | undefined;
  #release = 0;
  #nameCount = 0;

  constructor(
    private readonly world: World,
    private readonly dice: Dice,
  ) {
    this.#client = world.cluster.client({}, world.newHost(dice));
    this.#api = directApi(this.#client, { author: 'ada', logger: silentLogger });
  }

  async any(): Promise<void> {
    const { dice } = this;
    const one = dice.pick(this.#instances) as Instance | undefined;
    if (one === undefined) return this.register();
    await dice.pick([
      () => this.register(),
      () => this.#leave(one, 'instance.left'),
      () => this.#kill(one),
      () => this.#replace(one),
      () => this.#flipCheck(one),
      () => this.#flipCheck(one),
      () => this.#drain(one),
      () => this.#publish(),
      () => this.#reject(),
      () => this.#failOver(),
      () => this.#assignShards(),
      () => this.#evacuate(),
    ])();
  }

  /** One lasting change while no platform runs. */
  async unobserved(): Promise<void> {
    const [one] = this.#instances;
    if (one === undefined) return this.register();
    await this.dice.pick([
      () => this.#leave(one, 'instance.gone'),
      () => this.#flipCheck(one),
      () => this.#publish().then(() => this.#publish()),
      () => this.#evacuate(),
    ])();
  }

  async register(service = this.dice.pick(['cart', 'billing']), id = this.#newName()): Promise<void> {
    const { client, host } = this.#newProcess();
    const checks = [{ name: 'self', kind: 'ttl', ttlMs: 600_000 }] as const;
    const registry = new Registry(client, { logger: silentLogger });
    const registration = await registry.register({ service, id, address: '127.0.2.1', port: 80, checks });
    this.#instances.push({ service, id, host, registration });
    this.expect('instance.registered', id);
  }

  expect(kind: EventKind, what: number | string = ''): void {
    this.expected.push(`${kind} ${what}`);
    this.world.log(`expected: ${kind} ${what}`);
  }

  async #leave(instance: Instance, kind: EventKind): Promise<void> {
    await instance.registration.leave();
    this.#end(instance, kind);
  }

  async #kill(instance: Instance): Promise<void> {
    this.#end(instance, 'instance.lost');
    await this.#until(async () => !(await this.#client.exists(`/services/${instance.service}/${instance.id}`)));
  }

  async #replace(instance: Instance): Promise<void> {
    this.#end(instance, 'instance.replaced');
    await this.register(instance.service, instance.id);
  }

  #end(instance: Instance, kind: EventKind): void {
    this.world.cluster.crash(instance.host);
    this.#instances.splice(this.#instances.indexOf(instance), 1);
    this.expect(kind, instance.id);
  }

  async #flipCheck(instance: Instance): Promise<void> {
    instance.isFailing = !instance.isFailing;
    const health = instance.isFailing ? 'failing' : 'passing';
    await instance.registration.report('self', { health, reason: 'disk full' });
    this.expect(`check.${health}`, instance.id);
  }

  async #drain(instance: Instance): Promise<void> {
    const { id, service } = instance;
    instance.isDrained = !instance.isDrained;
    await this.#api.registry.changeAvailability({ service, id, status: instance.isDrained ? 'DRAINING' : 'UP' });
    this.expect(instance.isDrained ? 'instance.draining' : 'instance.up', id);
  }

  async #publish(force = false): Promise<void> {
    const content = `n: ${++this.#release}`;
    await this.#api.config.publish({ ...SCOPE, force, changes: [{ name: 'main', format: 'yaml', content }] });
    this.expect('release.published', this.#release);
  }

  /** A subscriber rejects a release, and an operator rolls it back. */
  async #reject(): Promise<void> {
    if (this.#release === 0) await this.#publish();
    const [instanceId, good] = [this.#newName(), this.#release];
    let isBad = false;
    const validate = (): void => {
      if (isBad) throw new Error('bad');
    };
    const subscription = await this.#api.config.subscribe(SCOPE, { instanceId, validate });
    await subscription.started();
    isBad = true;
    // The plan asks the subscriber, and would refuse the release.
    await this.#publish(true);
    this.expect('release.rejected', instanceId);
    await this.#until(async () => (await this.#api.config.subscribers(SCOPE)).subscribers.some(({ failed }) => failed));
    isBad = false;
    await this.#api.config.rollback({ ...SCOPE, release: good });
    this.expect('release.rolled_back', ++this.#release);
    await subscription.close();
  }

  async #failOver(): Promise<void> {
    const { client, host } = this.#newProcess();
    const id = this.#newName();
    if (this.#active !== undefined) this.world.cluster.crash(this.#active);
    this.#active = host;
    await new Promise<void>((onActive) => {
      const group = new FailoverGroup(client, 'db', { id, logger: silentLogger });
      const act = ({ signal }: { signal: AbortSignal }): Promise<unknown> => {
        onActive();
        return new Promise((resolve) => signal.addEventListener('abort', resolve));
      };
      this.world.spawn(group.run(act));
    });
    this.expect('failover.activated', id);
  }

  async #assignShards(): Promise<void> {
    const id = this.#newName();
    await new ShardGroup(this.#client, id).create({ shards: 1 });
    await new Promise<void>((onShard) => {
      this.world.spawn(new ShardWorker(this.#client, id, { id, logger: silentLogger }).serve(() => onShard()));
    });
    this.expect('shards.moved', id);
  }

  /** Two authors store the same event. */
  async #evacuate(): Promise<void> {
    const name = this.#newName();
    const event = { kind: 'evacuation.started', subject: { kind: 'host', name }, process: name, text: name } as const;
    await Promise.all([0, 1].map(() => appendEvent(this.#client, name, event)));
    this.expect(event.kind, name);
  }

  #newName(): string {
    return `p${++this.#nameCount}`;
  }

  #newProcess(): { client: Client; host: TestHost } {
    const host = this.world.newHost(this.dice);
    return { host, client: this.world.cluster.client({ sessionTimeoutMs: SESSION_TIMEOUT_MS }, host) };
  }

  async #until(isDone: () => Promise<boolean>): Promise<void> {
    while (!(await isDone())) await this.world.sleep(POLL_MS);
  }
}
