import { FailoverProxy, parseAddress } from '@corral/agent';
import { isTransient, unlessMissing } from '@corral/api';
import { CallTimeoutError } from '@corral/client';
import type { GroupStatus } from '@corral/failover';
import { PlatformUnreachableError } from '@corral/platform-client';
import { decodeRecord, encodeRecord, type Logger, messageOf } from '@corral/primitives';
import { FileCopy } from '@corral/recipes/internal';
import { keepTrying } from '@corral/timing';
import { join } from 'node:path';
import { CommandFailedError, UsageError } from '../../command.js';
import { hostLogger } from '../../host/host-logger.js';
import { hostOf } from '../../host/system-host.js';
import type { PlatformOptions } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';
import { withCommandErrors } from './run-agent.js';

/** A host that is silent fails an attempt only after much longer. */
const COPY_AFTER_MS = 3000;

interface ProxyFlags extends PlatformOptions {
  readonly listen: string;
  readonly hold: number;
  readonly maxConnections: number;
  readonly localCopy?: string | undefined;
}

/** Runs the proxy. It listens first and waits for Corral without a limit, because it may start during an outage. */
export function runProxy(group: string, flags: ProxyFlags): Promise<void> {
  const { hold: holdMs, listen: address, localCopy, maxConnections: connectionsMax, ...options } = flags;
  const listen = parseAddress(address);
  if (listen === undefined) throw new UsageError(`--listen must be HOST:PORT, such as 127.0.0.1:6432, not ${address}`);
  const host = hostOf(options);
  const logger = hostLogger(host, 'failover');
  const copy = localCopy === undefined ? undefined : new RouteCopy(localCopy, group, logger);
  return withCommandErrors(host, async (signal) => {
    const proxy = await FailoverProxy.start({ listen, holdMs, connectionsMax, logger, timers: host.clock });
    logger('info', 'listening', { group, host: listen.host, port: listen.port });
    let hasRoute = false;
    const useCopy = async (): Promise<void> => {
      const saved = hasRoute ? undefined : await copy?.read();
      // A status that has arrived meanwhile is newer.
      if (saved === undefined || hasRoute) return;
      hasRoute = true;
      proxy.update(saved);
    };
    const cancelCopy = host.clock.after(COPY_AFTER_MS, () => void useCopy());
    const follow = (): Promise<void> =>
      withApi(options, async ({ failover }) => {
        if ((await failover.status({ group }, { signal }).catch(unlessMissing)) === undefined)
          logger('warn', 'the group has no candidates yet', { group });
        for await (const status of failover.watch({ group }, { signal })) {
          hasRoute ||= !status.stale;
          proxy.update(status);
          copy?.save(status);
        }
      });
    let hasWarned = false;
    const onFailure = async (error: unknown): Promise<void> => {
      if (!isOutage(error)) throw error;
      if (hasWarned) return;
      hasWarned = true;
      logger('warn', 'failed to reach Corral, will retry', { cause: messageOf(error) });
      await useCopy();
    };
    try {
      await keepTrying({ timers: host.clock, signal, onFailure }, follow);
    } finally {
      cancelCopy();
      proxy.close();
    }
  });
}

/** Waiting does not correct a certificate that is not trusted. */
function isOutage(error: unknown): boolean {
  const cause = error instanceof CommandFailedError ? error.cause : undefined;
  if (!isTransient(cause)) return cause instanceof CallTimeoutError;
  return !(cause.cause instanceof PlatformUnreachableError && cause.cause.isUntrusted);
}

/** The last route of a proxy in a file. A failure to read or write it is only logged, because the proxy works without it. */
class RouteCopy {
  readonly #file: FileCopy;
  #saved: string | undefined;
  #writes = Promise.resolve();

  constructor(
    directory: string,
    private readonly group: string,
    private readonly log: Logger,
  ) {
    this.#file = new FileCopy(join(directory, `failover.${encodeURIComponent(group)}.json`));
  }

  save({ active, replication, stale }: GroupStatus): void {
    // In failsafe mode the primary goes on without being listed, as it does when an outage begins.
    if (stale || (active === undefined && replication?.isFailsafe === true)) return;
    const text = encodeRecord({ active, replication });
    if (text === this.#saved) return;
    this.#saved = text;
    this.#writes = this.#writes.then(() => this.#file.write(Buffer.from(text))).catch(this.#warn);
  }

  async read(): Promise<GroupStatus | undefined> {
    const bytes = await this.#file.read().catch(this.#warn);
    const { active, replication } = (bytes && decodeRecord<GroupStatus>(Buffer.from(bytes).toString())) ?? {};
    if (typeof active?.address !== 'string') return undefined;
    this.log('warn', 'using the route of the local copy, which may be outdated', { file: this.#file.name });
    return { group: this.group, active, replication, candidates: [], transitions: [], stale: false };
  }

  readonly #warn = (error: unknown): undefined =>
    void this.log('warn', 'failed to use the local copy', { file: this.#file.name, error: messageOf(error) });
}
