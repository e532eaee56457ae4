import { AgentSetupError, type DriverName, readAgentConfig, runFailoverAgent } from '@corral/agent';
import { Client, InvalidOptionError } from '@corral/client';
import { newProcessIdentity } from '@corral/recipes';
import { CommandFailedError, UsageError } from '../../command.js';
import { connectOptionsOf } from '../../ensemble/connect-options.js';
import type { ConnectionOptions } from '../../ensemble/connection-options.js';
import { inWords } from '../../ensemble/errors-in-words.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import type { CommandHost } from '../../host/command-host.js';
import { hostLogger } from '../../host/host-logger.js';
import { hostOf } from '../../host/system-host.js';

/**
 * Runs the agent. Unlike other commands, it waits for the ensemble without a limit, because the agent may start first after a power cut.
 */
export function runAgent(
  group: string,
  options: ConnectionOptions & { readonly driver: DriverName; readonly config: string },
): Promise<void> {
  const host = hostOf(options);
  const logger = hostLogger(host, 'failover');
  return withCommandErrors(host, async (signal) => {
    const { sessionTimeoutMs, ...config } = readAgentConfig(options.config, { driver: options.driver, group, logger });
    const client = new Client({ ...connectOptionsOf(options), readOnly: false, sessionTimeoutMs, logger }).start();
    client.onState((state) => {
      if (state !== 'connected' || client.sessionTimeoutMs === sessionTimeoutMs) return;
      logger('warn', 'the ensemble granted another session timeout', {
        asked: sessionTimeoutMs,
        granted: client.sessionTimeoutMs,
      });
    });
    const restarting = new AbortController();
    const stopHandling = host.processes.onSignals(['SIGUSR2'], () => restarting.abort());
    try {
      const { host: machine, incarnation } = newProcessIdentity();
      await runFailoverAgent(client, {
        ...config,
        candidate: { ...config.candidate, host: machine, incarnation },
        signal,
        restartSignal: restarting.signal,
      });
    } finally {
      await client.close().finally(stopHandling);
    }
  });
}

export async function withCommandErrors(host: CommandHost, run: (signal: AbortSignal) => Promise<void>): Promise<void> {
  try {
    await untilStopped(host, run);
  } catch (error) {
    if (error instanceof InvalidOptionError) throw new UsageError(error.message);
    throw error instanceof AgentSetupError ? new CommandFailedError(error.message, { cause: error }) : inWords(error);
  }
}
