import type { Command } from '@commander-js/extra-typings';
import { type Hold, type Holdable, isProblem, ProblemError } from '@corral/api';
import { CallTimeoutError } from '@corral/client';
import { FORWARDED_SIGNALS, isKeyboardSignal } from '@corral/run';
import type { HostClock } from '@corral/timing';
import { constants } from 'node:os';
import { notes } from '../../command-line/command-table.js';
import { durationMs, durationText } from '../../command-line/parsers.js';
import { CommandFailedError, Exit, ExitCode, UsageError } from '../../command.js';
import type { Guard } from '../../grants/guard-message.js';
import { whyUnstoppable } from '../../grants/other-user.js';
import type { CommandHost } from '../../host/command-host.js';
import { hostOf } from '../../host/system-host.js';
import { type PlatformOptions, platformUrlsOf, viaPlatform } from '../../platform/platform-options.js';
import { withApi } from '../../platform/with-api.js';

/** Signals that end a wait. */
const ENDING_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;

const HOW = `COMMAND gets the fencing token as CORRAL_FENCE, and the znode of the holder as
CORRAL_FENCE_PATH. When the hold may end soon, it gets SIGTERM, and then SIGKILL,
so that it ends before another process begins. Signals to corral are forwarded to it.`;

const EXIT_CODES = {
  [ExitCode.failure]: 'and others below 124: that of COMMAND',
  [ExitCode.waitTimeout]: 'timed out waiting',
  [ExitCode.wrapperFailure]: 'no connection, or the grant was lost',
  [ExitCode.commandNotExecutable]: 'COMMAND cannot be started',
  [ExitCode.commandNotFound]: 'COMMAND does not exist',
  [ExitCode.signalled]: '+N, signal N ended COMMAND',
};

/** Adds `run`, without its action. */
export const runOf = (group: Command, { example, what }: { readonly example: string; readonly what: string }) =>
  viaPlatform(group.command('run'))
    .summary(`run a command while holding it`)
    .description(`${what}\n\n${HOW}`)
    .usage('[options] NAME -- COMMAND')
    .argument('<name>', 'what to hold; or the path of a znode that begins with /')
    .argument('<command...>', 'what to run, with its arguments')
    .option('--timeout <duration>', 'maximum time to wait', durationMs)
    .option('--lease <duration>', 'how long it stays held after a crash or in an outage: 3s to 5m; 20s', durationMs)
    .addHelpText('after', notes({ examples: [example], exitCodes: EXIT_CODES }));

/** Waits for the grant, runs the command, and ends with its exit code. */
export async function runHolding(
  options: PlatformOptions & {
    readonly timeout?: number | undefined;
    readonly permits?: number;
    readonly lease?: number | undefined;
  },
  { kind, name }: Holdable,
  command: readonly string[],
): Promise<never> {
  const { lease: ttlMs, permits, timeout } = options;
  if (ttlMs !== undefined && (ttlMs < 3000 || ttlMs > 300_000))
    throw new UsageError(`--lease is ${durationText(ttlMs)}; allowed: 3s to 5m`);
  if (ttlMs !== undefined && platformUrlsOf(options) === undefined)
    throw new UsageError('--lease works only through a platform; remove it, or set --url or CORRAL_URL');
  const obstacle = whyUnstoppable(command);
  if (obstacle !== undefined) throw new CommandFailedError(obstacle, { exitCode: ExitCode.wrapperFailure });
  const host = hostOf(options);
  const startedMs = host.clock.nowMs();
  const exitCode = await withApi({ ...options, connectTimeoutMs: timeout }, async (api) => {
    const hold = await waitFor(
      host,
      name.startsWith('/') ? name : `/${kind}s/${name}`,
      timeout,
      startedMs,
      (waitMs, signal) => api.coordination.acquire({ kind, name, permits, ttlMs, waitMs }, { signal }),
    );
    try {
      return await runWhileHeld(host, hold, command);
    } finally {
      await hold.release().catch((error: unknown) => {
        if (platformUrlsOf(options) === undefined || isProblem(error, 'not-found')) return;
        const wait = 'the next in line may wait a whole --lease, counted from when Corral answers again';
        host.writeError(`corral: failed to release ${name}; ${wait}\n`);
      });
    }
  }).catch(asWrapperFailure);
  throw new Exit(exitCode);
}

/** Exit codes below 124 belong to the command that is run. */
function asWrapperFailure(error: unknown): never {
  if (!(error instanceof CommandFailedError) || error.exitCode !== ExitCode.failure) throw error;
  throw new CommandFailedError(error.message, { cause: error, exitCode: ExitCode.wrapperFailure });
}

/** Waits for the grant. A signal ends the wait, and with it the place in line. */
async function waitFor(
  { clock, processes }: CommandHost,
  path: string,
  timeoutMs: number | undefined,
  startedMs: number,
  acquire: (waitMs: number | undefined, signal: AbortSignal) => Promise<Hold>,
): Promise<Hold> {
  const stopping = new AbortController();
  const stop = (signal: NodeJS.Signals): void => {
    const exitCode = ExitCode.signalled + constants.signals[signal];
    stopping.abort(new CommandFailedError(`stopped waiting for ${path}: ${signal}`, { exitCode }));
  };
  const stopHandling = processes.onSignals(ENDING_SIGNALS, stop);
  try {
    // Connecting has taken its part of the time.
    const leftMs = timeoutMs && Math.max(1, Math.round(startedMs + timeoutMs - clock.nowMs()));
    return await acquire(leftMs, stopping.signal);
  } catch (error) {
    const isOver =
      isProblem(error, 'held') || (error instanceof ProblemError && error.cause instanceof CallTimeoutError);
    if (!isOver) throw error;
    const message = `gave up waiting for ${path} after ${timeoutMs} ms`;
    throw new CommandFailedError(message, { exitCode: ExitCode.waitTimeout });
  } finally {
    stopHandling();
  }
}

/** The command gets SIGTERM this part of the session timeout before the session can end, and SIGKILL halfway through it. */
const STOP_MARGIN = 0.1;

/**
 * Runs a command while the grant is held, and resolves with its exit code.
 * @throws CommandFailedError if the grant was lost before the command ended
 */
async function runWhileHeld(host: CommandHost, hold: Hold, command: readonly string[]): Promise<number> {
  const { fence, signal } = hold;
  const { clock, processes } = host;
  await processes.reapOrphans();
  const sharesTerminal = processes.isForegroundJob();
  const env = { ...process.env, CORRAL_FENCE: `${fence.token}`, CORRAL_FENCE_PATH: fence.path };
  const guard = host.startGuard(command, { env, sharesTerminal });
  const stopForwarding = processes.onSignals(FORWARDED_SIGNALS, (received) => {
    if (!sharesTerminal || !isKeyboardSignal(received)) guard.signal(received);
  });
  const stopCommand = (): void => guard.disconnect();
  signal.addEventListener('abort', stopCommand, { once: true });
  if (signal.aborted) stopCommand();
  const ended = new AbortController();
  void confirmUntil(ended.signal, hold, guard, clock).then((wasConfirmed) => {
    // The guard would wait for its first deadline without end.
    if (!wasConfirmed) stopCommand();
  });
  try {
    const code = await guard.exited;
    if (code !== undefined && code !== ExitCode.wrapperFailure && !signal.aborted) return code;
    throw new CommandFailedError(`stopped the command: lost ${fence.path}`, { exitCode: ExitCode.wrapperFailure });
  } finally {
    ended.abort();
    stopForwarding();
    signal.removeEventListener('abort', stopCommand);
  }
}

/**
 * Tells the guard how long the grant is surely held, so that the command is stopped in time even while this process is stopped. Resolves
 * with whether it did so at least once.
 */
async function confirmUntil(signal: AbortSignal, hold: Hold, guard: Guard, clock: HostClock): Promise<boolean> {
  let wasConfirmed = false;
  try {
    for (;;) {
      const { againInMs, heldUntilMs, lifetimeMs } = await hold.confirm(signal);
      const marginMs = lifetimeMs * STOP_MARGIN;
      guard.send({ heldUntilMs: heldUntilMs - marginMs, killDelayMs: marginMs / 2 });
      wasConfirmed = true;
      await clock.sleep(againInMs, signal);
    }
  } catch {
    // The command has ended, or the session, and the grant with it.
    return wasConfirmed;
  }
}
