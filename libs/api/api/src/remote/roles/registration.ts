import type { CallOptions } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { describeError } from '@corral/primitives';
import {
  type CheckReport,
  type DrainOptions,
  type InstancePatch,
  type InstanceSpec,
  InvalidInstanceError,
  type Registration,
  RegistryClosedError,
} from '@corral/registry';
import {
  checkInstanceFields,
  type DrainDependencies,
  drainRegistration,
  inRegion,
  withOwnStatus,
} from '@corral/registry/internal';
import { linkSignals, limitLog, unlessAborted } from '@corral/timing';
import { fieldsOf } from '../../contract/input/input-fields.js';
import { isProblem } from '../../contract/problem.js';
import { RegisterDto, UpdateInstanceDto } from '../../contract/registry/inputs.js';
import { fieldsAbout, REGISTRY, type TrafficSource } from '../../contract/registry/registry.js';
import { LeasedRegistration } from '../leased-registration.js';
import { routesOf } from '../routes.js';
import { endLease, type RoleContext, untilAnswered } from './retries.js';

/**
 * A leased registration as the SDK hands it to a program, which must not notice whether it has a session or a lease. So its calls wait
 * while no platform is reachable, it can drain, and it throws the errors of the registry library. Only the SDK loads this part.
 */
export class ServiceRegistration extends LeasedRegistration implements Registration {
  readonly #context: RoleContext;
  readonly #region: string | undefined;
  /** Writes go one after the other, or a repeated one could overtake a newer one. */
  #writes: Promise<unknown> = Promise.resolve();

  /** The spec must have an id, so that a repeated request replaces its own first attempt. @throws InvalidInstanceError, ProblemError */
  static async register(
    context: RoleContext,
    spec: InstanceSpec,
    region: string | undefined,
    signal: AbortSignal,
    traffic?: TrafficSource,
  ): Promise<ServiceRegistration> {
    const { connection, logger } = context;
    const { id, service } = spec;
    const onError = limitLog(connection.clock, (error: unknown) =>
      logger('warn', 'failed to renew the registration, will retry', { service, id, cause: describeError(error) }),
    );
    try {
      const registration = new ServiceRegistration(context, spec, region);
      await untilAnswered(connection, signal, () => registration.start({ onError, signal, traffic }));
      return registration;
    } catch (error) {
      throw libraryErrorOf(error);
    }
  }

  private constructor(context: RoleContext, spec: InstanceSpec, region: string | undefined) {
    super(context.connection, spec.service, fieldsAbout(RegisterDto, inRegion(spec, region)));
    this.#context = context;
    this.#region = region;
  }

  override async update(patch: InstancePatch, call?: CallOptions): Promise<void> {
    checkInstanceFields(patch);
    if (patch.uriSpec !== undefined) throw new InvalidInstanceError('uriSpec', 'requires a direct connection');
    const own = withOwnStatus(patch, this.instance.status);
    // Only the fields that an update accepts are sent, because a patch may be a copy of the instance, which has further fields.
    const fields = Object.entries(own.metadata === undefined ? own : inRegion(own, this.#region));
    const body = Object.fromEntries(fields.filter(([name]) => fieldsOf(UpdateInstanceDto).has(name)));
    await this.#write(call, (signal) => super.update(body, { signal }));
  }

  override report(check: string, report: CheckReport, call?: CallOptions): Promise<void> {
    return this.#write(call, (signal) => super.report(check, report, { signal }));
  }

  drain(options: DrainOptions): Promise<void> {
    const { connection, logger } = this.#context;
    const { id, service } = this.instance;
    const { confirmations } = routesOf(connection, REGISTRY);
    const dependencies: DrainDependencies = {
      ask: (signal = this.left) => untilAnswered(connection, signal, () => confirmations({ service, id }, { signal })),
      // One failed request proves no outage, because another platform may answer the next.
      isReachable: () => this.isRegistered,
      left: this.left,
      timers: connection.clock,
      logger,
    };
    return drainRegistration(this, dependencies, options);
  }

  override async leave(): Promise<void> {
    const { id, service } = this.instance;
    if (!this.left.aborted) await endLease(this.#context, { service, id }, () => super.leave());
  }

  #write(call: CallOptions = {}, send: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { connection } = this.#context;
    const subject = `the registration of ${this.instance.id}`;
    return withinTimeout({ timers: connection.clock }, subject, call, async (limit) => {
      const { release, signal } = linkSignals(this.left, limit.signal);
      const written = this.#writes.then(() => untilAnswered(connection, signal, () => send(signal)));
      this.#writes = written.catch(() => undefined);
      try {
        await unlessAborted(written, signal);
      } catch (error) {
        throw this.left.aborted ? new RegistryClosedError(subject) : libraryErrorOf(error);
      } finally {
        release();
      }
    });
  }
}

function libraryErrorOf(error: unknown): unknown {
  const [first] = (isProblem(error, 'invalid-input') && error.extras.errors) || [];
  return first === undefined ? error : new InvalidInstanceError(first.field, first.message);
}
