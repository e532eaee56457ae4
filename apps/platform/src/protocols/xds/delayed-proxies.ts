import { HostClock } from '@corral/timing';
import type { DiscoveryMessage, Proxy } from '@corral/xds';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';

/** Longer errors of proxies are cut in the log. */
const ERROR_LENGTH_MAX = 200;
/** A proxy in a loop must not fill the log. */
const WARNING_INTERVAL_MS = 10_000;

/** Tells operators of proxies that send too many messages. */
@Injectable()
export class DelayedProxies {
  #messageCount = 0;
  #warnsAgainAtMs = -Infinity;

  constructor(
    @Inject(LOG) private readonly log: Logger,
    private readonly clock: HostClock,
    metrics: PlatformMetrics,
  ) {
    const help = 'Messages that had to wait because their proxies send too many.';
    metrics.counter('proxy_messages_delayed_total', help, () => this.#messageCount);
  }

  /** A message of the proxy has to wait. */
  delayed({ id, namespace }: Proxy, { errorDetail }: DiscoveryMessage): void {
    this.#messageCount += 1;
    const nowMs = this.clock.nowMs();
    if (nowMs < this.#warnsAgainAtMs) return;
    this.#warnsAgainAtMs = nowMs + WARNING_INTERVAL_MS;
    const reason = errorDetail ? 'it rejects resources in a loop' : 'it asks too often';
    const error = errorDetail?.message.slice(0, ERROR_LENGTH_MAX);
    this.log.warn({ proxy: id, namespace, error }, `slowed down proxy: ${reason}`);
  }
}
