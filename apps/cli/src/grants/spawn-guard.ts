import { killTree } from '@corral/run';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { GuardMessage, StartGuard } from './guard-message.js';
import { monotonicMs } from './machine-clock.js';

const GUARD_FILE = fileURLToPath(new URL('./command-guard.js', import.meta.url));

/** Starts a guard as a child process. */
export const spawnGuard: StartGuard = (command, { env, sharesTerminal }) => {
  const guard = spawn(process.execPath, [GUARD_FILE, sharesTerminal ? 'terminal' : 'group', ...command], {
    detached: !sharesTerminal,
    env,
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });
  let commandPid: number | undefined;
  guard.once('message', (pid: number) => (commandPid = pid));
  return {
    exited: once(guard, 'exit').then(([code]) => {
      // A guard that was killed leaves its command behind.
      if (code === null && commandPid !== undefined) killTree(commandPid, !sharesTerminal);
      return (code as number | null) ?? undefined;
    }),
    send: ({ heldUntilMs, killDelayMs }) => {
      // The machine's clock is read first, so that a freeze between the two readings makes the deadline earlier.
      const message: GuardMessage = { heldUntilMs: monotonicMs() + heldUntilMs - performance.now(), killDelayMs };
      if (guard.connected) guard.send(message, () => undefined);
    },
    signal: (signal) => void guard.kill(signal),
    disconnect: () => {
      if (guard.connected) guard.disconnect();
    },
  };
};
