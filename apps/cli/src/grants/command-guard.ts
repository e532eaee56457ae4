/** The parent process of a command that runs while a grant is held. It also stops the command when `corral` disconnects or dies. */
import { FORWARDED_SIGNALS, isKeyboardSignal, type StartedProcess, systemProcesses } from '@corral/run';
import { ExitCode } from '../command.js';
import { reportCrashes } from '../report-crash.js';
import type { GuardMessage } from './guard-message.js';
import { GuardedCommand } from './guarded-command.js';
import { monotonicMs } from './machine-clock.js';
import { killOthers } from './other-user.js';

const SCAN_MS = 500;

reportCrashes();
const [mode, ...command] = process.argv.slice(2);
const sharesTerminal = mode === 'terminal';
const guarded = new GuardedCommand({
  timers: { nowMs: monotonicMs, setTimeout, clearTimeout: (timer) => clearTimeout(timer as NodeJS.Timeout) },
  start: startCommand,
  killOthers,
  warn: (message) => console.error(`corral: ${message}`),
  onExit: (code) => process.exit(code),
});

// Without a command, the guard ends when `corral` disconnects.
process.exitCode = ExitCode.wrapperFailure;

process.on('message', (message: GuardMessage) => {
  if (process.connected) guarded.confirm(message);
});
process.once('disconnect', () => guarded.stop());

function startCommand(): StartedProcess {
  // Before the command starts: the first signal may come at once, and would end a guard that does not listen.
  systemProcesses.onSignals(FORWARDED_SIGNALS, (signal) => {
    if (sharesTerminal && isKeyboardSignal(signal)) guarded.noteSignal(signal);
    else guarded.signal(signal);
  });
  // Ctrl-Z suspends the others. The guard must stay awake to end the command before the grant does.
  systemProcesses.onSignals(['SIGTSTP', 'SIGTTIN', 'SIGTTOU'], () => undefined);
  const started = systemProcesses.start(command, { sharesTerminal });
  // In a terminal the command has no group of its own, so a child that Ctrl-C orphans is found only if a scan has seen it before.
  if (sharesTerminal) setInterval(() => started.observeProcesses(), SCAN_MS).unref();
  if (started.pid !== undefined) process.send?.(started.pid, () => undefined);
  void started.exited.then(({ description, hasStarted }) => {
    if (!hasStarted) console.error(`corral: ${description}`);
  });
  return started;
}
