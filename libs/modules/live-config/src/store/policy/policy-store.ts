import type { Znode } from '@corral/client';
import { decodeRecord, encodeRecord, newerRecordError } from '@corral/primitives';
import { checkPolicy, type NamespacePolicy, NO_POLICY } from '../../plan/policy.js';
import { decodeStages } from '../../records/rollout-spec.js';
import { IntegrityError, LiveConfigError } from '../../values/errors.js';
import { type ConfigClient, createIfAbsent, ensureZnode, withSignal } from '../../znodes/client-port.js';

/** `emergencyRequiresAdmin`, `environmentKeys` and `watchMs` are stored in these znodes below the policy. */
const [EMERGENCY_MARK, ENVIRONMENT_KEYS, WATCH] = ['emergency-requires-admin', 'environment-keys', 'watch'];

/** Keeps policies outside their namespaces, whose children are applications. */
export class PolicyStore {
  readonly #client: ConfigClient;
  readonly #home: string;

  constructor(client: ConfigClient, root: string) {
    this.#client = client;
    this.#home = `${root}/_policies`;
  }

  /** Syncs, and then reads a policy. A damaged policy stops all releases, because it may have required approval. @throws IntegrityError */
  async read(namespace: string, signal?: AbortSignal): Promise<NamespacePolicy> {
    const path = `${this.#home}/${namespace}`;
    await this.#client.sync(path, withSignal(signal));
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    const policy = policyIn(znode, path);
    if (znode === undefined || znode.stat.numChildren === 0) return policy;
    const { watchMs } = policyIn(
      await this.#client.getOrUndefined(`${path}/${WATCH}`, withSignal(signal)),
      `${path}/${WATCH}`,
    );
    return watchMs === undefined ? policy : { ...policy, watchMs };
  }

  /** Works like `read`, and also reads the fields that an ordinary release does not need. @throws IntegrityError */
  async readWhole(namespace: string, signal?: AbortSignal): Promise<NamespacePolicy> {
    const policy = await this.read(namespace, signal);
    const mark = await this.#client.exists(`${this.#home}/${namespace}/${EMERGENCY_MARK}`, withSignal(signal));
    const environmentKeys = await this.readEnvironmentKeys(namespace, signal);
    return {
      ...policy,
      ...(mark && { emergencyRequiresAdmin: true }),
      ...(environmentKeys.length > 0 && { environmentKeys }),
    };
  }

  /** @throws IntegrityError */
  async readEnvironmentKeys(namespace: string, signal?: AbortSignal): Promise<readonly string[]> {
    const path = `${this.#home}/${namespace}/${ENVIRONMENT_KEYS}`;
    return policyIn(await this.#client.getOrUndefined(path, withSignal(signal)), path).environmentKeys ?? [];
  }

  async write(
    namespace: string,
    { emergencyRequiresAdmin, environmentKeys, watchMs, ...policy }: NamespacePolicy,
    signal?: AbortSignal,
  ): Promise<void> {
    await this.#writeRecord(namespace, policy, signal);
    const home = `${this.#home}/${namespace}`;
    await Promise.all([
      this.#writeField(`${home}/${EMERGENCY_MARK}`, emergencyRequiresAdmin === true ? '' : undefined, signal),
      this.#writeField(`${home}/${ENVIRONMENT_KEYS}`, environmentKeys && encodeRecord({ environmentKeys }), signal),
      this.#writeField(`${home}/${WATCH}`, watchMs === undefined ? undefined : encodeRecord({ watchMs }), signal),
    ]);
  }

  /** Writes the znode of one field, or deletes it if there is no text. */
  async #writeField(path: string, text: string | undefined, signal: AbortSignal | undefined): Promise<void> {
    if (text === undefined) {
      if (await this.#client.exists(path, withSignal(signal))) await this.#client.delete(path, withSignal(signal));
    } else if (!(await createIfAbsent(this.#client, path, Buffer.from(text), signal))) {
      await this.#client.set(path, Buffer.from(text), withSignal(signal));
    }
  }

  async #writeRecord(namespace: string, policy: NamespacePolicy, signal: AbortSignal | undefined): Promise<void> {
    const path = `${this.#home}/${namespace}`;
    const data = Buffer.from(encodeRecord(policy));
    await ensureZnode(this.#client, this.#home, signal);
    if (await createIfAbsent(this.#client, path, data, signal)) return;
    const there = await this.#client.getOrUndefined(path, withSignal(signal));
    const newer = there && newerRecordError(path, there.data.toString());
    if (newer !== undefined) throw newer;
    await this.#client.set(path, data, withSignal(signal));
  }
}

/** A damaged record is passed through, so that `checkPolicy` can report it. */
function decodeStrategies(policy: NamespacePolicy): NamespacePolicy {
  const entries = Object.entries(policy?.strategies ?? {}).map(([name, spec]) => [name, decodeStages(spec)] as const);
  return entries.length === 0 ? policy : { ...policy, strategies: Object.fromEntries(entries) };
}

function policyIn(znode: Znode | undefined, path: string): NamespacePolicy {
  if (znode === undefined) return NO_POLICY;
  const text = znode.data.toString();
  try {
    return checkPolicy(decodeStrategies(decodeRecord<NamespacePolicy>(text)!));
  } catch (cause) {
    if (!(cause instanceof LiveConfigError)) throw cause;
    throw newerRecordError(path, text) ?? new IntegrityError(path, 'is not a policy; set it again', { cause });
  }
}
