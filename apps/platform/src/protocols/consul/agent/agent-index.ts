import type { ServiceInstance } from '@corral/registry';
import { type AgentRecord, agentRecordOf } from './agent-record.js';

/** An instance that was registered through Consul's API. */
export interface AgentService {
  readonly instance: ServiceInstance;
  readonly record: AgentRecord;
}

export type IdKind = 'check' | 'service';

/** `entry` is absent when the instance is gone. */
type Listener = (key: string, entry: AgentService | undefined) => void;

const keysOf = ({ checks, id, node }: AgentRecord): string[] => [
  node,
  `${node}/service/${id}`,
  ...checks.map((check) => `${node}/check/${check.id}`),
];

/** Finds instances by their node and Consul's ids: heartbeats and deregistrations name no service. */
export class AgentIndex {
  readonly #byInstance = new Map<string, AgentService>();
  readonly #byKey = new Map<string, Set<AgentService>>();
  readonly #listeners: Listener[] = [];

  /** Calls the listener for each present instance, and after each change. */
  onChange(listener: Listener): void {
    this.#listeners.push(listener);
    for (const [key, entry] of this.#byInstance) listener(key, entry);
  }

  /** By the key that listeners get. */
  get(key: string): AgentService | undefined {
    return this.#byInstance.get(key);
  }

  onNode(node: string): AgentService[] {
    return [...(this.#byKey.get(node) ?? [])];
  }

  /** Several, if callers with other tokens or behind one address use the id. */
  find(node: string, kind: IdKind, id: string): AgentService[] {
    return [...(this.#byKey.get(`${node}/${kind}/${id}`) ?? [])];
  }

  put(instance: ServiceInstance): void {
    const record = instance.preserved === true ? undefined : agentRecordOf(instance);
    this.#replace(`${instance.service}/${instance.id}`, record && { instance, record });
  }

  remove(service: string, id: string): void {
    this.#replace(`${service}/${id}`, undefined);
  }

  #replace(instanceKey: string, entry: AgentService | undefined): void {
    const previous = this.#byInstance.get(instanceKey);
    if (previous === entry) return;
    for (const key of previous ? keysOf(previous.record) : []) {
      const entries = this.#byKey.get(key);
      if (entries?.delete(previous!) === true && entries.size === 0) this.#byKey.delete(key);
    }
    if (entry === undefined) this.#byInstance.delete(instanceKey);
    else {
      this.#byInstance.set(instanceKey, entry);
      for (const key of keysOf(entry.record))
        this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<AgentService>()).add(entry));
    }
    for (const listener of this.#listeners) listener(instanceKey, entry);
  }
}
