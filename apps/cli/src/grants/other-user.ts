import { trySignal } from '@corral/run';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

/** These programs run their command as another user. */
const CHANGES_USER = /^(?:su|sudo|doas|pkexec|runuser)$/;
const CAP_KILL = 1n << 5n;

/** Returns why the guard could not stop this command, which would then run on beside the next holder. */
export function whyUnstoppable([program = '']: readonly string[], maySignalAll = maySignalOthers): string | undefined {
  const name = basename(program);
  if (!CHANGES_USER.test(name) || maySignalAll()) return undefined;
  return `${name} starts the command as another user, so corral could not stop it when the hold ends; put ${name} before corral instead`;
}

/** A script that has started a process with `sudo` may usually stop it in that way too. This never asks for a password. */
export function killOthers(pids: readonly number[]): void {
  const others = pids.filter((pid) => !trySignal(pid, 0));
  if (others.length === 0) return;
  spawn('sudo', ['-n', 'kill', '-s', 'KILL', '--', ...others.map(String)], { stdio: 'ignore' }).on(
    'error',
    () => undefined,
  );
}

function maySignalOthers(): boolean {
  if (process.platform !== 'linux') return process.geteuid?.() === 0;
  const capabilities = /^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  return (BigInt(`0x${capabilities}`) & CAP_KILL) !== 0n;
}
