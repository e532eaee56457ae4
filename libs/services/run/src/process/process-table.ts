import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { unlessUnreadable } from './unless-unreadable.js';

export interface ProcessEntry {
  readonly pid: number;
  /** The name of its program, on Linux. */
  readonly name?: string;
  readonly parent: number;
  readonly group: number;
  /** `ps` does not tell the session on macOS, so the group stands in for it there. */
  readonly session: number;
  /** The foreground process group of its terminal. */
  readonly foreground: number;
  readonly isZombie: boolean;
}

/** Parses `/proc/PID/stat`. The name in parentheses may contain any character. */
export function parseStat(text: string): ProcessEntry {
  const [state, parent, group, session, , foreground] = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return {
    pid: Number.parseInt(text, 10),
    name: text.slice(text.indexOf('(') + 1, text.lastIndexOf(')')),
    parent: Number(parent),
    group: Number(group),
    session: Number(session),
    foreground: Number(foreground),
    isZombie: state === 'Z' || state === 'X',
  };
}

/** The processes that have not exited; `undefined` if the system does not tell. */
export function liveProcesses(): ProcessEntry[] | undefined {
  return unlessUnreadable(() =>
    (process.platform === 'linux' ? fromProc() : fromPs())?.filter(({ isZombie }) => !isZombie),
  );
}

export function ownProcess(): ProcessEntry | undefined {
  return process.platform === 'linux' ? readStat('self') : liveProcesses()?.find(({ pid }) => pid === process.pid);
}

function fromProc(): ProcessEntry[] | undefined {
  // The /proc of another PID namespace has other numbers.
  if (readlinkSync('/proc/self') !== String(process.pid)) return undefined;
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (readStat(name) ?? []) : []));
}

function readStat(name: string): ProcessEntry | undefined {
  return unlessUnreadable(() => parseStat(readFileSync(`/proc/${name}/stat`, 'utf8')));
}

function fromPs(): ProcessEntry[] {
  const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid=,pgid=,tpgid=,stat='], { encoding: 'utf8' });
  return lines
    .trim()
    .split('\n')
    .map((line) => {
      const words = line.trim().split(/\s+/);
      const [pid = 0, parent = 0, group = 0, foreground = 0] = words.map(Number);
      return { pid, parent, group, session: group, foreground, isZombie: words[4]?.startsWith('Z') === true };
    });
}
