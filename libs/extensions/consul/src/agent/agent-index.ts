import type { ServiceInstance } from '@corral/registry';
import { type AgentRecord, agentRecordOf, checkIdsOf } from './agent-record.js';
import { isSameHost } from './host-identity.js';

/** An instance that was registered through Consul's API. */
export interface AgentService {
  readonly instance: ServiceInstance;
  readonly record: AgentRecord;
}

export type IdKind = 'check' | 'service';

/**
 * What an instance shares with another: its service id or one of its check ids with another host, or, for `node`, its service id with
 * another caller on its own node.
 */
export type Sharing = IdKind | 'node';

/** `entry` is absent when the instance is gone. */
type Listener = (key: string, entry: AgentService | undefined) => void;

export const instanceKeyOf = ({ id, service }: Pick<ServiceInstance, 'id' | 'service'>): string => `${service}/${id}`;

const idsOf = ({ checks, id }: AgentRecord): [IdKind, string][] => [
  ['service', id],
  ...checks.flatMap(checkIdsOf).map((checkId): [IdKind, string] => ['check', checkId]),
];

/** No node has a slash or a blank in its name, so these keys cannot collide. */
const keysOf = ({ instance, record }: AgentService): string[] => [
  record.node,
  ` ${instance.address}`,
  `${record.node} ${instance.address}`,
  ...idsOf(record).flatMap(([kind, id]) => [
    `${record.node}/${kind}/${id}`,
    ` ${instance.address}/${kind}/${id}`,
    `/${kind}/${id}`,
  ]),
];

/** Finds instances by their node and Consul's ids, because Consul's heartbeats and deregistrations name no service. */
export class AgentIndex {
  readonly #byInstance = new Map<string, AgentService>();
  readonly #byKey = new Map<string, Set<AgentService>>();
  /**
   * Records which ids each instance has shared. A mark stays after the other holder of the id has gone, because that holder may still send
   * requests for the id.
   */
  readonly #sharings = new Map<string, Set<Sharing>>();
  readonly #listeners: Listener[] = [];

  /** Calls the listener for each present instance, and after each change. */
  onChange(listener: Listener): void {
    this.#listeners.push(listener);
    for (const [key, entry] of this.#byInstance) listener(key, entry);
  }

  /** Returns the instance with a key that listeners were given. */
  get(key: string): AgentService | undefined {
    return this.#byInstance.get(key);
  }

  all(): AgentService[] {
    return [...this.#byInstance.values()];
  }

  onNode(node: string): AgentService[] {
    return [...(this.#byKey.get(node) ?? [])];
  }

  /** Returns the instances with the same node and address, including this one. Either alone could stand for several hosts. */
  onHostOf({ instance, record }: AgentService): AgentService[] {
    return [...(this.#byKey.get(`${record.node} ${instance.address}`) ?? [])];
  }

  /** Returns the instances with this address, whichever node has registered them. */
  atAddress(address: string): AgentService[] {
    return [...(this.#byKey.get(` ${address}`) ?? [])];
  }

  /** Returns the holders of an id on a node. There can be several if callers with different tokens, or behind one address, use the id. */
  find(node: string, kind: IdKind, id: string): AgentService[] {
    return [...(this.#byKey.get(`${node}/${kind}/${id}`) ?? [])];
  }

  /** Returns the holders of an id that have this address, whichever node has registered them. */
  findAt(address: string, kind: IdKind, id: string): AgentService[] {
    return [...(this.#byKey.get(` ${address}/${kind}/${id}`) ?? [])];
  }

  findAnywhere(kind: IdKind, id: string): AgentService[] {
    return [...(this.#byKey.get(`/${kind}/${id}`) ?? [])];
  }

  /** Says whether this platform has seen the instance alive together with another holder of its id. */
  isShared({ instance }: AgentService, sharing: Sharing): boolean {
    return this.#sharings.get(instanceKeyOf(instance))?.has(sharing) === true;
  }

  put(instance: ServiceInstance): void {
    const record = instance.preserved === true ? undefined : agentRecordOf(instance);
    this.#replace(instanceKeyOf(instance), record && { instance, record });
  }

  remove(service: string, id: string): void {
    this.#replace(instanceKeyOf({ id, service }), undefined);
  }

  #replace(instanceKey: string, entry: AgentService | undefined): void {
    const previous = this.#byInstance.get(instanceKey);
    if (previous === entry) return;
    for (const key of previous ? keysOf(previous) : []) {
      const entries = this.#byKey.get(key);
      if (entries?.delete(previous!) === true && entries.size === 0) this.#byKey.delete(key);
    }
    if (entry === undefined) {
      this.#byInstance.delete(instanceKey);
      this.#sharings.delete(instanceKey);
    } else {
      this.#noteSharing(entry);
      this.#byInstance.set(instanceKey, entry);
      for (const key of keysOf(entry))
        this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<AgentService>()).add(entry));
    }
    for (const listener of this.#listeners) listener(instanceKey, entry);
  }

  /**
   * Marks the ids that an instance shares with others. A failing holder does not count, because a replacement is stored just before its
   * dead predecessor is removed.
   */
  #noteSharing(entry: AgentService): void {
    const { instance, record } = entry;
    if (instance.health === 'failing') return;
    const isRival = (other: AgentService): boolean =>
      other.instance.health !== 'failing' &&
      (other.instance.service === instance.service || other.record.owner === record.owner) &&
      !isSameHost(entry, other);
    const note = (sharing: Sharing, key: string): void => {
      // One rival is enough: every earlier holder was marked when the next one came.
      for (const other of this.#byKey.get(key) ?? []) {
        if (!isRival(other)) continue;
        for (const marked of [instance, other.instance].map(instanceKeyOf))
          this.#sharings.set(marked, (this.#sharings.get(marked) ?? new Set<Sharing>()).add(sharing));
        return;
      }
    };
    for (const [kind, id] of idsOf(record)) note(kind, `/${kind}/${id}`);
    note('node', `${record.node}/service/${record.id}`);
  }
}
