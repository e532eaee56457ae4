import { FORWARDED_SIGNALS, isKeyboardSignal } from '@corral/run';
import type { Hold } from '@corral/api';
import type { HostClock } from '@corral/timing';
import { CommandFailedError, ExitCode } from '../command.js';
import type { CommandHost } from '../host/command-host.js';
import type { Guard } from './guard-message.js';

/** The command gets SIGTERM this part of the session timeout before the session can end, and SIGKILL halfway through it. */
const STOP_MARGIN = 0.1;

/**
 * Runs a command while the grant is held, and resolves with its exit code.
 * @throws CommandFailedError if the grant was lost before the command ended
 */
export async function runWhileHeld(host: CommandHost, hold: Hold, command: readonly string[]): Promise<number> {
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
