import { type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';
import type { CommandReply } from './run-commands.js';

const MAIN_FILE = join(repositoryRoot(), 'test/dist/system/e2e/command-examples/run-commands.js');

/** What the help of one command says. */
export interface CommandHelp {
  /** The words of the command, such as `shard create`. */
  readonly name: string;
  readonly text: string;
  readonly examples: readonly string[];
}

/** Runs `run-commands.ts` as a process. */
export class Commands {
  readonly #child: ChildProcess;

  constructor(cwd: string, environment: NodeJS.ProcessEnv) {
    this.#child = new TestProcess(process.execPath, [MAIN_FILE], {
      cwd,
      environment,
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
    }).child;
  }

  async run(args: readonly string[], { isEndless = false } = {}): Promise<CommandReply> {
    this.#child.send({ args, isEndless });
    const [reply] = (await once(this.#child, 'message')) as [CommandReply];
    return reply;
  }

  /** Collects the help of every command, by following the subcommands from `corral --help` as a user would. */
  async helps(path: readonly string[] = []): Promise<CommandHelp[]> {
    const { output: text } = await this.run([...path, '--help']);
    const [, commands = ''] = /^(?:Commands|Everyday commands):\n([^]*)/m.exec(text) ?? [];
    const names = Array.from(commands.matchAll(/^ {2}([a-z][a-z-]*) /gm), ([, name = '']) => name);
    if (names.length === 0) {
      const [, examples = ''] = /^Examples:\n((?: {2}.*\n)*)/m.exec(text) ?? [];
      return [{ name: path.join(' '), text, examples: examples.split('\n').flatMap((line) => line.trim() || []) }];
    }
    const helps: CommandHelp[] = [];
    for (const name of names) helps.push(...(await this.helps([...path, name])));
    return helps;
  }

  end(): void {
    this.#child.kill('SIGKILL');
  }
}
