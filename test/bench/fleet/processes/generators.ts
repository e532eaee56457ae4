import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { TestProcess } from '../../../harness/test-process.js';
import type { NetworkCounts } from '../network.js';
import type { GeneratorAnswer, GeneratorCommand, GeneratorSetup } from './generator-protocol.js';

/** A process has four streams and up to four connections for requests to each platform, so this many stay below 20,000 open files. */
const PROCESSES_PER_GENERATOR = 1700;

/** The child processes that run a fleet together. */
export class Generators {
  readonly #children: ChildProcess[] = [];

  constructor(setup: Omit<GeneratorSetup, 'team'>) {
    const program = fileURLToPath(new URL('generator.js', import.meta.url));
    for (let left = setup.processes; left > 0; left -= PROCESSES_PER_GENERATOR) {
      const part = {
        ...setup,
        team: `team-${this.#children.length}`,
        processes: Math.min(left, PROCESSES_PER_GENERATOR),
      };
      const args = ['--max-semi-space-size=32', program, JSON.stringify(part)];
      const { child } = new TestProcess(process.execPath, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
      this.#children.push(child);
    }
  }

  get pids(): number[] {
    return this.#children.map(({ pid }) => pid!);
  }

  /** Resolves when all have done the command, with the sums of their counts and the longest of their times. */
  async run(command: GeneratorCommand): Promise<GeneratorAnswer> {
    const answers = await Promise.all(this.#children.map((child) => ask(child, command)));
    const counts = { ...answers[0]!.counts };
    for (const name of Object.keys(counts) as (keyof NetworkCounts)[])
      counts[name] = answers.reduce((sum, each) => sum + each.counts[name], 0);
    return { counts, consumersMs: Math.max(...answers.map(({ consumersMs }) => consumersMs)) };
  }

  stop(): void {
    for (const child of this.#children) child.kill('SIGKILL');
  }
}

function ask(child: ChildProcess, command: GeneratorCommand): Promise<GeneratorAnswer> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error(`a generator has ended during "${command}"; its error is above`));
    child.once('exit', fail).once('message', (answer: GeneratorAnswer) => {
      child.off('exit', fail);
      resolve(answer);
    });
    child.send(command, (error) => error && fail());
  });
}
