import type { Client } from '@corral/client';
import { isLanesService, ordinaryServiceOf } from '@corral/primitives';
import {
  InstanceExistsError,
  InvalidInstanceError,
  LeaseNotFoundError,
  matchesFilter,
  Registry,
  RegistryClosedError,
  RegistryError,
  type RegistryOptions,
  type ServiceInstance,
} from '@corral/registry';
import { type LocalCaller, PLAIN_WATCH, readClaims, readLanes, takesWork } from '@corral/registry/internal';
import { inBatches, unlessAborted } from '@corral/timing';
import { validateInput } from '../contract/input/validate-input.js';
import { invalidField, ProblemError } from '../contract/problem.js';
import type { CallerProgress } from '../contract/registry/caller-progress.js';
import { CheckReportDto, RegisterDto, UpdateInstanceDto, WatchFilterDto } from '../contract/registry/inputs.js';
import {
  fieldsAbout,
  type InstanceRef,
  REGISTRY,
  type RegistryApi,
  type RegistryOperations,
} from '../contract/registry/registry.js';
import type { ServiceCounts } from '../contract/registry/responses.js';
import { answerTraffic } from '../traffic/answer-traffic.js';
import { type Actor, type DirectCall, DirectCalls, type DirectParts, type Implementation } from './calls.js';
import { changeAvailability } from './instances/change-availability.js';
import { storeReport } from './instances/write-result.js';

export const openRegistry = (client: Client, options: RegistryOptions): Registry => new Registry(client, options);

interface ListedInstances {
  readonly service: string;
  readonly instances: readonly ServiceInstance[];
}

export function countsOf(
  all: readonly ListedInstances[],
  { healthy, metadata, tags }: WatchFilterDto,
  isOffered: (instance: ServiceInstance) => boolean = () => true,
): ServiceCounts {
  const services = all.flatMap(({ instances, service }) => {
    const found = instances.filter(
      (each) => matchesFilter(each, { metadata, tags }) && (healthy !== true || (takesWork(each) && isOffered(each))),
    );
    const isListed = found.length > 0 || (healthy ?? metadata ?? tags) === undefined;
    if (!isListed) return [];
    const working = found.filter(takesWork);
    const localOnly = working.filter((each) => !isOffered(each)).length;
    return { service, healthy: working.length, instances: found.length, ...(localOnly > 0 && { localOnly }) };
  });
  return { services };
}

/** `checkRemoval` gets each hidden service of a lane before any is changed, and throws to refuse its removal. */
export function registryOperations(
  { client, journal }: DirectParts,
  registry: Registry,
  checkRemoval: (hiddenService: string) => void = () => undefined,
): Implementation<RegistryOperations> {
  /** Records a change in the journal, and waits until later reads show it. A failed wait is ignored, because the change has been made. */
  const changed = async ({ id, service }: InstanceRef, { actor, signal }: DirectCall, verb: string): Promise<void> => {
    if (!isLanesService(service))
      journal.record({ kind: 'service', name: service, text: `${verb} static instance ${id}` }, actor.name);
    await unlessAborted(registry.caughtUp(service, id), signal).catch(() => undefined);
  };
  return {
    services: async (_request, { signal }) => ({ services: await registry.services({ signal }) }),
    counts: async (filter, { signal }) => {
      const read = async (service: string): Promise<ListedInstances> => ({
        service,
        instances: await registry.instances(service, { signal }),
      });
      return countsOf(await inBatches(await registry.services({ signal }), read), filter);
    },
    callers: ({ service }, { signal }) => registry.callers(service, { signal }),
    callGraph: (_request, { signal }) => registry.callGraph({ signal }),
    confirmations: async ({ id, service }, { signal }) => {
      // The instance must exist. No caller uses a mistyped id, so all callers would confirm its drain.
      await reportingInstance(client, registry, { id, service }, signal);
      return registry.surveys.confirmations(service, [id], { signal });
    },
    lanes: async (_request, { signal }) => ({ members: await readLanes(client, registry, { signal }) }),
    removeLane: async ({ lane }, { actor, signal }) => {
      const claims = await readClaims(client, registry, lane, { signal });
      const hidden = [...new Set(claims.map(({ service }) => service))];
      for (const service of hidden) checkRemoval(service);
      for (const { id, service } of claims) await registry.deregisterStatic(service, id, { signal });
      const services = hidden.map(ordinaryServiceOf).sort();
      for (const name of services) journal.record({ kind: 'service', name, text: `removed lane ${lane}` }, actor.name);
      return { services };
    },
    registerStatic: async (spec, call) => {
      const instance = await registry.registerStatic(spec, { signal: call.signal });
      await changed(instance, call, 'registered');
      return instance;
    },
    deregisterStatic: async (which, call) => {
      if (!(await registry.deregisterStatic(which.service, which.id, { signal: call.signal }))) throw noInstance(which);
      await changed(which, call, 'deregistered');
    },
    changeAvailability: async ({ id, service, ...change }, { actor, signal }) => {
      const changing = changeAvailability(
        client,
        registry,
        { id, service },
        { ...change, author: actor.name, signal },
        (act) => journal.record(act, actor.name),
      );
      if (!(await unlessAborted(changing, signal))) throw noInstance({ id, service });
      const view = registry.observe(service);
      try {
        await view.ready({ signal });
        const instance = await unlessAborted(registry.caughtUp(service, id), signal);
        if (instance === undefined) throw new ProblemError('not-found', `instance ${id} of ${service} has just left`);
        return instance;
      } finally {
        view.close();
      }
    },
    reportCheck: async ({ check, leaseId, health, reason, ...which }, { signal }) => {
      const instance = await reportingInstance(client, registry, { ...which, leaseId }, signal);
      await unlessAborted(storeReport(client, registry, instance, check, { health, reason }), signal);
    },
  };
}

/** The instance that a report is about, as the ensemble has it now. @throws ProblemError */
export async function reportingInstance(
  client: Client,
  registry: Registry,
  { id, leaseId, service }: InstanceRef & { readonly leaseId?: string | undefined },
  signal: AbortSignal | undefined,
): Promise<ServiceInstance> {
  const view = registry.observe(service);
  try {
    await Promise.all([view.ready({ signal }), client.sync(registry.layout.root, { signal })]);
    const instance = await unlessAborted(registry.caughtUp(service, id), signal);
    if (instance === undefined || instance.preserved === true) throw noInstance({ id, service });
    if (leaseId === undefined || leaseId === instance.lease?.leaseId) return instance;
    throw new ProblemError('conflict', `instance ${id} of ${service} was registered again: this lease is over`);
  } finally {
    view.close();
  }
}

export function directRegistry(parts: DirectParts, actor: Actor, registry: Registry): RegistryApi {
  const calls = new DirectCalls(parts.client, actor, registryProblem);
  return {
    ...calls.operations(REGISTRY, registryOperations(parts, registry)),
    instances: (request, { isObserver: _isObserver, ...options } = {}) =>
      calls.run('listInstances', options, (signal) =>
        registry.instances(request.service, { filter: fieldsAbout(WatchFilterDto, request), signal }),
      ),
    watch: (request, { onStale, progress, signal } = {}) =>
      calls.watch(onStale, () => {
        const filter = fieldsAbout(WatchFilterDto, request);
        return registry.watchFor(progress === undefined ? PLAIN_WATCH : callerOf(progress), request.service, {
          filter: Object.keys(filter).length === 0 ? undefined : filter,
          signal,
        });
      }),
    register: (request, { onError: _onError, traffic, ...options } = {}) =>
      calls.run('registerInstance', options, async (signal) => {
        const { ttlMs: _ttlMs, ...fields } = fieldsAbout(RegisterDto, request);
        const registration = await registry.register({ ...fields, service: request.service }, { signal });
        if (traffic !== undefined) answerTraffic(parts.client, registry.layout, registration.instance, traffic);
        return {
          get instance() {
            return registration.instance;
          },
          onChange: (listener) => registration.onChange(listener),
          update: (patch, call) =>
            calls.run('updateInstance', call, (limit) =>
              registration.update({ ...validateInput(UpdateInstanceDto, patch) }, { signal: limit }),
            ),
          report: (check, report, call) =>
            calls.run('reportCheck', call, (limit) =>
              registration.report(check, validateInput(CheckReportDto, report), { signal: limit }),
            ),
          leave: (call) => calls.run('deregisterInstance', call, (limit) => unlessAborted(registration.leave(), limit)),
        };
      }),
  };
}

function callerOf(progress: CallerProgress): LocalCaller {
  return {
    kind: progress.kind,
    identity: progress.identity,
    describe: ({ ids, isDrained }) => {
      const { confirms, released, revision } = progress.state;
      return { confirms, revision, hasReleased: isDrained && ids.every((id) => released.includes(id)) };
    },
  };
}

export function noInstance({ id, service }: InstanceRef): ProblemError {
  return new ProblemError('not-found', `service ${service} has no instance ${id}`);
}

export function registryProblem(error: unknown): ProblemError | undefined {
  if (!(error instanceof RegistryError)) return undefined;
  const cause = { cause: error };
  if (error instanceof InvalidInstanceError) return invalidField(error.field, error.reason, error);
  if (error instanceof InstanceExistsError) return new ProblemError('conflict', error.message, cause);
  if (error instanceof LeaseNotFoundError) return new ProblemError('not-found', error.message, cause);
  if (error instanceof RegistryClosedError) return new ProblemError('stopping', error.message, cause);
  return new ProblemError('ensemble-refused', error.message, cause);
}
