/** This pure module runs the operations of a transaction by Consul's rules. A `PUT` or a `DELETE` is a transaction of one operation. */
import { isSameValue, type KeyValue } from '../../keys/key-table.js';
import type { KeyChange } from '../../keys/edit-keys.js';
import { byKey, type KvPair } from '../kv-request.js';

export const READ_VERBS = ['check-index', 'check-not-exists', 'get', 'get-or-empty', 'get-tree'] as const;
export const WRITE_VERBS = ['cas', 'delete', 'delete-cas', 'delete-tree', 'set'] as const;
export type Verb = (typeof READ_VERBS)[number] | (typeof WRITE_VERBS)[number];

export interface KeyOperation {
  readonly verb: Verb;
  readonly key: string;
  readonly value: KeyValue;
  readonly flags: string;
  readonly index: bigint;
}

/** A pair has this index until the release that writes it exists. */
export const UNRELEASED = -1n;

export const isWrite = ({ verb }: KeyOperation): boolean => (WRITE_VERBS as readonly string[]).includes(verb);
export const isOnTree = ({ verb }: KeyOperation): boolean => verb === 'delete-tree' || verb === 'get-tree';

/** The keys as they were before the transaction. */
export interface KeySnapshot {
  get(key: string): KvPair | undefined;
  list(prefix: string): KvPair[];
  isInherited(key: string): boolean;
}

export interface OperationError {
  readonly OpIndex: number;
  readonly What: string;
}

export interface Outcome {
  readonly results: readonly KvPair[];
  /** If there is any error, nothing may be written. */
  readonly errors: readonly OperationError[];
  readonly changes: readonly KeyChange[];
}

/** Consul reports these errors before it runs any operation. */
export const missingKeysOf = (operations: readonly KeyOperation[]): OperationError[] =>
  operations.flatMap(({ key, verb }, OpIndex) =>
    key === '' && verb !== 'delete-tree' ? [{ OpIndex, What: 'Must provide key' }] : [],
  );

export function runOperations(operations: readonly KeyOperation[], snapshot: KeySnapshot): Outcome {
  const transaction = new Transaction(snapshot);
  const errors: OperationError[] = [];
  const results = operations.flatMap((operation, OpIndex) => {
    const What = transaction.check(operation);
    if (What === undefined) return transaction.run(operation);
    errors.push({ OpIndex, What });
    return [];
  });
  return { results, errors, changes: [...transaction.changes.values()] };
}

class Transaction {
  readonly changes = new Map<string, KeyChange>();
  readonly #written = new Map<string, KvPair>();
  #hasDeleted = false;

  constructor(private readonly snapshot: KeySnapshot) {}

  /** Returns why the operation fails. Some clients tell failures apart by these words, so they are Consul's. */
  check({ index, key, verb }: KeyOperation): string | undefined {
    const name = JSON.stringify(key);
    const modify = verb === 'delete-tree' || verb === 'get-tree' ? undefined : this.#get(key)?.modify;
    if (verb === 'cas' && index !== (modify ?? 0n)) return `failed to set key ${name}, index is stale`;
    if (verb === 'delete-cas' && index !== (modify ?? index)) return `failed to delete key ${name}, index is stale`;
    if (verb === 'get' && modify === undefined) return `key ${name} doesn't exist`;
    if (verb === 'check-not-exists' && modify !== undefined) return `key ${name} exists`;
    if (verb !== 'check-index' || modify === index) return undefined;
    if (modify === undefined) return `failed to check index, key ${name} doesn't exist`;
    return `failed index check for key ${name}, current modify index ${modify} != ${index}`;
  }

  run(operation: KeyOperation): KvPair[] {
    const { flags, index, key, verb } = operation;
    switch (verb) {
      case 'cas':
      case 'set':
        return [{ ...this.#set(operation), value: '' }];
      case 'delete':
      case 'delete-cas':
        return this.#delete(this.#get(key) === undefined ? [] : [key], false);
      case 'delete-tree':
        return this.#delete(
          this.#list(key).map((pair) => pair.key),
          true,
        );
      case 'get':
      case 'get-or-empty':
        return [this.#get(key) ?? { key, flags, value: '', create: 0n, modify: index }];
      case 'get-tree':
        return this.#list(key);
      case 'check-index':
        return [{ ...this.#get(key)!, value: '' }];
      case 'check-not-exists':
        return [];
    }
  }

  #get(key: string): KvPair | undefined {
    return this.changes.has(key) ? this.#written.get(key) : this.snapshot.get(key);
  }

  #list(prefix: string): KvPair[] {
    const kept = this.snapshot.list(prefix).filter(({ key }) => !this.changes.has(key));
    return [...kept, ...[...this.#written.values()].filter(({ key }) => key.startsWith(prefix))].sort(byKey);
  }

  #set({ flags, key, value }: KeyOperation): KvPair {
    const old = this.#get(key);
    const isSame = old?.flags === flags && isSameValue(old.value, value);
    // An inherited value is stored even if it is the same, because the key would otherwise change with the default.
    // After a delete, the same holds for any value, because it may have been deleted under another name, such as that of its document.
    if (isSame && !this.#hasDeleted && !this.snapshot.isInherited(key)) return old;
    const pair = isSame ? old : { key, flags, value, create: old?.create ?? UNRELEASED, modify: UNRELEASED };
    this.#written.set(key, pair);
    this.changes.set(key, { key, flags, value });
    return pair;
  }

  #delete(keys: readonly string[], isRecursive: boolean): KvPair[] {
    for (const key of keys) {
      this.#hasDeleted = true;
      this.#written.delete(key);
      this.changes.set(key, { key, value: undefined, isRecursive });
    }
    return [];
  }
}
