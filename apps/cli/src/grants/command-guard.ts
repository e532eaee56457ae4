/**
 * The parent of a command that runs while a grant is held. The guard stops the command and its children when `corral` disconnects or dies,
 * and when `corral` has not confirmed the grant in time.
 */
import { FORWARDED_SIGNALS, isKeyboardSignal, onSignals, SupervisedProcess } from '@corral/agent/internal';
import { ExitCode } from '../command.js';
import { reportCrashes } from '../report-crash.js';
import { type GuardMessage, monotonicMs } from './guard-message.js';

reportCrashes();
const [mode, ...command] = process.argv.slice(2);
const sharesTerminal = mode === 'terminal';
let killDelayMs = 500;
let deadline: NodeJS.Timeout | undefined;
let isStopped = false;

// Before the command starts: the first signal may come at once, and would end a guard that does not listen.
onSignals(FORWARDED_SIGNALS, (signal) => {
  if (!sharesTerminal || !isKeyboardSignal(signal)) child.signalAll(signal);
});
// Ctrl-Z suspends the others. The guard must stay awake to end the command before the grant does.
onSignals(['SIGTSTP', 'SIGTTIN', 'SIGTTOU'], () => undefined);
const child = new SupervisedProcess(command, { sharesTerminal });
if (child.pid !== undefined) process.send?.(child.pid);

void child.exited.then(({ code, description, hasStarted }) => {
  if (!hasStarted) console.error(`corral: ${description}`);
  if (isStopped) child.signalAll('SIGKILL');
  process.exit(isStopped ? ExitCode.wrapperFailure : code);
});

process.on('message', (message: GuardMessage) => {
  if (isStopped) return;
  killDelayMs = message.killDelayMs;
  clearTimeout(deadline);
  deadline = setTimeout(stopCommand, Math.max(message.heldUntilMs - monotonicMs(), 0));
});
process.once('disconnect', stopCommand);

function stopCommand(): void {
  if (isStopped) return;
  isStopped = true;
  child.signalAll('SIGTERM');
  setTimeout(() => child.signalAll('SIGKILL'), killDelayMs);
}
