import { type CallOptions, type Client, ConnectionLossError, NoNodeError, ops, type Znode } from '@corral/client';
import { NO_SESSION } from '@corral/primitives';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import { InstanceExistsError } from '../errors.js';
import {
  encodeInstance,
  isLeasedInstance,
  objectIn,
  type PayloadStyle,
  type RegisteredInstance,
} from '../instance/curator-json.js';
import type { InstanceSpec } from '../instance/instance.js';
import type { Layout } from '../layout.js';
import { mayGoOn } from './deregister.js';
import { newInstance } from './new-instance.js';

const TRIES_MAX = 8;

/**
 * Manages instances without a session or lease, as persistent znodes of Curator's type `PERMANENT`. Curator's type `STATIC` would not work,
 * because its discovery server deletes such instances when no heartbeat comes.
 */
export class StaticInstances {
  readonly #client: Client;
  readonly #layout: Layout;
  readonly #payload: PayloadStyle;

  constructor(client: Client, layout: Layout, payload: PayloadStyle) {
    this.#client = client;
    this.#layout = layout;
    this.#payload = payload;
  }

  /** Creates or replaces the instance. Idempotent. @throws InvalidInstanceError, InstanceExistsError */
  async put(spec: InstanceSpec, nowMs: number, call?: CallOptions): Promise<RegisteredInstance> {
    const client = this.#client;
    const port = spec.port ?? spec.sslPort;
    const defaultId = (): string => (port === undefined ? spec.address : `${spec.address}:${port}`);
    // No process speaks for a static instance, so its status is the operator's.
    const { ownStatus: _ownStatus, ...declared } = newInstance(spec, defaultId, nowMs);
    const wanted: RegisteredInstance = { ...declared, serviceType: 'PERMANENT' };
    const { service, id } = wanted;
    const attempt = async (): Promise<RegisteredInstance> => {
      const { path, znode } = await this.#read(service, id, call);
      if (znode === undefined) {
        await client.create(path, encodeInstance(wanted, this.#payload), call);
        return wanted;
      }
      // The instance keeps the time of its first registration, so that consumers see no change when a request is repeated.
      const since = objectIn(znode.data)?.['registrationTimeUTC'];
      const instance = typeof since === 'number' ? { ...wanted, registeredAtMs: since } : wanted;
      await client.set(path, encodeInstance(instance, this.#payload), { ...call, version: znode.stat.version });
      return instance;
    };
    const shouldRetry = async (error: unknown): Promise<boolean> => {
      if (error instanceof NoNodeError) await client.ensurePath(this.#layout.service(service), call);
      return isOvertaken(error) || error instanceof ConnectionLossError;
    };
    return compareAndSet(attempt, { triesMax: TRIES_MAX, shouldRetry });
  }

  /**
   * Removes the instance and signals its departure, so that self-preservation does not keep it.
   * @returns whether it existed.
   * @throws InstanceExistsError
   */
  async remove(service: string, id: string, call?: CallOptions): Promise<boolean> {
    const departure = this.#layout.departure(service, id);
    let hasExisted = false;
    const attempt = async (): Promise<void> => {
      const { path, znode } = await this.#read(service, id, call);
      if (znode === undefined) return;
      hasExisted = true;
      await this.#client.multi(
        [ops.create(departure), ops.delete(path, znode.stat.version), ops.delete(departure)],
        call,
      );
    };
    await compareAndSet(attempt, {
      triesMax: TRIES_MAX,
      shouldRetry: (error) => mayGoOn(error, this.#client, this.#layout, service, id),
    });
    return hasExisted;
  }

  /** @throws InstanceExistsError if a running process holds the id */
  async #read(service: string, id: string, call?: CallOptions): Promise<{ path: string; znode: Znode | undefined }> {
    const path = this.#layout.instance(service, id);
    await this.#client.sync(path, call);
    const znode = await this.#client.getOrUndefined(path, call);
    if (znode !== undefined && (znode.stat.ephemeralOwner !== NO_SESSION || isLeasedInstance(path, znode.data))) {
      throw new InstanceExistsError(service, id, 'a running process has registered it, so it is not static');
    }
    return { path, znode };
  }
}

/** A process must not take the id of a static instance, which would then vanish with that process. @throws InstanceExistsError */
export function rejectIfStatic({ service, id }: Pick<RegisteredInstance, 'service' | 'id'>, data: Uint8Array): void {
  const root = objectIn(data);
  if (root?.['serviceType'] !== 'PERMANENT' || root['corral'] === undefined) return;
  throw new InstanceExistsError(service, id, 'it is static; use another id, or deregister it first');
}
