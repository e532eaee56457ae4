import { isProblem } from '@corral/api';
import { EVACUATION_WORK_MS, Evacuations } from '@corral/api/internal';
import { withinTimeout } from '@corral/client/internal';
import { Registry } from '@corral/registry';
import { Inject, Injectable, type OnModuleDestroy } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { EvacuatedHosts } from '../registry/evacuated-hosts.js';

const UNFINISHED_MS = 1000;
/** Current releases stay off an evacuated host by themselves. This finds the others, and a leader that was elected there. */
const FINISHED_MS = 15_000;

/** Carries evacuations on without their command. One platform looks after each host; without evacuations, none does any work. */
@Injectable()
export class EvacuationKeeper implements OnModuleDestroy {
  readonly #end = new AbortController();
  readonly #kept = new Set<string>();

  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly evacuations: Evacuations,
    private readonly hosts: EvacuatedHosts,
    @Inject(LOG) private readonly log: Logger,
  ) {
    hosts.onRecord((host) => {
      // It rejects only when the platform stops.
      if (!this.#kept.has(host)) this.#keep(host).catch(() => undefined);
    });
  }

  onModuleDestroy(): void {
    this.#end.abort();
  }

  async #keep(host: string): Promise<void> {
    const { ensemble, evacuations, hosts, log } = this;
    const { membership } = this.registry;
    const limit = { signal: this.#end.signal, timeoutMs: EVACUATION_WORK_MS };
    this.#kept.add(host);
    for (let lookedAtMs = -Infinity; ;) {
      await ensemble.clock.background.sleep(UNFINISHED_MS, limit.signal);
      if (!hosts.has(host)) break;
      if (hosts.isFinished(host) && ensemble.clock.nowMs() - lookedAtMs < FINISHED_MS) continue;
      if (!ensemble.isConnected || (membership.ownerOf(`evacuation/${host}`) ?? membership.id) !== membership.id)
        continue;
      await withinTimeout(ensemble.client.lifetime, 'evacuation', limit, (call) =>
        evacuations.resume(host, call),
      ).catch((err: unknown) => {
        if (!limit.signal.aborted && !isProblem(err, 'not-found'))
          log.warn({ host, err }, 'failed to continue evacuation');
      });
      lookedAtMs = ensemble.clock.nowMs();
    }
    this.#kept.delete(host);
  }
}
