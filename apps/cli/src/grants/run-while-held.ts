import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import {
  FORWARDED_SIGNALS,
  isForegroundJob,
  isKeyboardSignal,
  killTree,
  onSignals,
  reapOrphans,
} from '@corral/agent/internal';
import type { Fence } from '@corral/client';
import { CommandFailedError, ExitCode } from '../command.js';
import { type GuardMessage, monotonicMs } from './guard-message.js';

const GUARD_FILE = fileURLToPath(new URL('./command-guard.js', import.meta.url));

/** The command gets SIGTERM this part of the session timeout before the session can end, and SIGKILL halfway through it. */
const STOP_MARGIN = 0.1;

/** A lock, a permit or a leadership, kept by a session or by a lease. */
export interface Hold {
  readonly fence: Fence;
  /** Aborts when it is lost. */
  readonly signal: AbortSignal;
  /** Resolves with how long it is surely held from now on, of the whole lifetime of its session or lease. */
  confirm(signal: AbortSignal): Promise<{ leftMs: number; lifetimeMs: number; againInMs: number }>;
  release(): Promise<void>;
}

/**
 * Runs a command while the grant is held, and resolves with its exit code.
 * @throws CommandFailedError if the grant was lost before the command ended
 */
export async function runWhileHeld(hold: Hold, command: readonly string[]): Promise<number> {
  const { fence, signal } = hold;
  await reapOrphans();
  const sharesTerminal = isForegroundJob();
  const guard = spawn(process.execPath, [GUARD_FILE, sharesTerminal ? 'terminal' : 'group', ...command], {
    detached: !sharesTerminal,
    env: { ...process.env, CORRAL_FENCE: `${fence.token}`, CORRAL_FENCE_PATH: fence.path },
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });
  let commandPid: number | undefined;
  guard.once('message', (pid: number) => (commandPid = pid));
  const stopForwarding = onSignals(FORWARDED_SIGNALS, (received) => {
    if (!sharesTerminal || !isKeyboardSignal(received)) guard.kill(received);
  });
  const stopCommand = (): void => {
    if (guard.connected) guard.disconnect();
  };
  signal.addEventListener('abort', stopCommand, { once: true });
  if (signal.aborted) stopCommand();
  const ended = new AbortController();
  void confirmUntil(ended.signal, hold, guard).then((wasConfirmed) => {
    // The guard would wait for its first deadline without end.
    if (!wasConfirmed) stopCommand();
  });
  try {
    const [code] = (await once(guard, 'exit')) as [number | null];
    // A guard that was killed leaves its command behind.
    if (code === null && commandPid !== undefined) killTree(commandPid, !sharesTerminal);
    if (code !== null && code !== ExitCode.wrapperFailure && !signal.aborted) return code;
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
async function confirmUntil(signal: AbortSignal, hold: Hold, guard: ChildProcess): Promise<boolean> {
  let wasConfirmed = false;
  try {
    for (;;) {
      const { againInMs, leftMs, lifetimeMs } = await hold.confirm(signal);
      const marginMs = lifetimeMs * STOP_MARGIN;
      const heldUntilMs = monotonicMs() + leftMs - marginMs;
      const message: GuardMessage = { heldUntilMs, killDelayMs: marginMs / 2 };
      if (guard.connected) guard.send(message, () => undefined);
      wasConfirmed = true;
      await delay(againInMs, undefined, { signal });
    }
  } catch {
    // The command has ended, or the session, and the grant with it.
    return wasConfirmed;
  }
}
