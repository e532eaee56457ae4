import { hash64 } from '@corral/primitives';
import { type HealthRecord, withRecord } from '../health/health-record.js';
import { type RegisteredInstance, withHealth } from '../instance/curator-json.js';
import { type ServiceInstance, takesWork } from '../instance/instance.js';
import { regionOf } from '../instance/region.js';
import { RejoinGrace } from '../self-preservation/rejoin-grace.js';
import { SelfPreservation, type SelfPreservationOptions } from '../self-preservation/self-preservation.js';
import type { VanishedRecord } from '../self-preservation/vanished-record.js';
import { History, type ServiceChange } from './history.js';

/**
 * Computes what consumers see of one service from its registrations, the records of platforms, and what self-preservation keeps. The class
 * does no I/O. Inputs arrive one by one, and `settle` returns their combined effect.
 */
export class ServiceState {
  /** The registered instances, without the results of active checks. */
  readonly #registered = new Map<string, ServiceInstance>();
  readonly #health = new Map<string, HealthRecord>();
  readonly #preservation: SelfPreservation;
  /** The instances of the consumer's region that were healthy before an outage. */
  readonly #grace = new RejoinGrace<ServiceInstance>();
  readonly #visible = new Map<string, ServiceInstance>();
  readonly #touched = new Set<string>();
  /** The ids of instances that have announced their departure and are still registered. */
  readonly #leaving = new Set<string>();
  /**
   * The ids of instances that platforms have found dead, and that are still registered here. After an outage, the verdict may be read
   * before the deletion.
   */
  readonly #foundDead = new Set<string>();
  /** The vanished instances that a platform has failed to reach, and that wait for the vote of another. */
  readonly #undecided = new Map<string, ServiceInstance>();
  readonly #digest = new Digest();
  /** The local copy. While it is set, consumers see it instead of the incomplete state. */
  #copy: ReadonlyMap<string, ServiceInstance> | undefined;
  #history = new History();
  #wasPreserving = false;

  constructor(options: SelfPreservationOptions | undefined) {
    this.#preservation = new SelfPreservation(options);
  }

  /** All that consumers see, by id, as of the last `settle`. */
  get instances(): ReadonlyMap<string, ServiceInstance> {
    return this.#visible;
  }

  get digest(): string {
    return this.#digest.toString();
  }

  get isPreserving(): boolean {
    return this.#preservation.isActive;
  }

  /** The next time at which `expire` has work to do. */
  get expiresAtMs(): number | undefined {
    const [preserved, graced] = [this.#preservation.expiresAtMs, this.#grace.expiresAtMs];
    return preserved === undefined || graced === undefined ? (preserved ?? graced) : Math.min(preserved, graced);
  }

  /** An outage has begun: the healthy instances of the region stay listed until `rejoined`, and for a while after it. */
  cutOff(region: string, sinceMs: number): void {
    const own = [...this.#visible].filter(([, instance]) => regionOf(instance) === region && takesWork(instance));
    this.#grace.cutOff(own, sinceMs, (id) => this.#registered.has(id) && this.#health.get(id)?.health !== 'failing');
  }

  rejoined(nowMs: number): void {
    for (const id of this.#grace.rejoined(nowMs)) this.#touched.add(id);
  }

  /** @returns the object that is kept, so that others can refer to it instead of keeping a copy */
  registered(instance: RegisteredInstance): ServiceInstance {
    const kept = withHealth(instance, 'unknown');
    this.#registered.set(instance.id, kept);
    this.#touched.add(instance.id);
    this.#foundDead.delete(instance.id);
    this.#settlePreserved(instance.id);
    return kept;
  }

  /** With `isLeftToPlatforms`, the loss does not count for self-preservation here. The instance is then kept only if platforms have a record of it. */
  unregistered(id: string, nowMs: number, isLeftToPlatforms = false): void {
    const registered = this.#registered.get(id);
    if (registered === undefined) return;
    const last = this.#withHealthRecord(registered);
    this.#registered.delete(id);
    this.#touched.add(id);
    if (!this.#leaving.delete(id) && !isLeftToPlatforms)
      this.#preservation.vanished(last, this.#registered.size, nowMs);
    if (this.#foundDead.delete(id)) this.#settlePreserved(id);
    this.#touchKept();
  }

  /** Records that an instance has deregistered, or is about to. */
  departed(id: string): void {
    this.#grace.forget(id);
    if (this.#registered.has(id)) this.#leaving.add(id);
    else this.#settlePreserved(id);
  }

  health(id: string, health: HealthRecord | undefined): void {
    if (health === undefined) this.#health.delete(id);
    else this.#health.set(id, health);
    this.#touched.add(id);
  }

  healthRecordOf(id: string): HealthRecord | undefined {
    return this.#health.get(id);
  }

  /** The instances that wait for a vote although they are not listed here, because only another platform saw them vanish together. */
  get unlistedSuspects(): readonly ServiceInstance[] {
    return [...this.#undecided.keys()].flatMap((id) => this.unlistedSuspect(id) ?? []);
  }

  unlistedSuspect(id: string): ServiceInstance | undefined {
    const instance = this.#undecided.get(id);
    return instance === undefined || this.#current(id) !== undefined ? undefined : { ...instance, preserved: true };
  }

  /**
   * Applies the platforms' record of an instance that vanished. The record lists an instance only if a platform has reached it. A platform
   * that returns from an outage sees all losses of that time at once, and its doubt must not bring back instances that are long dead.
   */
  vanishedRecord(id: string, record: VanishedRecord, nowMs: number): void {
    if (record.verdict === 'unknown') this.#undecided.set(id, record.instance);
    else this.#undecided.delete(id);
    const registered = this.#registered.get(id);
    if (record.verdict === 'dead' && registered?.registeredAtMs === record.instance.registeredAtMs)
      this.#foundDead.add(id);
    if (registered !== undefined) return;
    if (record.verdict === 'dead') this.#settlePreserved(id);
    else if (record.verdict === 'alive') this.#preservation.reported(record.instance, nowMs);
    this.#touchKept();
  }

  /** Records that the platforms have removed their record of a vanished instance. */
  vanishedRecordRemoved(id: string): void {
    this.#undecided.delete(id);
    this.#foundDead.delete(id);
    if (!this.#registered.has(id)) this.#settlePreserved(id);
  }

  isLeaving(id: string): boolean {
    return this.#leaving.has(id);
  }

  isRegistered(id: string): boolean {
    return this.#registered.has(id);
  }

  /** The ids of instances that have a health record and no registration. */
  get orphanedHealth(): readonly string[] {
    return [...this.#health.keys()].filter((id) => !this.#registered.has(id));
  }

  expire(nowMs: number): void {
    this.#touchKept();
    this.#preservation.expire(nowMs);
    for (const id of this.#grace.expire(nowMs)) this.#touched.add(id);
  }

  #settlePreserved(id: string): void {
    this.#touchKept();
    this.#touched.add(id);
    this.#preservation.settled(id);
  }

  /** Marks all kept instances for the next `settle`, because self-preservation may have begun or ended. */
  #touchKept(): void {
    for (const id of this.#preservation.kept.keys()) this.#touched.add(id);
  }

  #withHealthRecord(registered: ServiceInstance): ServiceInstance {
    const health = this.#health.get(registered.id);
    return health === undefined && registered.checks === undefined ? registered : withRecord(registered, health);
  }

  #current(id: string): ServiceInstance | undefined {
    if (this.#copy !== undefined) return this.#copy.get(id);
    const registered = this.#registered.get(id);
    const graced = this.#grace.kept.get(id);
    if (registered !== undefined) {
      // Platforms on the other side of the outage could not reach the instance, so their failing result is ignored. Without a result, the
      // next check comes at once.
      const isDoubted = graced !== undefined && this.#health.get(id)?.health === 'failing';
      return isDoubted ? withRecord(registered, undefined) : this.#withHealthRecord(registered);
    }
    const kept = graced ?? this.#preservation.kept.get(id)?.instance;
    return kept === undefined ? undefined : { ...kept, preserved: true };
  }

  /** Consumers see these instances until `dropCopy`. */
  showCopy(instances: readonly ServiceInstance[]): void {
    this.#copy = new Map(instances.map((instance) => [instance.id, instance]));
    for (const { id } of instances) this.#touched.add(id);
  }

  get showsCopy(): boolean {
    return this.#copy !== undefined;
  }

  dropCopy(): void {
    if (this.#copy === undefined) return;
    for (const id of [...this.#copy.keys(), ...this.#registered.keys()]) this.#touched.add(id);
    this.#touchKept();
    this.#copy = undefined;
  }

  /** Marks the first complete state, at which the history starts empty. */
  begin(): void {
    this.settle();
    this.#history = new History();
  }

  /** Applies the inputs since the last call, and returns what they changed for consumers, or `undefined` if nothing changed. */
  settle(): ServiceChange | undefined {
    if (this.#touched.size === 0) return undefined;
    const before = this.digest;
    const change = { added: [] as ServiceInstance[], updated: [] as ServiceInstance[], removed: [] as string[] };
    for (const id of this.#touched) {
      const previous = this.#visible.get(id);
      const instance = this.#current(id);
      const [previousJson, json] = [previous && JSON.stringify(previous), instance && JSON.stringify(instance)];
      if (previousJson === json) continue;
      if (instance === undefined) {
        change.removed.push(id);
        this.#visible.delete(id);
      } else {
        (previous === undefined ? change.added : change.updated).push(instance);
        this.#visible.set(id, instance);
      }
      this.#digest.replace(previousJson, json);
    }
    this.#touched.clear();
    const preservationChanged = this.#wasPreserving !== this.isPreserving;
    this.#wasPreserving = this.isPreserving;
    if (change.added.length + change.updated.length + change.removed.length === 0)
      return preservationChanged ? change : undefined;
    this.#history.push(before, change, this.#visible.size);
    return change;
  }

  /** All that changed since a state with the digest; `undefined` when that is not known. */
  since(digest: string): ServiceChange | undefined {
    if (digest === this.digest) return { added: [], updated: [], removed: [] };
    return this.#history.since(digest, this.#visible);
  }
}

/**
 * A 64-bit digest of a set of instances, kept as two halves. It is the sum of the hashes of the members, so it can be updated by adding and
 * subtracting, and does not depend on their order.
 */
class Digest {
  #low = 0;
  #high = 0;

  /**
   * Updates the digest for a changed instance. `undefined` stands for an instance that is new or gone. Hashing the previous JSON again
   * costs less than keeping its hash.
   */
  replace(previousJson: string | undefined, json: string | undefined): void {
    if (previousJson !== undefined) {
      const [low, high] = hash64(previousJson);
      this.#add(-low, -high);
    }
    if (json !== undefined) this.#add(...hash64(json));
  }

  #add(low: number, high: number): void {
    this.#low = (this.#low + low) >>> 0;
    this.#high = (this.#high + high) >>> 0;
  }

  toString(): string {
    return hex(this.#high) + hex(this.#low);
  }
}

function hex(half: number): string {
  return half.toString(16).padStart(8, '0');
}
