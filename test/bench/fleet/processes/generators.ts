import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { TestProcess } from '../../../harness/test-process.js';
import type { GeneratorAnswer, GeneratorCommand, GeneratorCounts, GeneratorSetup } from './generator-protocol.js';
import { REPLICAS } from './process-fleet.js';

/** A process of a baseline may have ten sockets, so this many stay below 20,000 open files. */
const PROCESSES_PER_GENERATOR = 1700;
/** A generator spends memory to save collections, because their CPU time would be taken from the servers. */
export const HEAP_FLAGS = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=1500',
  '--heap-growing-percent=300',
];

/** The child processes that run a fleet together. */
export class Generators {
  readonly #children: ChildProcess[] = [];

  constructor(
    node: string,
    readonly setup: Omit<GeneratorSetup, 'team'>,
  ) {
    const program = fileURLToPath(new URL('generator.js', import.meta.url));
    const count = Math.ceil(setup.processes / PROCESSES_PER_GENERATOR);
    const share = REPLICAS * Math.ceil(setup.processes / REPLICAS / count);
    for (let left = setup.processes; left > 0; left -= share) {
      const part = {
        ...setup,
        team: `team-${this.#children.length}`,
        processes: Math.min(left, share),
      };
      const args = [...HEAP_FLAGS, program, JSON.stringify(part)];
      const { child } = new TestProcess(node, args, {
        serialization: 'advanced',
        stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      });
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
    for (const name of Object.keys(counts) as (keyof GeneratorCounts)[])
      counts[name] = answers.reduce((sum, each) => sum + each.counts[name], 0);
    const allLedAtMs = Math.max(...answers.map((each) => each.allLedAtMs));
    return { allLedAtMs, counts, durationMs: Math.max(...answers.map(({ durationMs }) => durationMs)) };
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
