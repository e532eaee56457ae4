import {
  type CallOptions,
  type Client,
  ClientClosedError,
  ConnectionLossError,
  type ConnectionState,
  isConnected,
  NodeExistsError,
  NoNodeError,
  ops,
  ServerError,
  SessionExpiredError,
  type Timers,
} from '@corral/client';
import { callSignal } from '@corral/client/internal';
import { Listeners, type Logger, NO_SESSION } from '@corral/primitives';
import { compareAndSet, isOvertaken, whileConnected } from '@corral/recipes/internal';
import { linkSignals, unlessAborted } from '@corral/timing';
import { isDeepStrictEqual } from 'node:util';
import type { CallerSurveys } from '../callers/caller-surveys.js';
import { hasChecks, ttlCheckOf } from '../checks/check-results.js';
import { OwnChecks } from '../checks/own-checks.js';
import { RegistryClosedError } from '../errors.js';
import {
  decodeInstance,
  encodeInstance,
  objectIn,
  type PayloadStyle,
  type RegisteredInstance,
} from '../instance/curator-json.js';
import type { CheckReport, InstancePatch, ServiceInstance } from '../instance/instance.js';
import { type Override, ownStatusOf, withOverride } from '../instance/override.js';
import { inRegion } from '../instance/region.js';
import type { Layout } from '../layout.js';
import { checkInstanceFields } from '../option-names.js';
import type { DrainOptions, Registration } from '../types.js';
import { deregister } from './deregister.js';
import { type DrainDependencies, drainRegistration, withOwnStatus } from './drain-registration.js';
import { isEvacuated } from './evacuated.js';
import { newInstance, specOf } from './new-instance.js';
import type { ServiceParents } from './service-parents.js';
import { rejectIfStatic } from './static-instances.js';
import { endOverride, readAvailability } from './stored-availability.js';

/** What all registrations of a registry share. */
export interface RegistrationParts {
  readonly client: Client;
  readonly layout: Layout;
  readonly parents: ServiceParents;
  readonly surveys: CallerSurveys;
  readonly payload: PayloadStyle;
  readonly region?: string | undefined;
  readonly timers: Timers;
  readonly logger: Logger;
  /** This callback runs when the instance has deregistered. */
  readonly onLeft: () => void;
}

/**
 * A registration is retried after this time if the server reports an error, such as a missing permission, which an operator may correct.
 */
const RETRY_MS = 5000;

/**
 * Keeps one instance registered as an ephemeral of this session, with its present data. Writes go one after the other, so that the last one
 * wins here as well as in the ensemble. A znode of another session under the same path is replaced, as Curator does: usually an earlier
 * process of this instance left it. The replaced registration waits until the newer one has gone, so that two processes with the same id do
 * not replace each other for ever.
 */
export class SessionRegistration implements Registration {
  readonly #parts: RegistrationParts;
  readonly #stopListening: () => void;
  readonly #left = new AbortController();
  #instance: RegisteredInstance;
  /** The checks are created when the instance first has one. */
  #checks: OwnChecks | undefined;
  #isRegistered = false;
  /** Whether the process has set its weight since the last write, which ends the weight that an operator has set. */
  #hasSetWeight = false;
  /** The override of an operator or an evacuation, as last seen in the znode. */
  #override: Override = {};
  /** An error of a listener is rethrown as an uncaught exception, so that the other listeners are still called. */
  readonly #listeners = new Listeners((error) =>
    queueMicrotask(() => {
      throw error;
    }),
  );
  /** The process's own data that was written last. */
  #written: string | undefined;
  #writes: Promise<void> = Promise.resolve();
  #retry: unknown;

  constructor(instance: RegisteredInstance, parts: RegistrationParts) {
    this.#instance = instance;
    this.#parts = parts;
    this.#followChecks();
    this.#stopListening = parts.client.onState((state) => {
      this.#stateChanged(state);
    });
  }

  get instance(): ServiceInstance {
    return withOverride(this.#checks?.instance ?? { ...this.#instance, health: 'unknown' }, this.#override);
  }

  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  readonly #changed = (): void => queueMicrotask(() => this.#listeners.emit());

  get isRegistered(): boolean {
    return this.#isRegistered;
  }

  /** Registers the instance. @throws the signal's reason, and what the server refuses */
  async start(call?: CallOptions): Promise<void> {
    try {
      await this.#write(call);
    } catch (error) {
      // A create that was in flight may still succeed, so the instance is deregistered.
      void this.leave();
      throw error;
    }
  }

  async update(patch: InstancePatch, call?: CallOptions): Promise<void> {
    if (this.#left.signal.aborted) throw new RegistryClosedError(`the registration of ${this.#path}`);
    checkInstanceFields(patch);
    const { service, id } = this.#instance;
    const spec = { ...specOf(this.#instance), ...withOwnStatus(patch, this.instance.status), service, id };
    const wasWritten = this.#isRegistered && this.#written === this.#data;
    this.#instance = newInstance(inRegion(spec, this.#parts.region), () => id, this.#instance.registeredAtMs);
    this.#hasSetWeight ||= patch.weight !== undefined;
    this.#followChecks();
    this.#changed();
    await this.#write(call, wasWritten && Object.keys(patch).join() === 'drain' ? this.#data : undefined);
  }

  async report(check: string, report: CheckReport, call?: CallOptions): Promise<void> {
    if (this.#left.signal.aborted) throw new RegistryClosedError(`the registration of ${this.#path}`);
    ttlCheckOf(this.#instance, check);
    const before = this.#data;
    this.#checks?.report(check, report);
    if (this.#data !== before || this.#written !== before) await this.#write(call);
  }

  #followChecks(): void {
    if (this.#checks !== undefined) this.#checks.follow(this.#instance);
    else if (hasChecks(this.#instance))
      this.#checks = new OwnChecks(this.#instance, this.#parts, () => this.#writeAgain(), this.#changed);
  }

  drain(options: DrainOptions): Promise<void> {
    const { client, logger, surveys, timers } = this.#parts;
    const { id, service } = this.#instance;
    const dependencies: DrainDependencies = {
      ask: (signal) => surveys.confirmations(service, [id], { signal }),
      isReachable: () => isConnected(client.state),
      left: this.#left.signal,
      timers,
      logger,
    };
    return drainRegistration(this, dependencies, options);
  }

  async leave(): Promise<void> {
    if (this.#left.signal.aborted) return;
    const wasRegistered = this.#isRegistered;
    this.#stop();
    const { client, layout, logger } = this.#parts;
    const { service, id } = this.#instance;
    const gone = this.#writes
      .catch(() => undefined)
      .then(() => deregister(client, layout, service, id))
      .catch((error: unknown) => {
        logger(wasRegistered ? 'warn' : 'debug', 'failed to deregister instance; it is removed with its session', {
          service,
          id,
          cause: String(error),
        });
      });
    // While the ensemble is unreachable, the caller does not wait. The znode is then removed at the next connection, or when the session
    // ends.
    await whileConnected(client, gone);
  }

  get #data(): string {
    return encodeInstance(this.#instance, this.#parts.payload, this.#checks?.reports);
  }

  get #path(): string {
    return this.#parts.layout.instance(this.#instance.service, this.#instance.id);
  }

  #stop(): void {
    this.#stopListening();
    this.#checks?.close();
    this.#parts.client.removeWatcher(this.#path, this.#onRemoved);
    this.#left.abort(new RegistryClosedError(`the registration of ${this.#path}`));
    this.#parts.timers.clearTimeout(this.#retry);
    this.#isRegistered = false;
    this.#parts.onLeft();
  }

  #stateChanged(state: ConnectionState): void {
    if (state === 'lost') this.#isRegistered = false;
    // In the same session the znode still exists, unless an operator deleted it. A read is cheap; if thousands of instances were written again
    // whenever a server goes away, every consumer would have to read them again.
    if (state === 'reconnected' && this.#isRegistered && this.#written === this.#data) void this.#watchRemoval();
    else if (state === 'connected' || state === 'reconnected') this.#writeAgain();
  }

  #writeAgain(): void {
    const { logger, timers } = this.#parts;
    const { service, id } = this.#instance;
    this.#write().catch((error: unknown) => {
      if (this.#left.signal.aborted) return;
      logger('warn', 'failed to register instance again, will retry', {
        service,
        id,
        cause: String(error),
      });
      timers.clearTimeout(this.#retry);
      this.#retry = timers.setTimeout(() => {
        this.#writeAgain();
      }, RETRY_MS);
    });
  }

  /**
   * Queues a write of the instance, with the data that it has when the write runs. If only `drain` has changed, `withNewDrain` is the data
   * after that change.
   */
  #write(call?: CallOptions, withNewDrain?: string): Promise<void> {
    const wanted = call && callSignal(call, `register ${this.#path}`, this.#parts.client.lifetime);
    const written = this.#writes.catch(() => undefined).then(() => this.#writeNow(wanted, withNewDrain));
    this.#writes = written;
    // The previous write may wait for a connection indefinitely, so the caller's signal must also end the wait in the queue.
    return wanted === undefined ? written : unlessAborted(written, wanted);
  }

  async #writeNow(wanted: AbortSignal | undefined, withNewDrain: string | undefined): Promise<void> {
    const { client } = this.#parts;
    const { signal, release } = linkSignals(this.#left.signal, wanted);
    try {
      for (;;) {
        signal.throwIfAborted();
        try {
          if (withNewDrain !== this.#data || !(await this.#putDrain(signal))) await this.#put(signal);
          this.#isRegistered = true;
          void this.#watchRemoval();
          return;
        } catch (error) {
          // After a lost connection, the next round finds out whether the write succeeded. A new session needs a new znode.
          if (!(error instanceof ConnectionLossError || error instanceof SessionExpiredError)) throw error;
          await client.connected({ signal });
        }
      }
    } finally {
      release();
    }
  }

  /** Watches for the deletion or replacement of the znode, and for the overrides that others write into it. */
  async #watchRemoval(): Promise<void> {
    const { client, logger } = this.#parts;
    const { service, id } = this.#instance;
    try {
      // The read has no signal, because a signal would cost more than the read itself.
      const { data, stat } = await client.getWithWatch(this.#path, this.#onRemoved);
      if (this.#left.signal.aborted) {
        client.removeWatcher(this.#path, this.#onRemoved);
        return;
      }
      if (stat.ephemeralOwner === client.sessionId) return this.#sawOwnZnode(data);
      if (!this.#isRegistered) return;
      this.#isRegistered = false;
      logger('warn', 'another session registered this id; waiting until it has gone', {
        service,
        id,
      });
    } catch (error) {
      if (this.#left.signal.aborted || error instanceof ClientClosedError) return;
      // The next session registers the instance again in any case.
      if (error instanceof SessionExpiredError) return;
      if (!(error instanceof NoNodeError)) {
        logger('warn', 'failed to watch instance; its removal will go unnoticed', {
          service,
          id,
          cause: String(error),
        });
        return;
      }
      this.#isRegistered = false;
      this.#writeAgain();
    }
  }

  /** Checks the znode after its watch has fired. Without a connection, the check happens when the client reconnects. */
  readonly #onRemoved = (): void => {
    if (isConnected(this.#parts.client.state)) void this.#watchRemoval();
  };

  #sawOwnZnode(data: Buffer): void {
    const { id, service, weight } = this.#instance;
    try {
      const seen = decodeInstance(service, id, data);
      const isOverridden = seen.status !== 'UP' && seen.status !== seen.ownStatus;
      this.#setOverride({
        status: isOverridden ? seen.status : undefined,
        weight: seen.weight === weight ? undefined : seen.weight,
      });
    } catch {
      // Consumers ignore a damaged znode, and keep the instance as it was.
    }
  }

  #setOverride(override: Override): void {
    const before = this.instance;
    this.#override = override;
    const { id, ownStatus, service, status, weight } = this.instance;
    if (status === before.status && weight === before.weight) return;
    const isOverridden = status !== (ownStatus ?? status);
    const message = isOverridden ? 'an operator or an evacuation keeps calls away' : 'the override has changed';
    this.#parts.logger('info', message, { service, id, status, weight });
    this.#changed();
  }

  /** Writes the instance with its overrides. */
  async #put(signal: AbortSignal): Promise<void> {
    const { client, layout, payload } = this.#parts;
    const [instance, own, reports] = [this.#instance, this.#data, this.#checks?.reports];
    // Before the first write, no operator can have seen the process.
    const isFirst = this.#written === undefined;
    if (this.#hasSetWeight) await endOverride(client, layout, instance, 'weight', { signal });
    if (instance === this.#instance) this.#hasSetWeight = false;
    for (let override = await this.#readOverride(isFirst, signal); ;) {
      await this.#putData(encodeInstance(withOverride(instance, override), payload, reports), signal);
      // Others store an override before they change the znode. If this write has erased their change, the record shows it now.
      const current = isFirst && override.isEvacuated !== true ? override : await this.#readOverride(false, signal);
      if (isDeepStrictEqual(current, override)) {
        this.#written = own;
        return this.#setOverride(override);
      }
      override = current;
    }
  }

  async #readOverride(isFirst: boolean, signal: AbortSignal): Promise<Override> {
    const { client, layout } = this.#parts;
    const instance = this.#instance;
    const [operators, isHeld] = await Promise.all([
      isFirst ? undefined : readAvailability(client, layout, instance, { signal }),
      ownStatusOf(instance) === 'UP' && isEvacuated(client, layout, instance, { signal }),
    ]);
    return { ...operators, isEvacuated: isHeld };
  }

  /**
   * Changes only `drain` in the znode. A process reports its activity because it is being drained. A full write could end that drain if the
   * process may not read the drain's record.
   * @returns whether it is done
   */
  #putDrain(signal: AbortSignal): Promise<boolean> {
    const { client } = this.#parts;
    const [own, { drain }] = [this.#data, this.#instance];
    const attempt = async (): Promise<boolean> => {
      const znode = await client.getOrUndefined(this.#path, { signal });
      const root = znode?.stat.ephemeralOwner === client.sessionId ? objectIn(znode.data) : undefined;
      if (znode === undefined || root === undefined) return false;
      const data = JSON.stringify({ ...root, corral: { ...(root['corral'] as object), drain } });
      await client.set(this.#path, data, { signal, version: znode.stat.version });
      this.#written = own;
      return true;
    };
    return compareAndSet(attempt, { shouldRetry: isOvertaken });
  }

  /** Creates the znode, or changes it when it is there already. */
  async #putData(data: string, signal: AbortSignal): Promise<void> {
    const { client, parents } = this.#parts;
    const { service } = this.#instance;
    const path = this.#path;
    if (this.#isRegistered && (await this.#change(path, data, signal))) return;
    await unlessAborted(parents.prepare(service), signal);
    for (;;) {
      try {
        await client.create(path, data, { mode: 'ephemeral', signal });
        return;
      } catch (error) {
        if (error instanceof NoNodeError) await unlessAborted(parents.prepare(service, true), signal);
        else if (!(error instanceof NodeExistsError)) throw error;
        else if (await this.#change(path, data, signal)) return;
      }
    }
  }

  /** Changes the znode in place if it belongs to this session, and replaces it if it belongs to another. @returns whether it is done */
  async #change(path: string, data: string, signal: AbortSignal): Promise<boolean> {
    const { client } = this.#parts;
    const stat = await client.exists(path, { signal });
    if (stat === undefined) return false;
    try {
      if (stat.ephemeralOwner === NO_SESSION) rejectIfStatic(this.#instance, (await client.get(path, { signal })).data);
      if (stat.ephemeralOwner === client.sessionId) await client.set(path, data, { signal });
      else await client.multi([ops.delete(path), ops.create(path, data, { mode: 'ephemeral' })], { signal });
      return true;
    } catch (error) {
      // The znode was deleted meanwhile, together with its session.
      if (error instanceof NoNodeError || isNoNode(error)) return false;
      throw error;
    }
  }
}

function isNoNode(error: unknown): boolean {
  return error instanceof ServerError && error.cause instanceof NoNodeError;
}
