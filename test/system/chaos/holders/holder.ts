/** Holds a lock and says every 20 ms whether it still does. `node holder.js ADDRESS PATH SESSION_TIMEOUT_MS STALL`: stalls once, by SIGSTOP or for so many milliseconds. */
import { Client } from '@corral/client';
import { Mutex } from '@corral/recipes';

const [connect = '', path = '', sessionTimeoutMs, stall] = process.argv.slice(2);

const client = await Client.connect({ connect, sessionTimeoutMs: Number(sessionTimeoutMs) });
const grant = await new Mutex(client, path).acquire();

/** Runs to its end before any event or other timer is heard. */
function busyFor(durationMs: number): void {
  const untilMs = performance.now() + durationMs;
  while (performance.now() < untilMs);
}

let turns = 0;
const timer = setInterval(() => {
  turns += 1;
  // A signal from outside could fall between the check and its line.
  if (turns === 10 && stall === 'SIGSTOP') process.kill(process.pid, stall);
  else if (turns === 10) busyFor(Number(stall));
  const { isHeld } = grant;
  process.stdout.write(isHeld ? 'held\n' : 'lost\n');
  if (isHeld) return;
  clearInterval(timer);
  void client.close();
}, 20);
