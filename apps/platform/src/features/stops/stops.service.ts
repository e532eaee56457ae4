import { ProblemError, type StopAnswer } from '@corral/api';
import {
  DurationField,
  type Feature,
  guardedMayStop,
  INSTANCE_NAME,
  type InstanceRef,
  NAME,
  type Operation,
  SERVICE_PATH,
  type ShardGroupRef,
  type StopGuard,
  theService,
  theShardGroup,
} from '@corral/api/internal';
import { Registry } from '@corral/registry';
import { type Caller, mayDo } from '@corral/serving';
import { Layout } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import type { Call } from '../../core/operations/call.js';

const ASK_AGAIN_MS = 1000;

class MayStopQuery {
  @DurationField({
    description: 'How long to wait for approval: 500ms, 30s or milliseconds. Default: no wait',
    optional: true,
    example: '25s',
    max: 300_000,
  })
  readonly wait?: number;
}

/** These routes are for preStop hooks, so a refusal is an error status. */
export interface StopOperations {
  readonly mayInstanceStop: Operation<InstanceRef & MayStopQuery, StopAnswer>;
  readonly mayWorkerStop: Operation<ShardGroupRef & { readonly id: string } & MayStopQuery, StopAnswer>;
}

export const STOPS: Feature<StopOperations> = {
  name: 'stops',
  tag: 'registry',
  operations: {
    mayInstanceStop: {
      id: 'mayStopInstance',
      summary: 'Request approval to stop an instance',
      http: `POST ${SERVICE_PATH}/instances/{id}/may-stop`,
      query: MayStopQuery,
      names: { service: INSTANCE_NAME, id: INSTANCE_NAME },
      role: 'writer',
      on: theService,
    },
    mayWorkerStop: {
      id: 'mayStopWorker',
      summary: 'Request approval to stop a shard worker',
      http: 'POST /v1/sharding/{group}/workers/{id}/may-stop',
      tag: 'sharding',
      query: MayStopQuery,
      names: { group: NAME, id: NAME },
      role: 'writer',
      on: theShardGroup,
    },
  },
};

/**
 * Decides whether an instance may stop. The caller is authorized for only one service or group, so the instance must belong to that one.
 */
@Injectable()
export class StopsService extends ApiService<StopOperations> {
  protected readonly operations: Served<StopOperations> = {
    mayInstanceStop: async ({ id, service, wait = 0 }, { call, signal }) => {
      const instances = await this.registry.instances(service, { signal });
      if (instances.some((instance) => instance.id === id)) return this.#ask(call, id, wait);
      throw new ProblemError('not-found', `service ${service} has no instance ${id}`);
    },
    mayWorkerStop: async ({ group, id, wait = 0 }, { call, signal }) => {
      const stat = await this.ensemble.client.exists(new Layout(group).worker(id), { signal });
      if (stat !== undefined) return this.#ask(call, id, wait);
      throw new ProblemError('not-found', `group ${group} has no worker ${id}`);
    },
  };

  constructor(
    ensemble: Ensemble,
    private readonly registry: Registry,
  ) {
    super(STOPS, ensemble);
  }

  #ask(call: Call, id: string, waitMs: number): Promise<StopAnswer> {
    const endsAtMs = this.ensemble.clock.nowMs() + waitMs;
    return call.whileConnected(async (signal) => {
      for (;;) {
        const options = { registry: this.registry, signal: this.ensemble.deadline() };
        const answer = await guardedMayStop(this.ensemble.client, id, options, withoutOtherTeams(call.caller));
        if (answer.mayStop) return answer;
        if (this.ensemble.clock.nowMs() + ASK_AGAIN_MS >= endsAtMs) {
          throw new ProblemError('conflict', `${id} may not stop: ${answer.reasons.join('; ')}`);
        }
        await this.ensemble.clock.sleep(ASK_AGAIN_MS, signal);
      }
    });
  }
}

/**
 * The route has said whose process is meant, so an equal id in another team's service must not make its hook fail. A token that may write no
 * service does not tell which ones are its team's, so all are judged.
 */
function withoutOtherTeams(caller: Caller): StopGuard {
  const writesServices = caller.grants.some(
    ({ services }) => services !== undefined && mayDo(caller, 'writer', { kind: 'service', service: services }),
  );
  if (!writesServices) return () => ({ isReserving: true });
  return (roles) => ({
    isReserving: true,
    foreignServices: roles
      .filter(({ kind, name }) => kind === 'service' && !mayDo(caller, 'writer', { kind, service: name }))
      .map(({ name }) => name),
  });
}
