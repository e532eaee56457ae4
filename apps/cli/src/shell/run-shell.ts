import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { CommandLine } from '../command-line/command-table.js';
import { ExitCode } from '../command.js';
import { completeWords } from '../completion/complete-words.js';
import { ensembleNames } from '../completion/ensemble-names.js';
import { keepingClients } from '../ensemble/clients.js';
import type { ConnectionOptions } from '../ensemble/connection-options.js';
import { splitWords } from './split-words.js';

/** They would go on in the shell's own process. */
const NOT_HERE = new Set(['serve', 'platform', 'shell']);

/** Runs the commands that the user types, or those of standard input. Resolves with the exit code of the one that has ended it. */
export function runShell(commandLine: CommandLine, options: ConnectionOptions): Promise<number> {
  const inherited = flagsOf(options);
  const runLine = async (line: string): Promise<number> => {
    const [name, ...args] = splitWords(line);
    if (name === undefined || name.startsWith('#')) return ExitCode.ok;
    if (!NOT_HERE.has(name)) return commandLine.run([...inherited, name, ...args]);
    console.error(`corral: run "corral ${name}" in a terminal of its own`);
    return ExitCode.usage;
  };
  return keepingClients(() => (process.stdin.isTTY ? talk(commandLine, runLine) : runScript(runLine)));
}

async function runScript(runLine: (line: string) => Promise<number>): Promise<number> {
  for await (const line of createInterface({ input: process.stdin })) {
    const exitCode = await runLine(line);
    if (exitCode !== ExitCode.ok) return exitCode;
  }
  return ExitCode.ok;
}

async function talk(commandLine: CommandLine, runLine: (line: string) => Promise<number>): Promise<number> {
  const history = new HistoryFile();
  history.read();
  for (;;) {
    const line = await readLine(commandLine, history);
    if (line === undefined || /^(?:exit|quit)$/.test(line.trim())) return ExitCode.ok;
    if (line.trim() === '') continue;
    history.add(line);
    await runLine(line);
  }
}

/** Each line has a reader of its own, so that commands have the terminal, and Ctrl-C, to themselves. */
async function readLine(commandLine: CommandLine, history: HistoryFile): Promise<string | undefined> {
  const lines = createInterface({
    input: process.stdin,
    output: process.stdout,
    prompt: 'corral> ',
    history: history.lines,
    completer: (line: string, done: (error: null, result: [string[], string]) => void) => {
      void completeLine(commandLine, line).then((result) => done(null, result));
    },
  });
  const closed = new AbortController();
  lines.once('close', () => closed.abort());
  lines.once('SIGINT', () => lines.close());
  lines.prompt();
  try {
    const [line] = (await once(lines, 'line', { signal: closed.signal })) as [string];
    return line;
  } catch {
    process.stdout.write('\n');
    return undefined;
  } finally {
    lines.close();
  }
}

async function completeLine(commandLine: CommandLine, line: string): Promise<[string[], string]> {
  const words = splitWords(line);
  if (line === '' || /\s$/.test(line)) words.push('');
  const found = await completeWords(commandLine, words, ensembleNames);
  const last = words.at(-1) ?? '';
  if (found.kind === 'files') return [[], last];
  return [found.candidates.map(({ value }) => (found.isPart === true ? value : `${value} `)), last];
}

const flagsOf = ({ authFile, caFile, certFile, context, readOnly, server }: ConnectionOptions): string[] => [
  ...(context === undefined ? [] : ['--context', context]),
  ...(server === undefined ? [] : ['--server', server]),
  ...(authFile === undefined ? [] : ['--auth-file', authFile]),
  ...(caFile === undefined ? [] : ['--ca-file', caFile]),
  ...(certFile === undefined ? [] : ['--cert-file', certFile]),
  ...(readOnly === true ? ['--read-only'] : []),
];

const LINES_MAX = 1000;

/** The lines of earlier shells, the newest first, as `readline` has them. Without a file there are none. */
class HistoryFile {
  readonly #path = join(process.env['XDG_STATE_HOME'] || join(homedir(), '.local/state'), 'corral/history');
  #lines: readonly string[] = [];

  get lines(): string[] {
    return [...this.#lines];
  }

  read(): void {
    try {
      this.#lines = readFileSync(this.#path, 'utf8').split('\n').filter(Boolean).reverse();
    } catch {
      // The first shell of this user.
    }
  }

  /** Only the user can read the file: it may hold data of znodes. */
  add(line: string): void {
    if (line === this.#lines[0]) return;
    this.#lines = [line, ...this.#lines].slice(0, LINES_MAX);
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
      writeFileSync(this.#path, `${this.lines.reverse().join('\n')}\n`, { mode: 0o600 });
    } catch {
      // A home that cannot be written to keeps no history.
    }
  }
}
