import { ProblemError, type StopAnswer } from '@corral/api';
import { mayStop } from '@corral/api/internal';
import { Registry } from '@corral/registry';
import { Layout } from '@corral/sharding/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import type { Call } from '../../core/operations/call.js';
import { Operation } from '../../core/operations/operation.decorator.js';

const ASK_AGAIN_MS = 1000;

/** Whether an instance may stop. The caller has a role on one service or group only, so the instance must belong to that. */
@Injectable()
export class StopsService {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
  ) {}

  @Operation({ role: 'writer', on: (service: string) => ({ kind: 'service', service }) })
  async mayInstanceStop(call: Call, service: string, id: string, waitMs: number): Promise<StopAnswer> {
    const instances = await this.registry.instances(service, { signal: this.ensemble.deadline() });
    if (instances.some((instance) => instance.id === id)) return this.#ask(call, id, waitMs);
    throw new ProblemError('not-found', `service ${service} has no instance ${id}`);
  }

  @Operation({ role: 'writer', on: (group: string) => ({ kind: 'shard-group', group }) })
  async mayWorkerStop(call: Call, group: string, id: string, waitMs: number): Promise<StopAnswer> {
    const stat = await this.ensemble.client.exists(new Layout(group).worker(id), { signal: this.ensemble.deadline() });
    if (stat !== undefined) return this.#ask(call, id, waitMs);
    throw new ProblemError('not-found', `group ${group} has no worker ${id}`);
  }

  #ask(call: Call, id: string, waitMs: number): Promise<StopAnswer> {
    const endsAtMs = this.ensemble.clock.nowMs() + waitMs;
    return call.whileConnected(async (signal) => {
      for (;;) {
        const answer = await mayStop(this.ensemble.client, id, {
          registry: this.registry,
          signal: this.ensemble.deadline(),
        });
        if (answer.mayStop) return answer;
        if (this.ensemble.clock.nowMs() + ASK_AGAIN_MS >= endsAtMs) {
          throw new ProblemError('conflict', `${id} may not stop: ${answer.reasons.join('; ')}`);
        }
        await this.ensemble.clock.sleep(ASK_AGAIN_MS, signal);
      }
    });
  }
}
