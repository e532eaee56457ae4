/**
 * The parent of a command that runs while a grant is held. The guard stops the command and its children when `corral` disconnects or dies,
 * and when `corral` has not confirmed the grant in time. It starts the command at the first confirmation, so that there is always a deadline.
 */
import { FORWARDED_SIGNALS, isKeyboardSignal, onSignals, SupervisedProcess } from '@corral/agent/internal';
import { ExitCode } from '../command.js';
import { reportCrashes } from '../report-crash.js';
import { type GuardMessage, monotonicMs } from './guard-message.js';

reportCrashes();
const [mode, ...command] = process.argv.slice(2);
const sharesTerminal = mode === 'terminal';
let child: SupervisedProcess | undefined;
let killDelayMs = 0;
let deadline: NodeJS.Timeout | undefined;
let isStopped = false;

// Without a command, the guard ends when `corral` disconnects.
process.exitCode = ExitCode.wrapperFailure;

process.on('message', (message: GuardMessage) => {
  const leftMs = (): number => Math.max(message.heldUntilMs - monotonicMs(), 0);
  if (isStopped || !process.connected || (child === undefined && leftMs() === 0)) return;
  child ??= startCommand();
  killDelayMs = message.killDelayMs;
  clearTimeout(deadline);
  deadline = setTimeout(stopCommand, leftMs());
});
process.once('disconnect', stopCommand);

function startCommand(): SupervisedProcess {
  // Before the command starts: the first signal may come at once, and would end a guard that does not listen.
  onSignals(FORWARDED_SIGNALS, (signal) => {
    if (!sharesTerminal || !isKeyboardSignal(signal)) started.signalAll(signal);
  });
  // Ctrl-Z suspends the others. The guard must stay awake to end the command before the grant does.
  onSignals(['SIGTSTP', 'SIGTTIN', 'SIGTTOU'], () => undefined);
  const started = new SupervisedProcess(command, { sharesTerminal });
  if (started.pid !== undefined) process.send?.(started.pid, () => undefined);
  void started.exited.then(({ code, description, hasStarted }) => {
    if (!hasStarted) console.error(`corral: ${description}`);
    if (isStopped) started.signalAll('SIGKILL');
    process.exit(isStopped ? ExitCode.wrapperFailure : code);
  });
  return started;
}

function stopCommand(): void {
  if (isStopped) return;
  isStopped = true;
  child?.signalAll('SIGTERM');
  setTimeout(() => child?.signalAll('SIGKILL'), killDelayMs);
}
