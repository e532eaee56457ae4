import { type HostsApi, isProblem, ProblemError } from '@corral/api';
import {
  EVACUATION_WORK_MS,
  Evacuations,
  guardedMayStop,
  hostOperations,
  HOSTS,
  type StopGuard,
} from '@corral/api/internal';
import { withinTimeout } from '@corral/client/internal';
import { PlatformJob } from '@corral/presence';
import { Registry } from '@corral/registry';
import { type Caller, mayDo } from '@corral/serving';
import { pauseUnlessAborted } from '@corral/timing';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';
import { EvacuatedHosts } from '../registry/evacuated-hosts.js';

/** Evacuations of hosts, and approvals of stops. */
@Injectable()
export class HostsService extends ApiService<HostsApi> {
  protected readonly operations: Served<HostsApi>;

  constructor(ensemble: Ensemble, registry: Registry, evacuations: Evacuations) {
    super(HOSTS, ensemble);
    this.operations = {
      ...hostOperations(ensemble.client, registry, evacuations),
      mayStop: ({ id, reserveMs }, { call, signal }) =>
        guardedMayStop(ensemble.client, id, { registry, reserveMs, signal }, stopGuard(call.caller, id)),
    };
  }
}

/** A team may ask about the ids of its own services and groups. An id that nothing has may stop, and nothing is reserved for it. */
function stopGuard(caller: Caller, id: string): StopGuard {
  return (roles) => {
    if (roles.length === 0) return { isReserving: false };
    const subjects = roles.map(({ kind, name }) =>
      kind === 'service' ? { kind, service: name } : { kind, group: name },
    );
    if (subjects.every((subject) => mayDo(caller, 'writer', subject))) return { isReserving: true };
    throw new ProblemError(
      'forbidden',
      `asking whether ${id} may stop requires the writer role on each service and group that has this id`,
    );
  };
}

const UNFINISHED_MS = 1000;
/**
 * A finished evacuation is checked again at this interval. Current releases stay off an evacuated host by themselves, so the check finds
 * processes of earlier releases, and a leader that was elected there.
 */
const FINISHED_MS = 15_000;

/**
 * Continues evacuations after the command that started them has exited. The elected platform does the work, and no platform stands for
 * election while there are no evacuations.
 */
@Injectable()
export class EvacuationKeeper implements OnModuleDestroy {
  readonly #end = new AbortController();
  readonly #kept = new Set<string>();
  readonly #job: PlatformJob;
  /** The signal of the last term on this platform. */
  #term: AbortSignal | undefined;

  constructor(
    private readonly ensemble: Ensemble,
    registry: Registry,
    private readonly evacuations: Evacuations,
    private readonly hosts: EvacuatedHosts,
    @Inject(LOG) private readonly log: Logger,
  ) {
    this.#job = new PlatformJob(ensemble.client, {
      // No host can be named `@keepers`. Each step also holds the lock of its host, because the CLI takes steps too.
      path: `${registry.layout.stateRoot}/evacuation-locks/@keepers`,
      run: ({ signal }) => pauseUnlessAborted(ensemble.clock, Infinity, (this.#term = signal)),
      onFailed: (err) => log.warn({ err }, 'failed to stand for the keeper of evacuations'),
    });
    hosts.onRecord((host) => {
      // `#keep` rejects only when the platform stops.
      if (!this.#kept.has(host)) this.#keep(host).catch(() => undefined);
    });
  }

  onModuleDestroy(): void {
    this.#end.abort();
    void this.#job.stop();
  }

  async #keep(host: string): Promise<void> {
    const { ensemble, evacuations, hosts, log } = this;
    if (this.#end.signal.aborted) return;
    this.#kept.add(host);
    this.#job.start();
    for (let lookedAtMs = -Infinity; ;) {
      await ensemble.clock.background.sleep(UNFINISHED_MS, this.#end.signal);
      if (!hosts.has(host)) break;
      if (hosts.isFinished(host) && ensemble.clock.nowMs() - lookedAtMs < FINISHED_MS) continue;
      if (!ensemble.isConnected || this.#term?.aborted !== false) continue;
      const limit = { signal: this.#term, timeoutMs: EVACUATION_WORK_MS };
      await withinTimeout(ensemble.client.lifetime, 'evacuation', limit, (call) =>
        evacuations.resume(host, call),
      ).catch((err: unknown) => {
        if (!limit.signal.aborted && !isProblem(err, 'not-found'))
          log.warn({ host, err }, 'failed to continue evacuation');
      });
      lookedAtMs = ensemble.clock.nowMs();
    }
    this.#kept.delete(host);
    if (this.#kept.size === 0) await this.#job.stop();
  }
}
